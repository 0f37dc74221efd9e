package io.omnisql.node.cluster.time;

import io.omnisql.base.concurrent.Periodic;
import io.omnisql.base.health.Warning;
import io.omnisql.base.time.ClusterTime;
import io.omnisql.node.cluster.membership.Progress;
import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.omnipaxos.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Asks the members for their time, and lets each answer run on with this machine's monotonic clock. Thread-safe; no method blocks. */
public final class MemberClocks {
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Duration RENEWAL = Duration.ofSeconds(5);
    private static final Duration AGE_MAX = Duration.ofMinutes(1);

    /** Bounds the error of a reading. */
    private static final Duration ANSWER_MAX = Duration.ofSeconds(2);

    /** That of an idempotency key. */
    private static final Duration USUAL_AGE = Duration.ofDays(1);

    private final NodeId self;
    private final Supplier<List<NodeId>> members;
    private final PeerCalls peers;
    private final Map<NodeId, Reading> readings = new ConcurrentHashMap<>();
    private final SoleClock sole;

    private record Reading(Instant time, long nanos) {
        boolean isYoungerThan(Duration age) {
            return System.nanoTime() - nanos < age.toNanos();
        }

        Optional<Instant> now() {
            return isYoungerThan(AGE_MAX) ? Optional.of(time.plusNanos(System.nanoTime() - nanos)) : Optional.empty();
        }
    }

    /** Knows only the own clock before {@link #start}. Reads a file in the data folder. */
    public MemberClocks(NodeId self, Supplier<List<NodeId>> members, PeerCalls peers, Path dataFolder) {
        this.self = self;
        this.members = members;
        this.peers = peers;
        this.sole = new SoleClock(dataFolder.resolve("clock.json"), System.nanoTime());
    }

    /** Asks until {@code periodic} is closed. */
    public void start(Periodic periodic) {
        periodic.start("member-clocks", RETRY, this::renew);
    }

    void renew() throws IOException {
        List<NodeId> current = members.get();
        readings.keySet().retainAll(current);
        for (NodeId member : current) {
            Reading last = readings.get(member);
            if (!member.equals(self) && (last == null || !last.isYoungerThan(RENEWAL))) {
                var _ = peers.call(member, PeerCalls.Kind.PROGRESS, new byte[0], ANSWER_MAX)
                        .thenAccept(answer ->
                                readings.put(member, new Reading(Progress.timeIn(answer), System.nanoTime())));
            }
        }
        ClusterTime time = read(current).time();
        if (time.isConfirmed()) {
            sole.observe(time.now(), System.nanoTime());
        }
        if (current.size() == 1) {
            sole.save(System.nanoTime());
        }
    }

    /** The cluster's time now, for what expires at an age of at most a day. */
    public ClusterTime time() {
        return time(USUAL_AGE);
    }

    /** The cluster's time now, for what expires at this age. That matters with one member, also at its read replicas. */
    public ClusterTime time(Duration age) {
        List<NodeId> current = members.get();
        ClusterTime time = read(current).time();
        return current.size() == 1 && time.isConfirmed()
                ? new ClusterTime(time.now(), sole.reached(time.now(), System.nanoTime(), age))
                : time;
    }

    /** One warning while this node's clock differs from the others. */
    public List<Warning> warnings() {
        return read(members.get()).warnings();
    }

    private ClockReadings read(List<NodeId> current) {
        Instant own = Instant.now();
        List<Instant> known = current.stream()
                .map(member -> member.equals(self)
                        ? Optional.of(own)
                        : Optional.ofNullable(readings.get(member)).flatMap(Reading::now))
                .flatMap(Optional::stream)
                .toList();
        return new ClockReadings(own, known, current.size());
    }
}
