package io.omnisql.node.replication.snapshot;

import io.omnisql.node.replication.decided.LogPoint;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The points that PostgreSQL has applied during a backup. The backup brings the WAL up to its end, so the log can continue from the last
 * one before that. Under load, the point at its start may already be trimmed. Thread-safe.
 */
final class AppliedPoints {
    static final int KEPT_MAX = 1 << 16;

    private final LogPoint first;
    private final Deque<LogPoint> later = new ArrayDeque<>();

    AppliedPoints(LogPoint first) {
        this.first = first;
    }

    synchronized void add(LogPoint applied) {
        later.addFirst(applied);
        if (later.size() > KEPT_MAX) {
            later.removeLast();
        }
    }

    /** The latest one whose WAL a backup with this end has. */
    synchronized Optional<LogPoint> coveredBy(long backupEnd) {
        return Stream.concat(later.stream(), Stream.of(first))
                .filter(point -> point.end() <= backupEnd)
                .findFirst();
    }
}
