package io.omnisql.node.cluster.random;

import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.SharedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the cluster with a plain PostgreSQL, statement by statement, with random SQL at changing nodes and read
 * levels. {@code -Dseed=N} repeats a run. {@code -Dhours=N} runs seed after seed, also after failures.
 */
@Tag("long")
class RandomSqlIT {
    private static final int RUNS = 3;
    private static final int STATEMENTS = 200;

    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster();

    @AutoClose
    static PlainPostgres plain;

    @BeforeAll
    static void startPlainPostgres() throws IOException {
        plain = new PlainPostgres();
    }

    static LongStream seeds() {
        Long given = Long.getLong("seed");
        if (given != null) {
            return LongStream.of(given);
        }
        var random = new Random(System.getProperty("seed.base", "1").hashCode());
        LongStream all = LongStream.generate(() -> random.nextInt(1_000_000_000));
        String hours = System.getProperty("hours");
        if (hours == null) {
            return all.limit(RUNS);
        }
        long until = System.nanoTime() + Math.round(Double.parseDouble(hours) * 3_600e9);
        return all.takeWhile(_ -> System.nanoTime() - until < 0);
    }

    @ParameterizedTest(name = "-Dseed={0}")
    @MethodSource("seeds")
    void nodesAnswerLikePostgresAndStayEqual(long seed) throws IOException, SQLException {
        String schema = "seed_" + seed;
        var client = new ComparedClient(CLUSTER.cluster(), plain, schema, seed);
        try {
            client.run(STATEMENTS);
        } catch (AssertionError difference) {
            Path script =
                    Files.createDirectories(Path.of("target", "random-sql")).resolve(seed + ".sql");
            throw new AssertionError(
                    "./run-tests.sh random-sql -Dseed=%d repeats this; the statements are in %s"
                            .formatted(
                                    seed, Files.write(script, client.script()).toAbsolutePath()),
                    difference);
        }
        CLUSTER.cluster().assertEqualDumps();
        CLUSTER.cluster().execute("DROP SCHEMA " + schema + " CASCADE");
        try (Connection connection = plain.connect()) {
            Outcome.of(connection, "DROP SCHEMA " + schema + " CASCADE");
        }
    }
}
