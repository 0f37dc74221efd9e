package io.omnisql.node.replication.simulation;

import java.util.SplittableRandom;

/**
 * The cluster and the faults of one seed. Shares are probabilities.
 *
 * @param learners nodes that follow the log and may become members
 * @param faultMillis mean time between two faults at random times
 * @param interruption share of the calls that change PostgreSQL and before or after which a fault happens
 * @param loss share of lost messages
 * @param refusal share of entries that the log refuses
 * @param corruption share of the pieces of WAL that are damaged on their way into the log
 * @param trimming share of a node's periodic checks that trim its log as far as possible
 * @param writeMillis mean time between two writes of clients
 */
record Scenario(
        long seed,
        int members,
        int learners,
        boolean canRewind,
        boolean changesMembers,
        int faultMillis,
        double interruption,
        double loss,
        double refusal,
        double corruption,
        double trimming,
        int diskMillisMax,
        int writeMillis) {

    static Scenario of(long seed) {
        var random = new SplittableRandom(seed).split();
        return new Scenario(
                seed,
                (int) oneOf(random, 1, 2, 3, 3, 3, 3, 3, 5),
                (int) oneOf(random, 0, 0, 1, 2),
                random.nextInt(4) != 0,
                random.nextInt(3) == 0,
                (int) oneOf(random, 400, 1_000, 2_500),
                oneOf(random, 0, 0.02, 0.05, 0.15),
                oneOf(random, 0, 0, 0.03),
                oneOf(random, 0, 0, 0.01, 0.1),
                oneOf(random, 0, 0, 0, 0.03),
                oneOf(random, 0, 0.05, 0.5),
                (int) oneOf(random, 3, 20, 150),
                (int) oneOf(random, 40, 100, 1_000));
    }

    private static double oneOf(SplittableRandom random, double... values) {
        return values[random.nextInt(values.length)];
    }
}
