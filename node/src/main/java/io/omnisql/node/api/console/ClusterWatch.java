package io.omnisql.node.api.console;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonRawValue;
import io.omnisql.admin.ClusterMembership;
import io.omnisql.node.cluster.membership.Json;
import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.omnipaxos.NodeId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The state of the cluster. Each node keeps its own history, and asks its peers for theirs only while a page is open. Thread-safe. */
final class ClusterWatch {
    /** How often {@link #measure} must be called. */
    static final Duration PERIOD = Duration.ofMillis(200);

    static final Duration IDLE_PERIOD = Duration.ofSeconds(1);

    private static final Duration AGE_MAX = Duration.ofMillis(1_950);
    private static final Duration ANSWER_MAX = Duration.ofMillis(800);
    private static final byte[] REPORT_REQUEST = {PeerCalls.Marker.CONSOLE_REPORT.code()};

    private final OwnNode own;
    private final LoadHistory history;
    private final EventLog events;
    private final Cached state = new Cached(AGE_MAX);
    /** The page keeps showing the history of a node that has failed. Guarded by {@code state}. */
    private final Map<Long, String> lastReports = new HashMap<>();

    /** The cluster as JSON for the page. */
    record State(
            long time,
            long self,
            String clusterId,
            UUID clusterUid,
            @Nullable Long leader,
            ClusterMembership configuration,
            List<Node> nodes,
            List<EventLog.Event> events) {}

    /** A member, a learner or a read replica, and its latest report. A node that starts has none. */
    record Node(
            long id,
            boolean member,
            boolean reachable,
            @JsonRawValue @Nullable String report) {}

    /** Any JSON object. A peer's report is checked with this and passed on as it is, which is cheaper than decoding it. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    private record AnyObject() {}

    ClusterWatch(OwnNode own, LoadHistory history) {
        this.own = own;
        this.history = history;
        this.events = new EventLog(own.id());
    }

    /** Records this node's events and load. */
    void measure() {
        long now = System.currentTimeMillis();
        events.observe(own.observe(), now);
        history.measure(now);
    }

    /** This node's {@link NodeReport} as JSON. */
    byte[] report() {
        return Json.write(own.report(history.json()));
    }

    /** The {@link State} as JSON, about two seconds old at most. Blocks for less than a second. */
    byte[] state() {
        return state.get(() -> Json.write(collect()));
    }

    private State collect() {
        Map<Long, CompletableFuture<Optional<byte[]>>> calls = new HashMap<>();
        own.links().forEach(peer -> calls.put(peer, ask(peer)));
        SortedSet<Long> reachable = new TreeSet<>(List.of(own.id()));
        calls.forEach((peer, call) -> call.join().ifPresent(answer -> {
            reachable.add(peer);
            lastReports.compute(peer, (id, former) -> decode(answer));
        }));
        lastReports.put(own.id(), new String(report(), StandardCharsets.UTF_8));

        ClusterMembership configuration = own.configuration().get();
        SortedSet<Long> ids = new TreeSet<>(own.members());
        // A read replica has no link to the other read replicas, so it lists only the members.
        ids.addAll(calls.keySet());
        ids.add(own.id());
        lastReports.keySet().retainAll(ids);
        return new State(
                System.currentTimeMillis(),
                own.id(),
                own.facts().clusterId(),
                own.identity().clusterUid(),
                own.leader(),
                configuration,
                ids.stream()
                        .map(id -> new Node(
                                id, configuration.member(id).isPresent(), reachable.contains(id), lastReports.get(id)))
                        .toList(),
                events.events());
    }

    /** Completes in time, and empty if the peer has not answered. */
    private CompletableFuture<Optional<byte[]>> ask(long peer) {
        return own.transport()
                .call(new NodeId(peer), PeerCalls.Kind.PROGRESS, REPORT_REQUEST, ANSWER_MAX)
                .handle((answer, failure) -> Optional.ofNullable(answer))
                .toCompletableFuture()
                .completeOnTimeout(Optional.empty(), ANSWER_MAX.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Null for the answer of a node that starts. */
    private static @Nullable String decode(byte[] answer) {
        try {
            var _ = Json.read(answer, AnyObject.class);
            return new String(answer, StandardCharsets.UTF_8);
        } catch (IOException progress) {
            return null;
        }
    }
}
