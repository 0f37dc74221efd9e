package io.omnisql.node.cluster.time;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.omnisql.base.file.DurableFile;
import io.omnisql.base.time.ClusterTime;
import io.omnisql.node.cluster.membership.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jboss.logging.Logger;

/**
 * Ages in a cluster of one member, whose clock no other one confirms. Only time that this node has measured with its monotonic clock
 * counts. So it keeps the jumps of the wall clock, and a stop of the node is such a jump. Thread-safe; only {@link #save} blocks.
 */
final class SoleClock {
    private static final Logger LOG = Logger.getLogger(SoleClock.class);
    private static final long TOLERANCE_MILLIS = ClusterTime.TOLERANCE.toMillis();
    private static final long SAVE_PERIOD_MILLIS = Duration.ofMinutes(1).toMillis();
    private static final int STEPS_MAX = 64;

    /** Before the first measurement the clock may have shown any time. */
    private static final Stored FIRST = new Stored(0, List.of(new Step(Long.MIN_VALUE, 0)));

    private final Path file;
    private final long startNanos;
    private final long startMillis;

    /** Both components grow from one to the next. Guarded by this. */
    private final List<Step> steps;

    // Only the thread that saves uses these.
    private Stored saved;
    private boolean isUnreadable;

    /** From this measured time on, the wall clock was always at least so far ahead of the measured time. */
    record Step(long sinceMillis, long offsetMillis) {}

    /** The content of the file. Time that was measured after its last write is lost, which only delays an expiry. */
    record Stored(long measuredMillis, List<Step> steps) {}

    /** Continues the measurement in this file, at this {@link System#nanoTime}. Blocks. */
    SoleClock(Path file, long nanos) {
        this.file = file;
        this.saved = read();
        this.startNanos = nanos;
        this.startMillis = saved.measuredMillis;
        this.steps = new ArrayList<>(saved.steps);
    }

    private Stored read() {
        try {
            Stored stored = Json.read(Files.readAllBytes(file), Stored.class);
            if (stored.steps == null
                    || stored.steps.isEmpty()
                    || stored.steps.stream().anyMatch(Objects::isNull)) {
                throw new IOException("it has no steps");
            }
            return stored;
        } catch (NoSuchFileException _) {
            return FIRST;
        } catch (IOException e) {
            LOG.warnf(
                    "The measured time is lost, so backups and idempotency keys expire later: file=%s cause=%s",
                    file, e.getMessage());
            isUnreadable = true;
            return FIRST;
        }
    }

    private long measuredMillis(long nanos) {
        return startMillis + Duration.ofNanos(nanos - startNanos).toMillis();
    }

    /** Takes the wall clock and {@link System#nanoTime} at one moment. Call it regularly. */
    synchronized void observe(Instant wall, long nanos) {
        long measured = measuredMillis(nanos);
        long offset = wall.toEpochMilli() - measured;
        long last = steps.getLast().offsetMillis;
        if (offset > last + TOLERANCE_MILLIS) {
            steps.add(new Step(measured, offset));
        } else if (offset < last - TOLERANCE_MILLIS) {
            long since = measured;
            while (!steps.isEmpty() && steps.getLast().offsetMillis >= offset) {
                since = steps.removeLast().sinceMillis;
            }
            steps.add(new Step(since, offset));
        }
        if (steps.size() > STEPS_MAX) { // The smallest jump then counts only together with the next one.
            int smallest = IntStream.range(1, steps.size() - 1)
                    .boxed()
                    .min(Comparator.comparingLong(i -> steps.get(i).offsetMillis - steps.get(i - 1).offsetMillis))
                    .orElseThrow();
            steps.remove(smallest);
        }
    }

    /** The time without the jumps forward of the last {@code age}. Whatever has that age by this time has it by the measured time too. */
    synchronized Instant reached(Instant wall, long nanos, Duration age) {
        observe(wall, nanos);
        long measured = measuredMillis(nanos);
        Step then = steps.reversed().stream()
                .filter(step -> step.sinceMillis <= measured - age.toMillis())
                .findFirst()
                .orElse(FIRST.steps.getFirst());
        return then.equals(steps.getLast()) ? wall : Instant.ofEpochMilli(measured + then.offsetMillis);
    }

    /** Writes the file after a jump, and once a minute. An unreadable one is kept beside it. One thread at a time. */
    void save(long nanos) throws IOException {
        Stored current;
        synchronized (this) {
            current = new Stored(measuredMillis(nanos), List.copyOf(steps));
        }
        if (!current.steps.equals(saved.steps) || current.measuredMillis - saved.measuredMillis >= SAVE_PERIOD_MILLIS) {
            saved = current; // Also after a failure, so that a full disk is reported once a minute.
            if (isUnreadable && Files.exists(file)) {
                Files.move(file, file.resolveSibling(file.getFileName() + ".unreadable"), ATOMIC_MOVE);
            }
            isUnreadable = false;
            DurableFile.write(file, Json.write(current));
        }
    }
}
