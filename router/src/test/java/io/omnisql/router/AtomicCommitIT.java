package io.omnisql.router;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.TestCluster;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Transfers across two groups of three nodes, while routers and leaders are killed in each phase of a commit and of a move. */
@Tag("long")
@Tag("full")
class AtomicCommitIT {
    private static final String DECIDE = "omnisql.decision (id, token)";
    private static final String SWITCH = "omnisql.arrange(";

    /** On a slow machine the clients hold their locks longer than a move waits, so it tries again for up to two minutes. */
    private static final Duration MOVE_MAX = TestCluster.TIMEOUT.multipliedBy(2);

    private record Phase(boolean isAfter, List<String> texts) {
        boolean isOfMove() {
            return !texts.getFirst().equals(DECIDE) && !texts.getFirst().contains("PREPARE");
        }
    }

    private static final List<Phase> PHASES = List.of(
            new Phase(false, List.of("PREPARE TRANSACTION")),
            new Phase(true, List.of("PREPARE TRANSACTION")),
            new Phase(true, List.of(DECIDE, "COMMIT\0")),
            new Phase(false, List.of("COMMIT PREPARED")),
            new Phase(true, List.of(") TO STDOUT")),
            new Phase(true, List.of(SWITCH, "PREPARE TRANSACTION")),
            new Phase(false, List.of(SWITCH, "COMMIT PREPARED")));

    /** The router, and the leader of each group. The seed chooses one for each phase, unless -Dcrashes=all asks for all. */
    private static final int VICTIMS = 3;

    private static final boolean IS_COMPLETE = "all".equals(System.getProperty("crashes"));
    private static final long SEED = TestDatabase.seed();

    @TempDir
    Path folder;

    private int moves;

    @Test
    void nothingIsLostOrDoubled() throws Exception {
        System.out.println("-Dseed=" + SEED);
        try (var database = new TestDatabase(folder)) {
            List<TestCluster> groups = List.of(
                    database.addGroup(3, PostgresPrograms.settings()),
                    database.addGroup(3, PostgresPrograms.settings()));
            TestRouter first = database.addRouter(Map.of());
            TestRouter second = database.addRouter(Map.of());
            Bank.create(first);
            var bank = new Bank(List.of(first, second));
            try (bank) {
                for (int i = 0; i < PHASES.size() * VICTIMS; i++) {
                    Phase phase = PHASES.get(i / VICTIMS);
                    int victim = i % VICTIMS;
                    if (!IS_COMPLETE && victim != (i / VICTIMS + SEED) % VICTIMS) {
                        continue;
                    }
                    bank.awaitProgress();
                    if (victim == 0) {
                        strike(first, phase, first::kill);
                        database.awaitNoPreparedTransactions();
                        first.start();
                        boolean _ = move(second);
                        first.awaitReady();
                    } else {
                        strike(first, phase, groups.get(victim - 1).leader()::kill);
                        groups.get(victim - 1).recover();
                    }
                }
                for (TestRouter router : List.of(first, second)) {
                    Awaitility.await("a move").atMost(MOVE_MAX).until(() -> move(router));
                }
                bank.awaitProgress();
            }
            database.awaitNoPreparedTransactions();
            bank.check();
            assertThat(bank.errors().keySet())
                    .as("%s", bank.errors())
                    .allMatch(state -> state.matches("40...|08...|57P0."));
            assertThat(second.query("SELECT count(*) > 0 FROM omnisql.moves WHERE state = 'done'"))
                    .containsExactly("t");
        }
    }

    private void strike(TestRouter router, Phase phase, Runnable fault) {
        var trap = new Wire.Trap(phase.texts, phase.isAfter, fault);
        router.wires().forEach(wire -> wire.set(trap));
        Awaitility.await(phase.toString()).atMost(MOVE_MAX).until(() -> {
            if (phase.isOfMove() && !trap.isTaken().get()) {
                boolean _ = move(router);
            }
            return trap.sprung().isDone();
        });
    }

    /** Moves the third range to the other group, if no fault is in the way. */
    private boolean move(TestRouter router) {
        try {
            router.execute("CALL omnisql.move_range('account', 250, " + (2 - moves++ % 2) + ")");
            return true;
        } catch (SQLException e) {
            return false;
        }
    }
}
