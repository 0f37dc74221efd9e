package io.omnisql.node.log.replica;

import io.omnisql.base.concurrent.Periodic;
import io.omnisql.omnipaxos.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.function.LongUnaryOperator;
import org.jboss.logging.Logger;

/**
 * Trims the log every few seconds as far as the {@link TrimPolicy} allows.
 *
 * @param durableAppliedIndex returns the number of entries that this node no longer needs. Its argument is the number of entries that the
 *     size of the log demands to trim, even if the archive lacks them
 */
public record LogTrimmer(ReplicaLoop loop, LogActivity log, LongUnaryOperator durableAppliedIndex, TrimPolicy policy) {
    private static final Logger LOG = Logger.getLogger(LogTrimmer.class);
    private static final Duration PERIOD = Duration.ofSeconds(2);

    /**
     * How long trimming pauses after this node reported to a peer that the peer needs a snapshot; each further report restarts the
     * time. A log beyond its limit is trimmed nevertheless. While the peer installs the snapshot it takes part in no ballot, so the
     * leader does not know which entries it needs next. Without this pause a busy log would be trimmed past the snapshot, and the
     * peer would need another snapshot each time.
     */
    private static final Duration SNAPSHOT_WITHIN = Duration.ofMinutes(5);

    /** Trims from now on, until {@code periodic} is closed. */
    public void start(Periodic periodic) {
        periodic.start("log-trimmer", PERIOD, this::trim);
    }

    private void trim() throws IOException {
        Status status = loop.status();
        if (status == null) {
            return;
        }
        long halfIndex = log.indexOfLast(policy.retainedBytesMax() / 2);
        boolean isAwaited = loop.hasReportedSnapshot(SNAPSHOT_WITHIN);
        LogActivity.Retained retained = log.retained();
        long unneeded = durableAppliedIndex.applyAsLong(retained.bytes() > policy.retainedBytesMax() ? halfIndex : 0);
        long index = policy.index(status, unneeded, retained, halfIndex, isAwaited);
        // A full input queue refuses the request; the next round repeats it.
        if (index > status.compactedIndex() && loop.trim(index)) {
            LOG.debugf("The log is trimmed: until=%d before=%d", index, status.compactedIndex());
        }
    }
}
