package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.cluster.random.RandomClient;
import io.omnisql.node.cluster.random.SimpleWrites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random SQL. First one client compares the cluster with a plain PostgreSQL, statement by statement. Then several
 * clients change the same tables concurrently, sometimes while a node fails. In the end all databases must be equal
 * without a repair.
 *
 * <p>{@code -Dseed=N} repeats the statements of the first part exactly. The second part depends on timing; {@code -Drepeat=N} tries it N times. {@code -Dhours=N} runs seed after seed, also
 * after failures.
 */
@Tag("long")
class RandomSqlIT {
    /** Fixed seeds for normal test runs, so that a commit does not fail because of an older defect. */
    private static final long[] SEEDS = {442_072_131, 892_705_998, 93_693_557};

    private static final int STATEMENTS = 150;
    private static final int SIMPLE_WRITES = 100;
    private static final int STATEMENTS_AT_ONCE = 600;
    private static final Duration AT_ONCE_MAX = Duration.ofSeconds(60);

    private static final Pattern REPAIR = Pattern.compile("(data|Tables) differ|Snapshot installed");
    /** Log messages of a repeated entry, which must not appear without a fault. */
    private static final Pattern RETRY = Pattern.compile(REPAIR.pattern() + "|Apply stopped");

    @TempDir
    static Path folder;

    @AutoClose
    static PlainPostgres plain;

    private static TestCluster cluster;
    private static NodeLogs logs;
    private static int clusters;

    @BeforeAll
    static void start() throws IOException {
        plain = new PlainPostgres();
        cluster = newCluster();
        logs = new NodeLogs(cluster);
    }

    private static TestCluster newCluster() throws IOException {
        return TestCluster.start(
                Files.createDirectory(folder.resolve("cluster-" + clusters++)),
                3,
                Map.of("OMNISQL_COMPARISON_INTERVAL", "2s"));
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    static LongStream seeds() {
        if (Long.getLong("seed") != null) {
            return LongStream.generate(() -> Long.getLong("seed")).limit(Integer.getInteger("repeat", 1));
        }
        String hours = System.getProperty("hours");
        if (hours == null) {
            return LongStream.of(SEEDS);
        }
        String base = System.getProperty("seed.base", "1");
        var seeds = new Random(Long.parseUnsignedLong(base, 0, Math.min(12, base.length()), 16));
        LongStream all = LongStream.generate(() -> seeds.nextInt(1_000_000_000));
        long until = System.nanoTime() + Math.round(Double.parseDouble(hours) * 3_600e9);
        return all.takeWhile(seed -> System.nanoTime() - until < 0);
    }

    @ParameterizedTest(name = "-Dseed={0}")
    @MethodSource("seeds")
    void nodesBehaveLikePostgresAndStayEqual(long seed) throws Exception {
        long start = System.nanoTime();
        String schemaName = "seed_" + seed;
        Path script = Files.createDirectories(Path.of("target", "random-sql")).resolve(seed + ".sql");
        try {
            RandomClient client = compare(seed, schemaName, script);
            String load = workAtOnce(seed, schemaName, client);
            drop(schemaName);
            System.out.printf(
                    "RANDOM seed=%d %s seconds=%d%n", seed, load, (System.nanoTime() - start) / 1_000_000_000);
        } catch (Throwable failure) {
            System.out.println("RANDOM seed=" + seed + " failed: " + failure); // JUnit reports it only at the end.
            for (int id : cluster.ids()) {
                Path log = script.resolveSibling(seed + "-node-" + id + ".log");
                Files.copy(cluster.node(id).logFile(), log, StandardCopyOption.REPLACE_EXISTING);
            }
            cluster.close();
            cluster = newCluster(); // The next seed needs an intact cluster.
            logs = new NodeLogs(cluster);
            throw new AssertionError(
                    "./run-tests.sh random-sql -Dseed=" + seed + " repeats this; the statements are in "
                            + script.toAbsolutePath() + ": " + failure,
                    failure);
        }
    }

    /** One client, whose results must be those of a plain PostgreSQL. Returns it with the tables that it has created. */
    private static RandomClient compare(long seed, String schemaName, Path script) throws Exception {
        var compared = new ComparedClient(cluster, plain, schemaName, seed);
        try {
            compared.run(STATEMENTS);
            compared.runSimple(new SimpleWrites(seed), SIMPLE_WRITES);
        } finally {
            Files.write(script, compared.script());
        }
        new DatabaseComparison(cluster).assertEqual();
        assertThat(logs.newLines(RETRY)).isEmpty();
        return compared.client();
    }

    /** Runs several clients, sometimes with a fault. Returns a description of the fault. */
    private static String workAtOnce(long seed, String schemaName, RandomClient client) throws IOException {
        Fault fault = Fault.of(new Random(seed));
        var load = new RandomLoad(cluster, schemaName, seed);
        List<String> wrong = load.run(client, () -> {
            awaitStatements(load, STATEMENTS_AT_ONCE / 2);
            fault.begin(cluster);
            awaitStatements(load, STATEMENTS_AT_ONCE);
            fault.end(cluster);
        });
        assertThat(wrong).isEmpty();
        new DatabaseComparison(cluster).assertEqual();
        assertThat(logs.newLines(fault == Fault.NONE ? RETRY : REPAIR)).isEmpty();
        return "fault=" + fault + " statements=" + load.statements();
    }

    private static void awaitStatements(RandomLoad load, int count) {
        Awaitility.await("random statements").atMost(AT_ONCE_MAX).until(() -> load.statements() >= count);
    }

    private static void drop(String schemaName) throws SQLException {
        String sql = "DROP SCHEMA " + schemaName + " CASCADE";
        try (Connection expected = plain.connect();
                Connection actual = cluster.connect(1, "leader")) {
            assertThat(Outcome.of(expected, sql).state()).isNull();
            assertThat(Outcome.of(actual, sql).state()).isNull();
        }
    }
}
