package io.omnisql.node.replication.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.omnipaxos.simulation.SimulatedLog;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class LeaseSimulationTest {
    static LongStream seeds() {
        return SimulatedLog.seeds(20);
    }

    @ParameterizedTest(name = "-Dseed={0}")
    @MethodSource("seeds")
    void noReadIsStaleWhenALeaderIsReplacedDuringItsLease(long seed) {
        assertThat(LeaseSimulation.violation(seed)).isEmpty();
    }
}
