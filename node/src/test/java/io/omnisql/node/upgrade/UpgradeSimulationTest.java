package io.omnisql.node.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.omnipaxos.simulation.SimulatedLog;
import org.junit.jupiter.api.Test;

class UpgradeSimulationTest {
    @Test
    void noWriteIsLostUnderFaultsAndEachAttemptEndsAfterwards() {
        SimulatedLog.seeds(1_000).forEach(UpgradeSimulation::run);
    }

    @Test
    void aSeedReplaysItsRun() {
        SimulatedLog.seeds(5)
                .limit(5)
                .forEach(seed -> assertThat(UpgradeSimulation.run(seed)).isEqualTo(UpgradeSimulation.run(seed)));
    }
}
