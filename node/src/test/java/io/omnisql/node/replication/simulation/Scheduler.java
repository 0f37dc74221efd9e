package io.omnisql.node.replication.simulation;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Runs events in virtual milliseconds, in one thread. An event may wait: the other events then run inside its call, so it may resume later
 * than it asked for, like a thread on a busy machine.
 */
public final class Scheduler {
    private static final int TRACE_LINES_MAX = Integer.getInteger("trace", 60);

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final Deque<Line> trace = new ArrayDeque<>();
    private long now;
    private long planned;

    private record Event(long at, long order, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return at != other.at ? Long.compare(at, other.at) : Long.compare(order, other.order);
        }
    }

    private record Line(long at, Object subject, Object event) {}

    /** The virtual time in milliseconds. */
    public long now() {
        return now;
    }

    /** The virtual time in nanoseconds. */
    public long nanos() {
        return TimeUnit.MILLISECONDS.toNanos(now);
    }

    /** The number of events so far. */
    public long planned() {
        return planned;
    }

    /** Plans an event. */
    public void after(long millis, Runnable action) {
        events.add(new Event(now + millis, planned++, action));
    }

    /** Runs the events of this period. */
    public void pass(long millis) {
        long until = now + millis;
        while (!events.isEmpty() && events.element().at <= until) {
            Event next = events.remove();
            now = next.at;
            next.action.run();
        }
        now = Math.max(now, until);
    }

    /** Runs events until the condition holds. Returns false if it does not within this time. */
    public boolean await(long millisMax, BooleanSupplier condition) {
        long deadline = now + millisMax;
        while (!condition.getAsBoolean()) {
            if (now >= deadline) {
                return false;
            }
            pass(10);
        }
        return true;
    }

    /** Notes an event for the report of a failure; {@code -Dtrace=N} keeps the last N. */
    public void trace(Object subject, Object event) {
        if (trace.size() == TRACE_LINES_MAX) {
            trace.remove();
        }
        trace.add(new Line(now, subject, event));
    }

    /** The noted events, one in each line. */
    public String lastEvents() {
        return trace.stream()
                .map(line -> "%7d %s: %s".formatted(line.at, line.subject, line.event))
                .collect(Collectors.joining("\n"));
    }
}
