package io.omnisql.session.plan;

/**
 * What the leader does so that an answer depends on no undecided WAL, and is not stale.
 *
 * @param needsConfirmation whether the leadership must be confirmed before the request runs
 * @param needsBarrier whether the answers wait until all earlier WAL is decided
 * @param needsMajority whether the session ends if the request runs while commits have been impossible for the timeout
 * @param usesSlots whether the request may create, change or read replication slots; requires {@code needsBarrier}
 * @param showsIds whether rows and messages of the transaction may contain new transaction ids
 * @param commitsAsynchronously whether other sessions may see its commit before that is decided; requires {@code needsBarrier}
 * @param mayBeStale whether the answers leave without the leader's lease, although the request {@code needsMajority}
 */
public record Guards(
        boolean needsConfirmation,
        boolean needsBarrier,
        boolean needsMajority,
        boolean usesSlots,
        boolean showsIds,
        boolean commitsAsynchronously,
        boolean mayBeStale,
        Sequel sequel) {
    /** Those of a request at a standby. */
    static final Guards NONE = plain(false);

    /** What a handover must know about the end of the request. */
    public enum Sequel {
        /** It may commit, so it must not get the lock of a session that ends. */
        COMMIT,
        /** It commits nothing. */
        NOTHING,
        /** It may commit, and change its session. The client's node then asks PostgreSQL about that, and the leader waits for it. */
        SURVEY
    }

    /** For a request that needs neither a wait before it nor a barrier after it. */
    public static Guards plain(boolean needsMajority) {
        return new Guards(false, false, needsMajority, false, false, false, false, Sequel.COMMIT);
    }
}
