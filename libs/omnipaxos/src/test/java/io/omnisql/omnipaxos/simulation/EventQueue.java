package io.omnisql.omnipaxos.simulation;

import java.util.PriorityQueue;

/** A queue of events in virtual time. Events with the same time run in the order in which they were scheduled. */
final class EventQueue {
    /** Virtual time units per tick of an exact clock. */
    static final long TICK = 100;

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private long now;
    private long planned;
    private long steps;

    private record Event(long at, long order, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(at, other.at);
            return byTime != 0 ? byTime : Long.compare(order, other.order);
        }
    }

    void at(long time, Runnable action) {
        events.add(new Event(Math.max(time, now), planned, action));
        planned++;
    }

    void after(long delay, Runnable action) {
        at(now + delay, action);
    }

    long now() {
        return now;
    }

    /** Returns the number of started events, which is a clock with a unique time for each event. */
    long steps() {
        return steps;
    }

    /** Runs the next event. Returns false if there is none. */
    boolean step() {
        Event next = events.poll();
        if (next == null) {
            return false;
        }
        now = next.at;
        steps++;
        next.action.run();
        return true;
    }

    /** Runs all events until {@code time}. */
    void runUntil(long time) {
        for (Event next = events.peek(); next != null && next.at <= time; next = events.peek()) {
            step();
        }
        now = Math.max(now, time);
    }
}
