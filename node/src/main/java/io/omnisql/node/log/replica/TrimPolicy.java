package io.omnisql.node.log.replica;

import io.omnisql.omnipaxos.Status;

/**
 * Decides how much of the log is kept. While the log is smaller than its limit, it keeps every entry that a member may still need.
 * Beyond the limit it keeps half of the limit; a member that lags further behind gets a snapshot. Entries that this node's
 * PostgreSQL may still lose in a crash are always kept.
 *
 * @param retainedBytesMax the limit in bytes
 * @param slackEntries additional entries to keep, so that a short absence never requires a snapshot
 */
public record TrimPolicy(long retainedBytesMax, long slackEntries) {

    /**
     * Returns the index below which the log may be trimmed.
     *
     * @param durableAppliedIndex number of entries whose effect in PostgreSQL is durable
     * @param halfIndex the entries from here on take half of the limit
     * @param isAwaited whether a peer installs a snapshot; it will continue from there, and takes part in no ballot until then
     */
    public long index(
            Status status, long durableAppliedIndex, LogActivity.Retained retained, long halfIndex, boolean isAwaited) {
        long goal = isAwaited ? 0 : unneededUpTo(status, durableAppliedIndex);
        if (retained.bytes() > retainedBytesMax) {
            goal = Math.max(goal, Math.min(durableAppliedIndex, halfIndex));
        }
        return goal;
    }

    /** The index below which no member needs entries. Only a leader knows it, and only for the members in its ballot. */
    private long unneededUpTo(Status status, long durableAppliedIndex) {
        if (!status.isLeading()) {
            return 0;
        }
        long least = durableAppliedIndex;
        for (Status.Peer peer : status.peers()) {
            least = Math.min(least, peer.acceptedIndex());
        }
        return Math.max(0, least - slackEntries);
    }
}
