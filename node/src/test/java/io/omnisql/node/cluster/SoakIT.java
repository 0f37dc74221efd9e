package io.omnisql.node.cluster;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.admin.client.AdminException;
import io.omnisql.client.connection.SessionSettings.WriteRetry;
import io.omnisql.postgres.server.Names;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.Program;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the consistency workloads and larger writes for {@code -Dhours=N} under random faults. After each round of all faults it checks the
 * histories, compares the nodes, and runs pg_amcheck on each. At the end it restores the backups. {@code -Dseed=N} repeats the
 * choices from the round with that seed on.
 */
@EnabledIfSystemProperty(named = "hours", matches = ".+", disabledReason = "run ./run-tests.sh soak --hours N")
class SoakIT {
    private static final List<Integer> MEMBERS = List.of(1, 2, 3);
    private static final int NEWCOMER = 4;
    private static final int OVERLAPPING_FAULTS = 12;

    /** About as long as a restart with a rewind takes. */
    private static final Duration RECOVERY_TIME = Duration.ofSeconds(5);

    /** About as long as a handover or a change of members takes. */
    private static final Duration REQUEST_TIME = Duration.ofMillis(400);

    /** These write whole pages, create and truncate files, and make the log long enough to be trimmed. */
    private static final List<String> BULK = List.of(
            "INSERT INTO bulk SELECT n, repeat(md5(random()::text), 8) FROM generate_series(1, 5000) n ON CONFLICT (id) DO UPDATE SET text = excluded.text",
            "DELETE FROM bulk WHERE id > 5000 * random()",
            "VACUUM bulk",
            "REINDEX TABLE bulk",
            "VACUUM FULL bulk");

    /** The classes of SQLSTATE that a fault may cause: connection, rollback, resources, intervention and I/O. */
    private static final String CAUSED_BY_FAULT = "(08|40|53|57|58)...";

    private static final String TABLE_DIGESTS = """
            SELECT format('SELECT %1$L, count(*), sum(hashtextextended(t::text, 0)) FROM %1$s t', relid::regclass)
            FROM pg_stat_user_tables WHERE schemaname = 'public'""";

    private enum Fault {
        KILL,
        KILL_NODE,
        KILL_POSTGRES,
        PAUSE,
        ISOLATION,
        POWER_CUT,
        POWER_CUT_OF_ALL,
        STALLED_DISK,
        FULL_DISK,
        ALL_DISKS_FULL,
        DAMAGED_FILE,
        MISSING_FILE,
        HUNG_PROCESS,
        TERMINATED_PROCESS,
        HANDOVER,
        CHANGE_OF_MEMBERS,
        BACKUP,
        SEVERAL
    }

    @TempDir
    Path folder;

    @TempDir
    Path restoreFolder;

    private final SmallDisks disks = new SmallDisks();
    private final AtomicInteger bulkWrites = new AtomicInteger();
    private final Map<String, SQLException> bulkErrors = new ConcurrentHashMap<>();
    private TestCluster cluster;

    @BeforeEach
    void configureNodes() throws IOException {
        PostgresPrograms.assumeAvailable();
        cluster = TestCluster.configure(folder, MEMBERS.size(), settings());
    }

    @Test
    void nothingIsLostOrDamaged() throws Exception {
        try (disks;
                TestCluster _ = cluster) {
            disks.mountImages(cluster);
            disks.assumeMounted();
            cluster.startAll();
            cluster.execute("CREATE TABLE bulk (id int PRIMARY KEY, text text, UNIQUE (text, id))");
            try (Connection superuser = cluster.leader().connectToPostgres()) {
                TestCluster.execute(superuser, "CREATE EXTENSION amcheck");
            }
            var partial = new PartialFaults(cluster);
            long until = System.nanoTime() + Math.round(Double.parseDouble(System.getProperty("hours")) * 3_600e9);
            long seed = Long.getLong("seed", new Random().nextInt());
            do {
                round(seed++, partial);
                partial.assertOnlyTrueAlarms();
                cluster.running().forEach(this::assertUndamaged);
            } while (System.nanoTime() - until < 0);
            assertBackupsRestore();
        }
    }

    private Map<String, String> settings() throws IOException {
        Map<String, String> settings = new HashMap<>(TestCluster.PRODUCT_TIMING);
        settings.putAll(PostgresPrograms.settings());
        settings.put("OMNISQL_VERIFY_PERIOD", "20s");
        settings.put("OMNISQL_LOG_RETAINED_BYTES", Integer.toString(64 << 20));
        settings.put("OMNISQL_POSTGRES_PARAMETERS_MAX_WAL_SIZE", "128MB");
        settings.put(
                "OMNISQL_BACKUP_LOCATION",
                Files.createDirectory(folder.resolve("backups")).toString());
        return settings;
    }

    private void round(long seed, PartialFaults partial) throws Exception {
        var random = new Random(seed);
        var histories = new Histories(cluster, seed);
        List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
        Collections.shuffle(faults, random);
        int bulkWritesBefore = bulkWrites.get();
        histories.checkDuring(random.nextBoolean() ? WriteRetry.NEVER : WriteRetry.WITH_KEY, () -> {
            try (var writer = Executors.newSingleThreadScheduledExecutor()) {
                var _ = writer.scheduleWithFixedDelay(this::writeBulk, 0, 500, TimeUnit.MILLISECONDS);
                for (Fault fault : faults) {
                    TestNode node =
                            random.nextBoolean() ? cluster.leader() : cluster.node(1 + random.nextInt(MEMBERS.size()));
                    System.out.printf("%s -Dseed=%d: %s at node %d%n", Instant.now(), seed, fault, node.id());
                    inject(fault, node, random, partial);
                    histories.awaitProgress();
                    cluster.recover();
                }
            }
        });
        assertThat(bulkWrites).hasValueGreaterThan(bulkWritesBefore);
        bulkErrors.forEach((state, error) -> assertThat(state).as("%s", error).matches(CAUSED_BY_FAULT));
    }

