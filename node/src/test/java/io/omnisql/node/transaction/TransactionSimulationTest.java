package io.omnisql.node.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.node.transaction.SimulatedHistory.Command;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.simulation.SimulatedLog;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Transaction entries and statement entries in the simulator of the protocol. docs/architecture/simulation.md lists the checks. */
class TransactionSimulationTest {
    private static final int SEEDS = 500;

    /** The rules that a run can leave out, to show that the checks notice it. */
    enum Rule {
        /** A node proposes nothing more after a proposed transaction has lost its locks. */
        R1,
        /** A transaction counts only in the epoch in which it ran. */
        R13,
        /** Only decided entries settle a proposed transaction. */
        R14,
        /** An executor ends its transactions before it applies the entries of the next epoch. */
        R15,
        /** Only the first entry with a request id counts. */
        R16,
        /** Statement entries are void while a node runs transactions. */
        R18
    }

    static LongStream seeds() {
        return SimulatedLog.seeds(SEEDS);
    }

    @ParameterizedTest(name = "-Dseed={0}")
    @MethodSource("seeds")
    void noWriteIsLostOrDoubledUnderFaults(long seed) {
        assertThatCode(() -> new Run(seed, EnumSet.allOf(Rule.class)).execute())
                .as("Replay: ./run-tests.sh simulate -Dseed=%d", seed)
                .doesNotThrowAnyException();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"R1, T[25]", "R13, T[245]", "R14, T[245]", "R15, T5", "R16, T1", "R18, T[25]"})
    void checksFailWithoutTheRule(Rule rule, String checks) {
        Set<Rule> others = EnumSet.complementOf(EnumSet.of(rule));

        assertThatThrownBy(() -> LongStream.range(0, SEEDS).forEach(seed -> new Run(seed, others).execute()))
                .hasMessageFindingMatch("^\\[" + checks);
    }

    private static final class Run {
        private static final Duration STEP = Duration.ofMillis(100);
        private static final int RECOVERY_SECONDS_MAX = 600;

        private final SimulatedLog<Command> log;
        private final SimulatedHistory history;
        private final SplittableRandom random;
        private final Map<NodeId, SimulatedNode> nodes = new TreeMap<>();
        private boolean needsTransactions = true;
        private boolean isHealed;

        Run(long seed, Set<Rule> rules) {
            log = new SimulatedLog<>(seed);
            history = new SimulatedHistory(log, rules);
            random = new SplittableRandom(seed);
        }

        void execute() {
            step();
            log.runWithFaults();
            isHealed = true;
            List<Integer> before = history.at(log.decidedIndex()).rows();
            for (int second = 0; second < RECOVERY_SECONDS_MAX && !isEveryRowWrittenSince(before); second++) {
                nodes.values().stream()
                        .filter(node -> node.process().isLeading())
                        .forEach(node -> node.beginTransaction(true));
                log.run(Duration.ofSeconds(1));
            }
            history.checkAnswers();
            assertThat(isEveryRowWrittenSince(before))
                    .as("T6 a row cannot be written after the faults")
                    .isTrue();
        }

        /** One write of each row may have been proposed before. */
        private boolean isEveryRowWrittenSince(List<Integer> before) {
            List<Integer> now = history.at(log.decidedIndex()).rows();
            return IntStream.range(0, now.size()).allMatch(row -> now.get(row) > before.get(row) + 1);
        }

        private void step() {
            nodes.values().removeIf(node -> !node.process().isRunning());
            for (var process : log.processes()) {
                nodes.computeIfAbsent(process.id(), _ -> new SimulatedNode(log, process, history, random.split()));
            }
            // In the pauses the executor leaves its role, so that statement entries count.
            needsTransactions ^= random.nextInt(60) == 0;
            if (!isHealed) {
                nodes.values().forEach(this::act);
            }
            log.after(STEP, this::step);
        }

        private void act(SimulatedNode node) {
            if (random.nextInt(node.process().isLeading() ? 3 : 150) == 0) {
                node.beginTransaction(needsTransactions);
            }
            if (random.nextInt(30) == 0) {
                node.proposeStatement();
            }
            if (random.nextInt(50) == 0) {
                node.terminateSession();
            }
            if (random.nextInt(200) == 0) {
                node.crashPostgres();
            }
        }
    }
}
