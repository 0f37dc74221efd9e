package io.omnisql.node;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** Checks the dependencies between packages that docs/architecture.md allows. */
@AnalyzeClasses(packages = "io.omnisql.node", importOptions = DoNotIncludeTests.class)
class ArchitectureTest {
    private static final String ROOT = "io.omnisql.node.";
    private static final String[] PLATFORM = {
        "java..", "javax..", "org.jspecify..", "com.google.errorprone..", "org.jboss.logging.."
    };

    private static ArchRule dependencies(String name, String... mayKnow) {
        String[] allowed = new String[mayKnow.length + PLATFORM.length + 1];
        allowed[0] = ROOT + name + "..";
        System.arraycopy(PLATFORM, 0, allowed, 1, PLATFORM.length);
        System.arraycopy(mayKnow, 0, allowed, PLATFORM.length + 1, mayKnow.length);
        return classes()
                .that()
                .resideInAPackage(ROOT + name + "..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(allowed)
                .because("package " + name + " may only use what docs/architecture.md shows")
                .allowEmptyShould(true);
    }

    @ArchTest
    static final ArchRule CODEC_IS_PURE = dependencies("codec");

    @ArchTest
    static final ArchRule CHANGES_ARE_PURE = dependencies("changes", ROOT + "codec..");

    @ArchTest
    static final ArchRule REPLAY_KNOWS_CHANGES_AND_POSTGRESQL =
            dependencies("replay", ROOT + "changes..", ROOT + "sql..", ROOT + "pgclient..");

    @ArchTest
    static final ArchRule SQL_IS_PURE = dependencies("sql", ROOT + "codec..");

    @ArchTest
    static final ArchRule PGPROTOCOL_IS_PURE = dependencies("pgprotocol");

    @ArchTest
    static final ArchRule SCRAM_IS_PURE = dependencies("scram", "com.ongres.scram..");

    @ArchTest
    static final ArchRule REPLICA_KNOWS_ONLY_THE_PROTOCOL = dependencies("replica", "io.omnisql.omnipaxos..");

    @ArchTest
    static final ArchRule GATEWAY_IS_AN_INNER_PACKAGE =
            dependencies("gateway", "io.omnisql.omnipaxos..", ROOT + "replica..", ROOT + "sql..", ROOT + "codec..");

    @ArchTest
    static final ArchRule TRANSACTION_IS_AN_INNER_PACKAGE = dependencies(
            "transaction",
            "io.omnisql.omnipaxos..",
            ROOT + "gateway..",
            ROOT + "sql..",
            ROOT + "changes..",
            ROOT + "codec..");

    @ArchTest
    static final ArchRule WAL_KNOWS_ONLY_ITS_PORT = dependencies("wal", "io.omnisql.omnipaxos..", ROOT + "replica..");

    @ArchTest
    static final ArchRule TRANSPORT_POINTS_INWARD = dependencies(
            "transport", "io.omnisql.omnipaxos..", ROOT + "replica..", ROOT + "gateway..", "io.vertx..", "io.netty..");

    @ArchTest
    static final ArchRule SNAPSHOT_POINTS_INWARD = dependencies(
            "snapshot",
            "io.omnisql.omnipaxos..",
            ROOT + "replica..",
            ROOT + "gateway..",
            ROOT + "pgclient..",
            ROOT + "postgres..",
            "org.apache.commons.compress..");

    @ArchTest
    static final ArchRule REPAIR_POINTS_INWARD = dependencies(
            "repair",
            "io.omnisql.omnipaxos..",
            ROOT + "apply..",
            ROOT + "replica..",
            ROOT + "gateway..",
            ROOT + "codec..",
            ROOT + "pgclient..",
            ROOT + "postgres..");

    @ArchTest
    static final ArchRule APPLY_POINTS_INWARD = dependencies(
            "apply",
            ROOT + "settings..",
            "io.omnisql.omnipaxos..",
            ROOT + "replica..",
            ROOT + "gateway..",
            ROOT + "sql..",
            ROOT + "pgprotocol..",
            ROOT + "pgclient..",
            ROOT + "scram..",
            ROOT + "postgres..",
            ROOT + "changes..",
            ROOT + "replay..",
            ROOT + "capture..",
            ROOT + "transaction..");

    @ArchTest
    static final ArchRule POSTGRES_KNOWS_ONLY_ITS_CLIENT = dependencies(
            "postgres", ROOT + "pgclient..", ROOT + "scram..", "org.apache.commons.compress..", "org.tukaani.xz..");

    @ArchTest
    static final ArchRule CAPTURE_KNOWS_POSTGRES_ONLY =
            dependencies("capture", ROOT + "changes..", ROOT + "pgclient..", ROOT + "postgres..");

    @ArchTest
    static final ArchRule PGCLIENT_KNOWS_NO_OTHER_PACKAGE = dependencies("pgclient");

    @ArchTest
    static final ArchRule ADMISSION_KNOWS_NO_OTHER_PACKAGE = dependencies(
            "admission", "io.vertx..", "io.netty..", "io.quarkus.runtime..", "jakarta..", "org.eclipse.microprofile..");

    @ArchTest
    static final ArchRule PGWIRE_POINTS_INWARD = dependencies(
            "pgwire",
            ROOT + "admission..",
            "io.omnisql.omnipaxos..",
            ROOT + "transaction..",
            ROOT + "changes..",
            ROOT + "gateway..",
            ROOT + "sql..",
            ROOT + "pgprotocol..",
            ROOT + "scram..",
            "io.vertx..",
            "io.netty..");

    @ArchTest
    static final ArchRule HTTP_POINTS_INWARD = dependencies(
            "http",
            ROOT + "admission..",
            "io.vertx..",
            "io.quarkus.vertx.http..",
            ROOT + "gateway..",
            ROOT + "sql..",
            ROOT + "pgprotocol..",
            "com.fasterxml.jackson..",
            ROOT + "scram..",
            "jakarta..",
            "org.eclipse.microprofile..",
            "io.smallrye.common..");

    @ArchTest
    static final ArchRule MEMBERSHIP_IS_AN_INNER_PACKAGE = dependencies(
            "membership", "io.omnisql.omnipaxos..", ROOT + "replica..", ROOT + "gateway..", "com.fasterxml.jackson..");

    @ArchTest
    static final ArchRule ROLES_POINT_INWARD = dependencies(
            "roles",
            ROOT + "membership..",
            ROOT + "gateway..",
            ROOT + "sql..",
            ROOT + "pgprotocol..",
            ROOT + "pgclient..",
            ROOT + "postgres..",
            ROOT + "scram..");

    @ArchTest
    static final ArchRule ADMIN_POINTS_INWARD = dependencies(
            "admin",
            ROOT + "admission..",
            "io.omnisql.omnipaxos..",
            ROOT + "membership..",
            "com.fasterxml.jackson..",
            "io.vertx..",
            "io.quarkus.vertx.http..",
            ROOT + "replica..",
            ROOT + "gateway..",
            "io.micrometer..",
            "jakarta..",
            "org.eclipse.microprofile..",
            "io.smallrye.common..");

    @ArchTest
    static final ArchRule SETTINGS_KNOW_WHAT_THEY_CONFIGURE = dependencies(
            "settings",
            ROOT + "gateway..",
            ROOT + "membership..",
            ROOT + "transport..",
            "io.omnisql.omnipaxos..",
            "io.smallrye.config..",
            "io.vertx..",
            "org.eclipse.microprofile..");

    @ArchTest
    static final ArchRule TLS_KNOWS_SETTINGS_AND_THE_SQL_PORT =
            dependencies("tls", ROOT + "settings..", ROOT + "pgwire..", "io.quarkus.tls..", "io.vertx..", "jakarta..");

    @ArchTest
    static final ArchRule RECOVERY_KNOWS_THE_DATA_FOLDER = dependencies(
            "recovery",
            ROOT + "membership..",
            ROOT + "replica..",
            ROOT + "settings..",
            ROOT + "wal..",
            "io.omnisql.omnipaxos..");

    @ArchTest
    static final ArchRule PLANNING_POINTS_INWARD = dependencies(
            "planning", ROOT + "apply..", ROOT + "gateway..", ROOT + "pgclient..", ROOT + "postgres..", ROOT + "sql..");

    @ArchTest
    static final ArchRule READ_POINTS_INWARD = dependencies(
            "read",
            ROOT + "apply..",
            ROOT + "gateway..",
            ROOT + "pgclient..",
            ROOT + "postgres..",
            ROOT + "replica..",
            ROOT + "settings..",
            ROOT + "sql..");

    @ArchTest
    static final ArchRule WRITE_POINTS_INWARD = dependencies(
            "write",
            ROOT + "apply..",
            ROOT + "changes..",
            ROOT + "gateway..",
            ROOT + "pgclient..",
            ROOT + "postgres..",
            ROOT + "settings..",
            ROOT + "sql..",
            ROOT + "transaction..");

    @ArchTest
    static final ArchRule NO_PACKAGE_USES_THE_ROOT = noClasses()
            .that()
            .resideOutsideOfPackage("io.omnisql.node")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.omnisql.node");

    @ArchTest
    static final ArchRule NO_CYCLES = slices().matching(ROOT + "(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule VERTX_STAYS_AT_THE_EDGE = noClasses()
            .that()
            .resideOutsideOfPackages(
                    ROOT + "admission..",
                    ROOT + "pgwire..",
                    ROOT + "http..",
                    ROOT + "transport..",
                    ROOT + "admin..",
                    ROOT + "settings..",
                    ROOT + "tls..",
                    ROOT + "runtime..",
                    "io.omnisql.node")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.vertx..");

    @ArchTest
    static final ArchRule NO_VAGUE_NAMES = noClasses()
            .should()
            .haveNameMatching(".*(Util|Utils|Helper|Manager|Impl)$")
            .because("such a name does not describe the class");

    /** Code that must give the same result on all replicas must not use unpredictable values. */
    @ArchTest
    static final ArchRule SQL_IS_DETERMINISTIC = noClasses()
            .that()
            .resideInAPackage(ROOT + "sql..")
            .should()
            .accessTargetWhere(
                    describe("randomness, clocks or an unpredictable order", ArchitectureTest::isUnpredictable));

    private static boolean isUnpredictable(JavaAccess<?> access) {
        JavaClass owner = access.getTargetOwner();
        String name = access.getTarget().getName();
        boolean clock =
                owner.isEquivalentTo(System.class) && (name.equals("nanoTime") || name.equals("currentTimeMillis"));
        boolean order = (owner.isEquivalentTo(Set.class) || owner.isEquivalentTo(Map.class)) && name.equals("of");
        boolean now = owner.getPackageName().equals("java.time") && name.equals("now");
        return clock
                || order
                || now
                || owner.isEquivalentTo(java.util.HashMap.class)
                || owner.isEquivalentTo(java.util.HashSet.class)
                || owner.isEquivalentTo(Random.class)
                || owner.isEquivalentTo(Thread.class);
    }
}
