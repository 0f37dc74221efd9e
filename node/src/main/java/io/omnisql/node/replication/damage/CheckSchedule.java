package io.omnisql.node.replication.damage;

import io.omnisql.node.replication.role.Copy;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the node checks its copy by itself: regularly, after each start or promotion of PostgreSQL, and after a report of
 * corruption. Clients can fake reports, so the pause between the checks that they cause grows. One thread calls {@link #step}.
 */
final class CheckSchedule {
    /** The pause between two steps. */
    static final Duration STEP = Duration.ofMillis(500);

    private static final Logger LOG = Logger.getLogger(CheckSchedule.class);
    private static final long EARLY_PAUSE_MIN_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long PAUSE_MIN_NANOS = Duration.ofSeconds(15).toNanos();

    /** With this pause for each file, the checks take the same share of the processor in a database of any size. */
    private static final long PAUSE_PER_FILE_NANOS = Duration.ofMillis(20).toNanos();

    private static final long CHECKPOINT_PAUSE_NANOS = Duration.ofMinutes(5).toNanos();
    private static final int BAD_CONTROL_READS_MAX = 4;

    private final Witness own;
    private final Verdicts verdicts;
    private final Suspects suspects;
    private final long periodNanos;
    private final AtomicBoolean hasReport = new AtomicBoolean();

    private @Nullable Object lastRun;
    private boolean isIncomplete;
    private long lastNanos = System.nanoTime();
    private long nextCheckpointNanos = lastNanos;
    private long pauseNanos = PAUSE_MIN_NANOS;
    private long earlyPauseNanos = EARLY_PAUSE_MIN_NANOS;
    private int badControlReads;

    CheckSchedule(Witness own, Verdicts verdicts, Suspects suspects, CheckSettings settings) {
        this.own = own;
        this.verdicts = verdicts;
        this.suspects = suspects;
        this.periodNanos = settings.period().toNanos();
    }

    /** PostgreSQL has logged this message about corruption. Any thread. */
    void reported(String message) {
        Blocks.namedIn(message).ifPresent(block -> suspects.add(block, true));
        hasReport.set(true);
    }

    void step() {
        Object run = own.node().run();
        long waited = System.nanoTime() - lastNanos;
        if (run == null) {
            checkControlFile();
        } else if (!run.equals(lastRun)) { // The first check follows a moment later, so that it delays no failover.
            lastRun = run;
            isIncomplete = true;
            badControlReads = 0;
            earlyPauseNanos = EARLY_PAUSE_MIN_NANOS;
            lastNanos = System.nanoTime();
        } else if (isIncomplete || hasReport.get() || suspects.isUrgent()) {
            if (waited >= earlyPauseNanos || (hasReport.get() && mayCheckpoint())) {
                earlyPauseNanos = Math.min(2 * earlyPauseNanos, pauseNanos);
                check(run);
            }
        } else if (waited >= pauseNanos) {
            earlyPauseNanos = EARLY_PAUSE_MIN_NANOS;
            check(run);
        }
    }

    private void check(Object run) {
        boolean isReported = hasReport.getAndSet(false);
        List<Blocks> blocks = suspects.take();
        try {
            Check.Result result = verdicts.check(run, depth(isReported), blocks);
            pauseNanos = Math.min(periodNanos, Math.max(PAUSE_MIN_NANOS, result.fileCount() * PAUSE_PER_FILE_NANOS));
            // Other members often start at the same time.
            isIncomplete &= earlyPauseNanos < Math.min(pauseNanos, PAUSE_MIN_NANOS)
                    && !result.compared().containsAll(own.node().otherMembers());
        } catch (IOException e) {
            LOG.debugf("A check of this node's copy has not ended, retrying: cause=%s", e.getMessage());
            blocks.forEach(suspect -> suspects.add(suspect, false));
            hasReport.compareAndSet(false, isReported);
            isIncomplete = true;
        } finally {
            lastNanos = System.nanoTime();
        }
    }

    private boolean mayCheckpoint() {
        return System.nanoTime() - nextCheckpointNanos >= 0;
    }

    private Check.Depth depth(boolean isReported) {
        if (!isReported) {
            return Check.Depth.FILES;
        }
        if (!mayCheckpoint()) {
            return Check.Depth.CATALOGS;
        }
        nextCheckpointNanos = System.nanoTime() + CHECKPOINT_PAUSE_NANOS;
        return Check.Depth.CHECKPOINT;
    }

    /** Without this file the node can neither start nor rewind PostgreSQL. One bad read may have met a write. */
    private void checkControlFile() {
        Copy.Kind kind = own.node().copy().kind();
        boolean isBad = kind != Copy.Kind.MISSING
                && kind != Copy.Kind.AWAITED
                && own.server().files().isControlDamaged();
        badControlReads = isBad ? badControlReads + 1 : 0;
        if (badControlReads == BAD_CONTROL_READS_MAX) {
            verdicts.found(List.of(new Finding(
                    Finding.Kind.UNREADABLE, "global/pg_control", "the file is missing or has a wrong checksum")));
        }
    }
}
