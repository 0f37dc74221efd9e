package io.omnisql.node.cluster;

import static io.omnisql.testkit.TestCluster.DATABASE;
import static io.omnisql.testkit.TestCluster.PASSWORD;
import static io.omnisql.testkit.TestCluster.ROLE;
import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.backup.archive.BaseBackup;
import io.omnisql.backup.archive.IndexMark;
import io.omnisql.backup.archive.RestorePoint;
import io.omnisql.backup.archive.WalPosition;
import io.omnisql.backup.store.ObjectStore;
import io.omnisql.backup.store.StoreSettings;
import io.omnisql.node.restore.TestArchive;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.TestPostgres;
import io.omnisql.testkit.Folders;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * New clusters restore an archive in a folder. Its origin has committed the numbers 1 to 4: a time follows the first, a log index the
 * second, and a restore point the third.
 */
@Tag("long")
class RestoreIT {
    private static final String RESTORE = "OMNISQL_RESTORE_";
    private static final String NUMBERS = "SELECT n FROM numbers ORDER BY n";
    private static final String BACKUP = "20300131T120000Z-0001";
    private static final String POINT = "after-three";
    private static final long INDEX = 42;

    private static Path location;
    private static String time = "";

    @TempDir
    Path folder;

    @BeforeAll
    static void archive(@TempDir Path shared) throws IOException {
        location = shared;
        try (ObjectStore store = ObjectStore.open(StoreSettings.of(location.toString()));
                TestPostgres origin = TestPostgres.startInstalled(Map.of("wal_keep_size", "1GB"))) {
            try (PostgresSession session = origin.session()) {
                session.execute("CREATE ROLE " + ROLE + " SUPERUSER LOGIN PASSWORD '" + PASSWORD + "'");
                session.execute("CREATE ROLE auditor LOGIN PASSWORD 'of the origin'");
                session.execute("CREATE DATABASE " + DATABASE + " STRATEGY file_copy OWNER " + ROLE);
            }
            try (PostgresSession session = origin.server().session(DATABASE, TIMEOUT)) {
                session.deadline(TIMEOUT);
                session.execute("SET synchronous_commit = local");
                writeHistory(session, TestArchive.create(origin.server(), store));
            }
        }
    }

    private static void writeHistory(PostgresSession session, TestArchive writer) throws IOException {
        session.execute("CREATE TABLE public.numbers (n int); GRANT ALL ON public.numbers TO PUBLIC");
        // Its publisher is a socket that does not exist.
        session.execute("CREATE SUBSCRIPTION feed CONNECTION 'host=/nonexistent' PUBLICATION p WITH (connect = false)");
        session.execute("ALTER SUBSCRIPTION feed ENABLE; ALTER ROLE " + ROLE + " NOSUPERUSER");
        BaseBackup backup = writer.backUp(BACKUP);

        session.execute("INSERT INTO public.numbers VALUES (1)");
        time = requireNonNull(session.single("SELECT clock_timestamp()"));
        session.execute("INSERT INTO public.numbers VALUES (2)");
        var mark = new IndexMark(
                INDEX, position(session, "pg_current_wal_flush_lsn()").bytes());
        session.execute("INSERT INTO public.numbers VALUES (3)");
        WalPosition point = position(session, "pg_create_restore_point('" + POINT + "')");
        session.execute("SELECT pg_switch_wal()");
        session.execute("INSERT INTO public.numbers VALUES (4)");

        writer.storeWal(backup, position(session, "pg_current_wal_flush_lsn()"), mark);
        writer.archive().putRestorePoint(new RestorePoint(POINT, point, Instant.now()));
    }

    private static WalPosition position(PostgresSession session, String function) throws IOException {
        return WalPosition.parse(requireNonNull(session.single("SELECT " + function)));
    }

    private TestCluster restoring(int members, Map<String, String> more) throws IOException {
        var settings = new HashMap<>(PostgresPrograms.settings());
        settings.put(RESTORE + "LOCATION", location.toString());
        settings.putAll(more);
        return TestCluster.configure(folder, members, settings);
    }

