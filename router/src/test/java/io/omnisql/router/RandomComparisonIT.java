package io.omnisql.router;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.ReleaseBuild;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each statement gives the answer of a plain PostgreSQL or 0A000, in schemas with random functions, handlers, triggers, views and privileges.
 * {@code -Dseed=N} repeats a run, {@code -Dhours=N} runs seed after seed, and {@code -Drelease=COMMIT} tests that commit.
 */
@Tag("long")
@SuppressWarnings("NullAway.Init")
class RandomComparisonIT {
    private static final int RUNS = 3;
    private static final int STATEMENTS = 200;
    private static final int CALLS = 50;
    private static final int STATEMENTS_OF_BLOCK = 10;

    @TempDir
    static Path folder;

    @AutoClose
    static PlainPostgres plain;

    private static @Nullable TestDatabase ofRelease;
    private static TestRouter router;
    private static List<RandomCalls.Function> functions;
    private static final ComparedSessions.Counts COUNTS = new ComparedSessions.Counts();

    @BeforeAll
    static void start() throws IOException, SQLException {
        plain = new PlainPostgres();
        String release = System.getProperty("release");
        if (release == null) {
            router = SharedDatabase.empty().router();
        } else {
            ofRelease = new TestDatabase(folder);
            ofRelease.useRelease(
                    new ReleaseBuild(ReleaseBuild.LATEST.startsWith(release) ? ReleaseBuild.LATEST : release));
            ofRelease.addGroup(1, Map.of());
            ofRelease.addGroup(1, Map.of());
            router = ofRelease.addRouter(Map.of());
        }
        try (Connection one = plain.connect()) {
            functions = RandomCalls.functionsOf(one);
            TestCluster.execute(one, RandomCode.ROLES);
        }
        router.execute(RandomCode.ROLES);
    }

    @AfterAll
    static void stop() throws IOException {
        System.out.println("Random comparison: " + COUNTS);
        if (ofRelease != null) {
            ofRelease.close();
        }
    }

    static LongStream seeds() {
        Long given = Long.getLong("seed");
        if (given != null) {
            return LongStream.of(given);
        }
        var random = new Random(TestDatabase.seed());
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
    void routerAnswersLikePostgresOrRefuses(long seed) throws SQLException {
        var random = new Random(seed);
        var code = new RandomCode(random);
        var calls = new RandomCalls(random, functions);
        String protocol = random.nextBoolean() ? "simple" : "extended";
        try (var both =
                new ComparedSessions(plain.connect(), router.connect(Map.of("preferQueryMode", protocol)), COUNTS)) {
            String schema = code.schema();
            both.define(schema, RandomCode.SHARDING);
            for (int i = 0; i < CALLS; i++) {
                both.compareAndRollBack(calls.next());
            }
            int equalBefore = COUNTS.equal();
            for (int i = 0; i < STATEMENTS && both.hasEqualRows(); i += STATEMENTS_OF_BLOCK) {
                compareSome(both, code, random);
                both.compareRows(RandomCode.CONTENTS);
            }
            // A long run reports its failures only at the end.
            both.differences().forEach(difference -> System.out.println("-Dseed=" + seed + difference));
            assertThat(both.differences())
                    .as("-Dseed=%d, with this schema:%n%s%n", seed, schema)
                    .isEmpty();
            assertThat(COUNTS.equal() - equalBefore)
                    .as("-Dseed=%d: answers that are no refusals", seed)
                    .isGreaterThan(STATEMENTS / 4);
        }
    }

    /** Every third time they form a block, in which each statement has a savepoint. */
    private static void compareSome(ComparedSessions both, RandomCode code, Random random) throws SQLException {
        boolean isBlock = random.nextInt(3) == 0;
        both.compare(code.setting());
        if (isBlock) {
            both.begin();
        }
        for (int i = 0; i < STATEMENTS_OF_BLOCK; i++) {
            both.compare(random.nextInt(8) == 0 ? code.setting() : code.statement());
        }
        if (isBlock) {
            both.compare(random.nextBoolean() ? "COMMIT" : "ROLLBACK");
        }
    }
}