    private void inject(Fault fault, TestNode node, Random random, PartialFaults partial) throws Exception {
        var overlapping = new OverlappingFaults(cluster, disks, MEMBERS, random);
        switch (fault) {
            case KILL -> node.kill();
            case KILL_NODE -> node.killNodeOnly();
            case KILL_POSTGRES -> node.killPostgres();
            case PAUSE -> node.pause();
            case ISOLATION -> cluster.isolate(node.id());
            case POWER_CUT -> disks.cutPower(List.of(node));
            case POWER_CUT_OF_ALL -> {
                disks.cutPower(cluster.running());
                cluster.recover();
            }
            case STALLED_DISK -> disks.stall(node, Duration.ofMillis(random.nextInt(10_000)));
            case FULL_DISK -> {
                disks.fillUntilUnready(node);
                disks.free(node);
            }
            case ALL_DISKS_FULL -> fillAllDisks();
            case DAMAGED_FILE -> partial.damageFile(node, random);
            case MISSING_FILE -> partial.deleteFile(node);
            case HUNG_PROCESS -> partial.hangProcess(node, random);
            case TERMINATED_PROCESS -> partial.terminateProcess(node, random);
            case HANDOVER -> {
                untilAccepted(() -> new Administration(cluster).handOver(node.id()));
                interrupt(overlapping, () -> node.order("/admin/v1/leadership", "{}"));
            }
            case CHANGE_OF_MEMBERS -> addAndRemoveMember(overlapping);
            case BACKUP -> untilAccepted(() -> new BackupClient(cluster.leader()).post("", "{}"));
            case SEVERAL -> {
                overlapping.inject(OVERLAPPING_FAULTS, RECOVERY_TIME);
                cluster.recover();
            }
        }
    }

    /** A node whose log cannot be written ends. The test starts it again, as systemd and Kubernetes do. */
    private void fillAllDisks() throws IOException {
        List<TestNode> nodes = cluster.running();
        nodes.forEach(disks::fillUntilUnready);
        Awaitility.await().during(RECOVERY_TIME).atMost(TIMEOUT).untilAsserted(() -> {
            for (TestNode node : nodes) {
                disks.fill(node);
            }
        });
        for (TestNode node : nodes) {
            disks.free(node);
        }
        cluster.recover();
    }

    /** A request is refused while the leader changes, which a busy machine can cause at any time. */
    private static void untilAccepted(ThrowingRunnable request) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(AdminException.Refused.class)
                .untilAsserted(request);
    }

    /** Injects faults while the request runs. It may fail or get no answer. */
    private void interrupt(OverlappingFaults overlapping, Callable<?> request) {
        try (var client = Executors.newSingleThreadExecutor()) {
            var _ = client.submit(request);
            overlapping.inject(2, REQUEST_TIME);
            cluster.recover(MEMBERS);
        }
    }

    private void reconfigure(OverlappingFaults overlapping, List<Integer> members) {
        var administration = new Administration(cluster);
        String order = administration.reconfiguration(1, members);
        Callable<HttpResponse<String>> request = () -> cluster.node(1).order("/admin/v1/reconfigure", order);
        interrupt(overlapping, request);
        untilAccepted(() -> Administration.accepted(request.call()));
        members.forEach(member -> administration.awaitState(member, "Voting"));
    }

    private void addAndRemoveMember(OverlappingFaults overlapping) throws IOException {
        var administration = new Administration(cluster);
        TestNode newcomer = cluster.addNode(NEWCOMER);
        administration.join(NEWCOMER);
        reconfigure(overlapping, cluster.ids());
        reconfigure(overlapping, MEMBERS);
        administration.awaitState(NEWCOMER, "Retired");
        cluster.removeNode(NEWCOMER);
        newcomer.emptyFolder();
    }

    private void writeBulk() {
        int number = bulkWrites.get();
        try (Connection connection = cluster.connect(MEMBERS.get(number % MEMBERS.size()), "leader")) {
            TestCluster.execute(connection, BULK.get(number % BULK.size()));
            bulkWrites.incrementAndGet();
        } catch (SQLException e) { // The next run repeats it.
            bulkErrors.put(String.valueOf(e.getSQLState()), e);
        }
    }

    private void assertBackupsRestore() throws IOException, SQLException {
        var _ = new BackupClient(cluster.leader()).awaitRestorable();
        String digests = String.join(" UNION ALL ", cluster.query(TABLE_DIGESTS));
        Map<String, String> settings = new HashMap<>(PostgresPrograms.settings());
        settings.put("OMNISQL_RESTORE_LOCATION", folder.resolve("backups").toString());
        try (TestCluster restored = TestCluster.start(restoreFolder, 1, settings)) {
            assertThat(restored.query(digests)).containsExactlyInAnyOrderElementsOf(cluster.query(digests));
            assertUndamaged(restored.leader());
        }
    }

    private void assertUndamaged(TestNode node) {
        Program.Result result = Program.run(
                node.postgresData(),
                TIMEOUT,
                PostgresPrograms.settings(),
                "bash",
                "-euc",
                "$OMNISQL_POSTGRES_PROGRAMS_FOLDER/pg_amcheck --heapallindexed -h \"$(sed -n 5p postmaster.pid)\" -U $0 $1",
                Names.SUPERUSER,
                Names.DATABASE);
        assertThat(result).as("pg_amcheck at node %d", node.id()).isEqualTo(new Program.Result(0, ""));
    }
}
