package io.omnisql.operator;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.omnisql.certificates.Lifetime;
import java.util.stream.Collectors;

/** Checks the dependencies between packages that docs/design/operator.md allows. */
@AnalyzeClasses(packages = "io.omnisql.operator", importOptions = DoNotIncludeTests.class)
class ArchitectureTest {
    private static final String ROOT = "io.omnisql.operator.";

    @ArchTest
    static final ArchRule PLAN_IS_PURE = classes()
            .that()
            .resideInAPackage(ROOT + "plan..")
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(
                            ROOT + "plan..", ROOT + "api..", "java..", "org.jspecify..", "com.google.errorprone..")
                    .or(equivalentTo(Lifetime.class)))
            .because("the next step depends only on its input values")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule DEPENDENTS_MAKE_NO_REQUESTS = noClasses()
            .that()
            .resideInAPackage(ROOT + "dependent..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "io.fabric8.kubernetes.client..", "io.javaoperatorsdk..", "java.net..", ROOT + "reconcile..")
            .because("these classes only build objects and send no requests")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule API_DEPENDS_ON_NO_OTHER_PACKAGE = noClasses()
            .that()
            .resideInAPackage(ROOT + "api..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(ROOT + "plan..", ROOT + "dependent..", ROOT + "reconcile..");

    @ArchTest
    static final ArchRule NO_CYCLES = slices().matching(ROOT + "(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule NO_CYCLES_BETWEEN_FEATURES =
            slices().matching(ROOT + "(**)").should().beFreeOfCycles();

    @ArchTest
    static void noPackageHasMoreThan25Classes(JavaClasses all) {
        var sizes = all.stream()
                .filter(type -> type.isTopLevelClass() && !type.getSimpleName().equals("package-info"))
                // The custom resources are one schema.
                .filter(type -> !type.getPackageName().equals(ROOT + "api"))
                .collect(Collectors.groupingBy(JavaClass::getPackageName, Collectors.counting()));

        assertThat(sizes).allSatisfy((name, size) -> assertThat(size).as(name).isLessThanOrEqualTo(25));
    }

    @ArchTest
    static final ArchRule NO_VAGUE_CLASS_NAMES = noClasses()
            .should()
            .haveSimpleNameEndingWith("Util")
            .orShould()
            .haveSimpleNameEndingWith("Helper")
            .orShould()
            .haveSimpleNameEndingWith("Manager")
            .orShould()
            .haveSimpleNameEndingWith("Impl");
}
