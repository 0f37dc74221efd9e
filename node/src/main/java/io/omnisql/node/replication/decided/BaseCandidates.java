package io.omnisql.node.replication.decided;

import java.util.ArrayDeque;
import java.util.Deque;

/** Applied points from which a node could keep its log, while it keeps it from an earlier one for the archive. Not thread-safe. */
public final class BaseCandidates {
    /** Only the newest candidate may be closer to the one before. So their number is bounded by the size of the log. */
    private static final long SPACING_BYTES = 1 << 20;

    private final Deque<LogPoint> points = new ArrayDeque<>();

    /**
     * The latest point that keeps the needed WAL, or the first one at or after {@code slotMin} if that is later.
     *
     * @param base the point from which the log is kept now
     * @param neededPosition the WAL from here on should stay
     */
    public LogPoint next(LogPoint base, LogPoint applied, long neededPosition, long slotMin) {
        points.removeIf(point -> point.slot() <= base.slot()); // A snapshot has passed them.
        LogPoint chosen = advance(base, neededPosition, slotMin);
        LogPoint newest = points.pollLast();
        if (newest != null && newest.end() - (points.isEmpty() ? chosen : points.getLast()).end() >= SPACING_BYTES) {
            points.add(newest);
        }
        points.add(applied);
        return advance(chosen, neededPosition, slotMin);
    }

    private LogPoint advance(LogPoint from, long neededPosition, long slotMin) {
        LogPoint chosen = from;
        while (!points.isEmpty() && (points.element().end() <= neededPosition || chosen.slot() < slotMin)) {
            chosen = points.remove();
        }
        return chosen;
    }
}
