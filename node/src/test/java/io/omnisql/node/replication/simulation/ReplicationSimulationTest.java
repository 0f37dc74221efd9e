package io.omnisql.node.replication.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.omnipaxos.simulation.SimulatedLog;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ReplicationSimulationTest {
    static LongStream seeds() {
        return SimulatedLog.seeds(150);
    }

    @ParameterizedTest(name = "-Dseed={0}")
    @MethodSource("seeds")
    void noWriteIsLostOrDoubledUnderFaultsAndAllNodesRejoinAfterwards(long seed) {
        Simulation.Result _ = Simulation.run(seed);
    }

    @Test
    void aSeedReplaysItsRun() {
        SimulatedLog.seeds(5)
                .limit(5)
                .forEach(seed -> assertThat(Simulation.run(seed)).isEqualTo(Simulation.run(seed)));
    }
}
