package io.omnisql.node.api.console;

import io.omnisql.node.cluster.membership.ReaderId;
import io.omnisql.node.replication.Activity;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The latest changes of the cluster as this node has seen them. It compares observations, so it can miss a short state. Thread-safe. */
final class EventLog {
    static final int EVENTS_MAX = 100;

    private final long self;
    private final Deque<Event> events = new ArrayDeque<>();
    private @Nullable Observation last;

    /** A change, as JSON for the page. */
    record Event(long time, String kind, boolean warning, String text) {}

    /** The state whose changes are events. {@code links} are the nodes to which this one is connected. */
    record Observation(
            @Nullable Long leader,
            List<Long> members,
            List<Long> links,
            Activity postgres,
            @Nullable String problem,
            boolean isDraining) {}

    EventLog(long self) {
        this.self = self;
    }

    /** The events, newest first. */
    synchronized List<Event> events() {
        return List.copyOf(events);
    }

    synchronized void observe(Observation now, long time) {
        Observation before = last;
        last = now;
        if (before == null) {
            add(new Event(time, "start", false, name(self) + " started"));
            before = new Observation(null, now.members, List.of(), Activity.STARTING, null, false);
        }
        compareLinks(before, now, time);
        compareCluster(before, now, time);
        compareNode(before, now, time);
    }

    private void compareLinks(Observation before, Observation now, long time) {
        missing(before.links, now.links)
                .forEach(peer -> add(new Event(time, "link", true, name(peer) + " is no longer connected")));
        missing(now.links, before.links)
                .forEach(peer -> add(new Event(time, "link", false, name(peer) + " connected")));
    }

    private void compareCluster(Observation before, Observation now, long time) {
        missing(before.members, now.members)
                .forEach(id -> add(new Event(time, "members", false, name(id) + " is no longer a member")));
        missing(now.members, before.members)
                .forEach(id -> add(new Event(time, "members", false, name(id) + " became a member")));
        Long leader = now.leader;
        if (!Objects.equals(before.leader, leader)) {
            String text = leader == null ? "No leader is known" : name(leader) + " became the leader";
            add(new Event(time, "leader", leader == null, text));
        }
    }

    private void compareNode(Observation before, Observation now, long time) {
        if (before.postgres != now.postgres) {
            String text = name(self) + ": PostgreSQL is now " + NodeReport.text(now.postgres);
            add(new Event(time, "postgres", now.postgres == Activity.REJOINING, text));
        }
        if (!Objects.equals(before.problem, now.problem)) {
            String text = now.problem == null ? " works again" : " has a problem: " + now.problem;
            add(new Event(time, "problem", now.problem != null, name(self) + text));
        }
        if (before.isDraining != now.isDraining) {
            String text = now.isDraining ? " is draining" : " accepts clients again";
            add(new Event(time, "drain", now.isDraining, name(self) + text));
        }
    }

    private void add(Event event) {
        events.addFirst(event);
        if (events.size() > EVENTS_MAX) {
            events.removeLast();
        }
    }

    private static List<Long> missing(List<Long> ids, List<Long> from) {
        return ids.stream().filter(Predicate.not(from::contains)).toList();
    }

    private static String name(long id) {
        return (ReaderId.is(id) ? "Read replica " : "Node ") + id;
    }
}