    @Test
    void clusterRestoredToATimeHasTheRolesOfItsOriginAndSurvivesAFailover() throws Exception {
        try (TestCluster cluster =
                restoring(3, Map.of(RESTORE + "TARGET_TIME", time)).startAll()) {
            assertThat(cluster.query(NUMBERS)).containsExactly("1");
            assertThat(cluster.query("SELECT subname, subenabled FROM pg_subscription"))
                    .containsExactly("feed|f");
            try (Connection auditor =
                    cluster.node(3).connect("auditor", DATABASE, Map.of("password", "of the origin"))) {
                assertThat(TestCluster.query(auditor, "SELECT current_user")).containsExactly("auditor");
            }

            cluster.execute("INSERT INTO numbers VALUES (10)");
            TestNode former = cluster.leader();
            former.sendIncompleteRecord();
            former.kill();
            var _ = cluster.awaitLeaderOtherThan(former.id());
            cluster.execute("INSERT INTO numbers VALUES (20)");
            cluster.recover();

            assertThat(former.queryPostgres("SELECT n FROM public.numbers ORDER BY n"))
                    .containsExactly("1", "10", "20");
            cluster.assertEqualDatabases(NUMBERS);
        }
    }

    @Test
    void restoreToALogIndexBeginsAgainAfterKills() throws Exception {
        try (TestCluster cluster = restoring(1, Map.of(RESTORE + "TARGET_INDEX", Long.toString(INDEX)))) {
            TestNode node = cluster.node(1);
            for (String step : List.of("replaying WAL", "finishing")) {
                node.start();
                await(step)
                        .atMost(TIMEOUT)
                        .pollInterval(Duration.ofMillis(10))
                        .until(() -> Files.readString(node.logFile()).contains("Restore: " + step));
                node.killNodeOnly();
            }
            cluster.startAll();

            assertThat(cluster.query(NUMBERS)).containsExactly("1", "2");
        }
    }

    @Test
    void failedRestoreNamesItsCauseAndNeverBecomesAnEmptyCluster() throws Exception {
        try (TestCluster cluster = restoring(1, Map.of())) {
            TestNode node = cluster.node(1);
            failsWhileDamaged(node, lastObject("base\\.tar.*"));
            failsWhileDamaged(node, lastObject("\\p{XDigit}{24}\\.zst"));

            node.set(RESTORE + "LOCATION", "");
            node.start();
            assertThat(node.awaitExit()).as(node::logTail).isEqualTo(78);

            node.set(RESTORE + "LOCATION", location.toString());
            node.set(RESTORE + "TARGET_NAME", POINT);
            cluster.startAll();
            assertThat(cluster.query(NUMBERS)).containsExactly("1", "2", "3");
        }
    }

    @Test
    void restoreToTheEndHappensOnceAndNeverOverwritesADatabase() throws Exception {
        try (TestCluster cluster = restoring(1, Map.of()).startAll()) {
            TestNode node = cluster.node(1);
            cluster.execute("INSERT INTO numbers VALUES (10)");
            node.kill();
            cluster.startAll();
            assertThat(cluster.query(NUMBERS)).containsExactly("1", "2", "3", "4", "10");

            node.kill();
            Folders.delete(node.folder().resolve("log"));
            Files.delete(node.folder().resolve("identity.json"));
            node.start();
            assertThat(node.awaitExit()).as(node::logTail).isEqualTo(78);
            assertThat(node.logFile()).content().contains("never overwrites");
            assertThat(node.postgresData().resolve("PG_VERSION")).exists();
        }
    }

    @Test
    void plainPostgresRestoresTheArchiveWithTheCommandsOfTheManual() throws IOException {
        Map<String, String> variables =
                Map.of("ARCHIVE", location.resolve("origin").toString(), "BACKUP", BACKUP, "KEY", "", "TARGET", "");

        assertThat(ManualRestore.query(folder, variables, "SELECT count(*) FROM numbers"))
                .isEqualTo("4");
    }

    private static Path lastObject(String pattern) throws IOException {
        return Folders.contents(location).stream()
                .filter(path -> path.getFileName().toString().matches(pattern))
                .toList()
                .getLast();
    }

    private static void failsWhileDamaged(TestNode node, Path object) throws IOException {
        byte[] intact = Files.readAllBytes(object);
        byte[] damaged = intact.clone();
        damaged[damaged.length / 2] ^= 1;
        Files.write(object, damaged);
        try {
            assertThat(failure(node)).contains(object.getFileName().toString());
        } finally {
            Files.write(object, intact);
        }
    }

    /** Starts the node, returns why its restore fails, and kills it. */
    private static String failure(TestNode node) {
        node.start();
        String health = await(node.logFile().toString())
                .atMost(TIMEOUT)
                .until(() -> node.get("/q/health/ready"), text -> text.contains("Restore failed: ") || node.isReady());
        assertThat(node.isReady()).as(node::logTail).isFalse();
        node.kill();
        return health;
    }
}
