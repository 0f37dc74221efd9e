package io.omnisql.session.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.testkit.Mutant;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class RequestSimulationTest {
    private static final int SEEDS = 300;

    @Test
    void clientsSeeOnePostgresWhateverFails() {
        for (long seed = 0; seed < SEEDS; seed++) {
            assertThat(RequestSimulation.violation(seed)).as("seed %d", seed).isEmpty();
        }
    }

    @Test
    void faultsReachTheRareSteps() {
        var simulation = RequestSimulation.ofSeed(30);

        for (int i = 0; i < 10; i++) {
            simulation.run();
        }

        assertThat(simulation.seenSteps)
                .contains(
                        "ReplayBlock",
                        "AnswerFromLog",
                        "AnswerWithoutServer",
                        "FailBlock",
                        "FailWrite",
                        "EndSession",
                        "Disconnect",
                        "SendPart",
                        "GoneClient",
                        "Repeat");
    }

    @Test
    void withoutFaultsOnlyTimeLimitsEndATransaction() {
        var simulation = new RequestSimulation(new Random(0), 0);

        simulation.run();

        assertThat(simulation.errors).containsExactly(SqlState.TRANSACTION_TIMEOUT);
    }

    static Stream<Mutant> mutants() {
        return Stream.of(
                new Mutant(
                        "a driver's cleanup takes the error of a lost block, whose COMMIT then looks successful",
                        "RequestMachine",
                        "if (needsNoServer()) {",
                        "if (now.status() == 'E' && now.isLost() && effects.has(Kind.COMMIT)) { return new Step.AnswerWithoutServer(false); } if (false) {"),
                new Mutant(
                        "a session goes on after its BEGIN was refused",
                        "RequestMachine",
                        "transaction.isInBlock() ? endsBlockFirst() : effects.endsInBlock()",
                        "false"),
                new Mutant(
                        "a session goes on after its SET was refused",
                        "RequestMachine",
                        "!staysInFailedBlock && SessionChanges",
                        "false && SessionChanges"),
                new Mutant("a replay restarts the idle timer", "BlockLimits", "pause.compareTo(idle) >= 0", "false"),
                new Mutant("a replay restarts the block's timer", "BlockLimits", ".minus(age)", ""),
                new Mutant(
                        "a committed write runs again",
                        "RequestMachine",
                        "new Step.AnswerFromLog()",
                        "new Step.Repeat()"),
                new Mutant(
                        "a cancel of the second attempt denies the commit of the first",
                        "RequestMachine",
                        "&& isInterruption(failure)",
                        "&& false"),
                new Mutant(
                        "a query in doubt may write again",
                        "RequestMachine",
                        "Repetition.canBeReadOnly(effects)",
                        "false"),
                new Mutant(
                        "an error denies the commit of a later part",
                        "RequestMachine",
                        "effects = plan.effects(); changesSessionLater",
                        "changesSessionLater"),
                new Mutant(
                        "a COMMIT is dropped when its client leaves",
                        "RequestMachine",
                        "return effects.endsTransaction();",
                        "return false;"),
                new Mutant(
                        "an error denies a keyed commit",
                        "RequestMachine",
                        "attempt.mayHaveRun() ? Doubt.KEY : doubt",
                        "doubt"));
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}")
    @MethodSource("mutants")
    void simulationFindsTheMutant(Mutant mutant, @TempDir Path folder) throws Exception {
        mutant.assertFound("io.omnisql.session.plan", RequestSimulation.class, SEEDS, folder);
    }
}
