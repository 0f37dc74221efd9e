package io.omnisql.node.log.replica;

import io.omnisql.omnipaxos.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jboss.logging.Logger;

/** Trims the log every few seconds as far as the {@link TrimPolicy} allows. Runs on its own virtual thread. */
public final class LogTrimmer implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(LogTrimmer.class);
    private static final Duration PERIOD = Duration.ofSeconds(2);

    /**
     * How long trimming pauses after this node reported to a peer that the peer needs a snapshot; each further report restarts the
     * time. A log beyond its limit is trimmed nevertheless. While the peer installs the snapshot it takes part in no ballot, so the
     * leader does not know which entries it needs next. Without this pause a busy log would be trimmed past the snapshot, and the
     * peer would need another snapshot each time.
     */
    private static final Duration SNAPSHOT_WITHIN = Duration.ofMinutes(5);

    private final ReplicaLoop loop;
    private final LogActivity log;
    private final LongSupplier durableAppliedIndex;
    private final TrimPolicy policy;
    private final CountDownLatch closed = new CountDownLatch(1);

    private LogTrimmer(ReplicaLoop loop, LogActivity log, LongSupplier durableAppliedIndex, TrimPolicy policy) {
        this.loop = loop;
        this.log = log;
        this.durableAppliedIndex = durableAppliedIndex;
        this.policy = policy;
    }

    /** Starts the thread of the trimmer. */
    public static LogTrimmer start(
            ReplicaLoop loop, LogActivity log, LongSupplier durableAppliedIndex, TrimPolicy policy) {
        var trimmer = new LogTrimmer(loop, log, durableAppliedIndex, policy);
        Thread.ofVirtual().name("log-trimmer").start(trimmer::run);
        return trimmer;
    }

    private void run() {
        try {
            while (!closed.await(PERIOD.toMillis(), TimeUnit.MILLISECONDS)) {
                trim();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void trim() {
        Status status = loop.status();
        if (status == null) {
            return;
        }
        try {
            long halfIndex = log.indexOfLast(policy.retainedBytesMax() / 2);
            boolean isAwaited = loop.hasReportedSnapshot(SNAPSHOT_WITHIN);
            long index = policy.index(status, durableAppliedIndex.getAsLong(), log.retained(), halfIndex, isAwaited);
            // A full input queue refuses the request; the next round repeats it.
            if (index > status.compactedIndex() && loop.trim(index)) {
                LOG.debugf("The log is trimmed: until=%d before=%d", index, status.compactedIndex());
            }
        } catch (IOException | RuntimeException e) { // Without trimming the disk would fill up: the thread must go on.
            LOG.errorf(e, "The log could not be trimmed");
        }
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
