package io.omnisql.session;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.omnisql.postgres.sql.Statement;

/** Checks the dependencies between packages that docs/design/sessions.md allows. */
@AnalyzeClasses(packages = "io.omnisql.session", importOptions = DoNotIncludeTests.class)
class ArchitectureTest {
    private static final String ROOT = "io.omnisql.session";

    @ArchTest
    static final ArchRule NO_CYCLES = slices().matching(ROOT + ".(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule NO_PACKAGE_USES_THE_ROOT = noClasses()
            .that()
            .resideOutsideOfPackage(ROOT)
            .should()
            .dependOnClassesThat()
            .resideInAPackage(ROOT);

    @ArchTest
    static final ArchRule ONLY_PLANS_TEST_TRAITS = noClasses()
            .that()
            .resideOutsideOfPackage(ROOT + ".plan")
            .should()
            .dependOnClassesThat()
            .areAssignableTo(Statement.Trait.class);

    /** The simulator runs this package, and must be able to repeat a run. */
    @ArchTest
    static final ArchRule PLANS_HAVE_NO_THREAD_CLOCK_OR_SOCKET = noClasses()
            .that()
            .resideInAPackage(ROOT + ".plan")
            .should()
            .dependOnClassesThat()
            .haveNameMatching(
                    "java\\.lang\\.(Thread|System)|java\\.security\\..*|java\\.nio\\.(file|channels)\\..*|io\\.vertx\\..*");
}
