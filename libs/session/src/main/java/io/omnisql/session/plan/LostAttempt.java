package io.omnisql.session.plan;

/**
 * An attempt whose target has ended.
 *
 * @param isLong whether it has run long enough to be suspected
 * @param shown how much of its answer the client has got
 */
public record LostAttempt(Cause cause, boolean isLong, boolean mayHaveRun, Shown shown) {
    /** Why the target has ended. */
    public enum Cause {
        /** Its server or the link to it. */
        FAILURE,
        /** A planned change of the leader, for which no request is to blame. */
        HANDOVER,
        /** The same, and the first statement of the request has failed there. */
        CANCELLED_BY_HANDOVER,
        /** It has waited too long for a majority or for its server. */
        STALL,
        /** The request may have crashed the standby. For the primary, the leader's node decides that. */
        CRASH
    }

    /** The steps of an answer. */
    public enum Shown {
        NOTHING,
        SOME,
        /** Among it the completion of a BEGIN. */
        BEGIN,
        /** It ends within a message. */
        PART_OF_MESSAGE
    }
}
