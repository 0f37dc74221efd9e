package io.omnisql.omnipaxos;

/**
 * Settings of one instance. Times are in ticks.
 *
 * @param priority decides between candidates with equal ballot numbers; the larger wins
 * @param electionTimeoutTicks duration of one heartbeat round; must be longer than the round trip and the processing
 * @param resendTicks time without an answer after which a message is repeated
 * @param retainedBytes size of the decided log that stays in memory for peers that are behind; the host reads older entries
 *     from the durable log (see {@link Output.CatchUp})
 * @param catchUpEntriesMax maximum number of decided entries that the host reads in one catch-up step
 * @param proposalsInFlightMax maximum number of this node's proposals with an open outcome
 * @param undecidedBytesMax maximum size of a leader's undecided log and the proposals that wait for it; a single larger
 *     entry is allowed. The leader may have to send the whole undecided log in one message. Memory also holds
 *     {@code retainedBytes} of the decided log
 */
public record Settings(
        int priority,
        int electionTimeoutTicks,
        int resendTicks,
        long retainedBytes,
        int catchUpEntriesMax,
        int proposalsInFlightMax,
        long undecidedBytesMax) {
    public Settings {
        boolean positive = electionTimeoutTicks > 0
                && resendTicks > 0
                && retainedBytes > 0
                && catchUpEntriesMax > 0
                && proposalsInFlightMax > 0
                && undecidedBytesMax > 0;
        if (!positive) {
            throw new IllegalArgumentException("All settings but the priority must be positive");
        }
    }

    /** The values that the product ships with, for ticks of 50 ms. */
    public static Settings defaults() {
        return new Settings(0, 10, 10, 16L << 20, 4_096, 16_384, 64L << 20);
    }
}
