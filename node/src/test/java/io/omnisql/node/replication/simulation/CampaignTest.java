package io.omnisql.node.replication.simulation;

import io.omnisql.omnipaxos.simulation.SimulatedLog;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Runs random seeds for {@code -Dhours=N} hours. The first failure stops the test and prints how to replay it. */
@EnabledIfSystemProperty(
        named = "hours",
        matches = "\\d+(\\.\\d+)?",
        disabledReason = "set -Dhours=N to run random seeds for N hours")
class CampaignTest {
    private static final int RUNS_PER_REPORT = 2_000;

    private long runs;
    private long terms;
    private long timelines;
    private long acknowledged;

    @Test
    void noSeedFailsDuringTheGivenTime() {
        long until = System.nanoTime() + Math.round(Double.parseDouble(System.getProperty("hours")) * 3_600e9);
        var seeds = new SplittableRandom(SimulatedLog.seeds(1).findFirst().orElseThrow());
        while (System.nanoTime() - until < 0) {
            Simulation.Result result = Simulation.run(seeds.nextLong(Long.MAX_VALUE));
            runs++;
            terms += result.terms();
            timelines += result.timelines();
            acknowledged += result.acknowledged();
            if (runs % RUNS_PER_REPORT == 0) {
                report();
            }
        }
        report();
    }

    private void report() {
        System.out.printf(
                "Campaign: %d runs, %d terms, %d timelines, %d acknowledged writes%n",
                runs, terms, timelines, acknowledged);
    }
}
