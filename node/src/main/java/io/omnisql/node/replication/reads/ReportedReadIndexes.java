package io.omnisql.node.replication.reads;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Read indexes that this node has received, each with a time before it was requested. Every entry decided by that time lies below the
 * index, so a node that has executed all entries below the index is up to date as of that time. This class keeps several indexes, at most
 * {@link #KEPT_MAX}, because the newest one is usually not executed yet when it arrives. Times are in nanoseconds on one clock. Not
 * thread-safe.
 */
final class ReportedReadIndexes {
    static final int KEPT_MAX = 16;

    private final List<Reported> kept = new ArrayList<>(KEPT_MAX);

    private record Reported(long readIndex, long askedNanos) {
        boolean isNoBetterThan(Reported other) {
            return other.readIndex <= readIndex && other.askedNanos - askedNanos >= 0;
        }
    }

    /** Adds a read index that was requested at {@code askedNanos} or later. */
    void add(long readIndex, long askedNanos, long appliedIndex) {
        forgetOlder(appliedIndex);
        var reported = new Reported(readIndex, askedNanos);
        if (kept.stream().anyMatch(reported::isNoBetterThan)) {
            return;
        }
        kept.removeIf(other -> other.isNoBetterThan(reported));
        if (kept.size() < KEPT_MAX) {
            kept.add(reported); // When full, skip it: executed indexes are removed soon.
        }
    }

    /** The time as of which a node with this applied index is up to date; empty when unknown. */
    OptionalLong upToDateAsOf(long appliedIndex) {
        Reported newest = forgetOlder(appliedIndex);
        return newest == null ? OptionalLong.empty() : OptionalLong.of(newest.askedNanos);
    }

    /** Removes all executed indexes except the one with the latest time, and returns that one. */
    private @Nullable Reported forgetOlder(long appliedIndex) {
        Reported newest = null;
        for (Reported reported : kept) {
            boolean isExecuted = reported.readIndex <= appliedIndex;
            if (isExecuted && (newest == null || reported.askedNanos - newest.askedNanos > 0)) {
                newest = reported;
            }
        }
        Reported best = newest;
        kept.removeIf(reported -> reported.readIndex <= appliedIndex && !reported.equals(best));
        return best;
    }
}
