package io.omnisql.node;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.List;

/** Checks the dependencies between packages that docs/design/architecture.md allows. */
@AnalyzeClasses(packages = "io.omnisql.node", importOptions = DoNotIncludeTests.class)
class ArchitectureTest {
    private static final String ROOT = "io.omnisql.node";

    private static final String THREAD_CLOCK_OR_SOCKET =
            "java\\.lang\\.(Thread|System)|java\\.security\\..*|java\\.nio\\.(file|channels)\\..*|io\\.vertx\\..*";

    /** Each part may use only those before it. */
    private static final List<String> PARTS = List.of(
            "log",
            "postgres",
            "cluster",
            "replication",
            "backup",
            "restore",
            "migration",
            "upgrade",
            "gateway",
            "api",
            "runtime");

    private static ArchRule usesOnlyEarlierParts(String part) {
        String[] later = PARTS.stream()
                .skip(PARTS.indexOf(part) + 1L)
                .map(name -> ROOT + "." + name + "..")
                .toArray(String[]::new);
        return noClasses()
                .that()
                .resideInAPackage(ROOT + "." + part + "..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(later);
    }

    @ArchTest
    static final ArchRule LOG = usesOnlyEarlierParts("log");

    @ArchTest
    static final ArchRule POSTGRES = usesOnlyEarlierParts("postgres");

    @ArchTest
    static final ArchRule CLUSTER = usesOnlyEarlierParts("cluster");

    @ArchTest
    static final ArchRule REPLICATION = usesOnlyEarlierParts("replication");

    @ArchTest
    static final ArchRule BACKUP = usesOnlyEarlierParts("backup");

    @ArchTest
    static final ArchRule RESTORE = usesOnlyEarlierParts("restore");

    @ArchTest
    static final ArchRule MIGRATION = usesOnlyEarlierParts("migration");

    @ArchTest
    static final ArchRule ONLY_THE_RUNTIME_KNOWS_THE_MIGRATION = noClasses()
            .that()
            .resideOutsideOfPackages(ROOT + ".migration", ROOT + ".runtime")
            .should()
            .dependOnClassesThat()
            .resideInAPackage(ROOT + ".migration");

    @ArchTest
    static final ArchRule UPGRADE = usesOnlyEarlierParts("upgrade");

    @ArchTest
    static final ArchRule GATEWAY = usesOnlyEarlierParts("gateway");

    @ArchTest
    static final ArchRule PARTS_BELOW_THE_API_ONLY_SERVE_SESSIONS = noClasses()
            .that()
            .resideOutsideOfPackages(ROOT, ROOT + ".api..", ROOT + ".runtime..")
            .should()
            .dependOnClassesThat(resideInAPackage("io.omnisql.session..")
                    .and(resideOutsideOfPackages("io.omnisql.session.cluster", "io.omnisql.session.grace")));

    @ArchTest
    static final ArchRule API = usesOnlyEarlierParts("api");

    @ArchTest
    static final ArchRule NO_PACKAGE_USES_THE_ROOT = noClasses()
            .that()
            .resideOutsideOfPackage(ROOT)
            .should()
            .dependOnClassesThat()
            .resideInAPackage(ROOT);

    @ArchTest
    static final ArchRule NO_CYCLES = slices().matching(ROOT + ".(**)").should().beFreeOfCycles();

    /** The simulator runs these packages, and must be able to repeat a run. */
    @ArchTest
    static final ArchRule RULES_OF_REPLICATION_HAVE_NO_THREAD_CLOCK_OR_SOCKET = noClasses()
            .that()
            .resideInAnyPackage(ROOT + ".replication.role", ROOT + ".replication.decided")
            .should()
            .dependOnClassesThat()
            .haveNameMatching(THREAD_CLOCK_OR_SOCKET);

    @ArchTest
    static final ArchRule RULES_OF_UPGRADES_HAVE_NO_THREAD_CLOCK_OR_SOCKET = noClasses()
            .that()
            .haveNameMatching(
                    ".*\\.upgrade\\.(UpgradeMachine|UpgradeAdmin|Participant|ClusterCheck|MemberStates?|Question)")
            .should()
            .dependOnClassesThat()
            .haveNameMatching(THREAD_CLOCK_OR_SOCKET + "|.*\\.(UpgradeHost|UpgradeFolder|UpgradeFile|LockSupport)");

    @ArchTest
    static final ArchRule NO_VAGUE_NAMES = noClasses()
            .should()
            .haveNameMatching(".*(Util|Utils|Helper|Manager|Impl)$")
            .because("such a name does not describe the class");
}
