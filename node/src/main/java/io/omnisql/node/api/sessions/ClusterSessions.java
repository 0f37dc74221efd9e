package io.omnisql.node.api.sessions;

import static io.omnisql.node.cluster.transport.PeerCalls.Marker.ALL_SESSIONS;
import static io.omnisql.node.cluster.transport.PeerCalls.Marker.OWN_SESSIONS;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.omnisql.admin.SessionList;
import io.omnisql.admin.SessionList.Gap;
import io.omnisql.admin.SessionList.Session;
import io.omnisql.admin.SessionQuery;
import io.omnisql.node.cluster.membership.Json;
import io.omnisql.node.cluster.transport.CallDispatcher;
import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.node.cluster.transport.PeerTransport;
import io.omnisql.node.gateway.GatewayService;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.session.PgServer;
import io.omnisql.session.cluster.Replication;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Collects the sessions of all members, read replicas and gateways. It needs neither a leader nor PostgreSQL. Thread-safe.
 *
 * @param members the other members
 */
public record ClusterSessions(
        Replication replication,
        PgServer server,
        PeerTransport transport,
        GatewayService gateways,
        Supplier<List<NodeId>> members) {
    private static final Duration ANSWER_MAX = Duration.ofMillis(1_200);
    private static final Duration MEMBERS_ANSWER_MAX = Duration.ofMillis(1_600);
    private static final Executor THREADS = Thread::startVirtualThread;

    /**
     * The sessions of one node.
     *
     * @param neighbours the nodes to which it is connected. The asking node may lack a link to some of them
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Part(List<Session> sessions, List<String> neighbours) {
        Part {
            sessions = List.copyOf(sessions);
            neighbours = List.copyOf(neighbours);
        }
    }

    /** Lets this node's clients and gateways reach the sessions of all nodes. */
    public void serveClients() {
        server.countSessionsWith(this::collect);
        server.findSessionsWith(this::ask);
        gateways.findSessionsWith(this::ask);
    }

    /** Asks the nodes now. Completes within three seconds, and never fails: the result names the nodes that have not answered. */
    public CompletionStage<SessionList> collect() {
        return ask(SessionQuery.ALL);
    }

    /** Like {@link #collect}, for the sessions that the query concerns. */
    public CompletionStage<SessionList> ask(SessionQuery query) {
        return CompletableFuture.supplyAsync(
                () -> replication.isReadReplica() ? askMember(query).orElseGet(() -> askAll(query)) : askAll(query),
                THREADS);
    }

    /** Registers the handlers that answer the requests of peers for sessions. */
    public void answerPeers(CallDispatcher dispatcher) {
        dispatcher.register(OWN_SESSIONS, (_, payload) -> own(queryIn(payload)).thenApplyAsync(Json::write, THREADS));
        dispatcher.register(
                ALL_SESSIONS,
                (_, payload) -> CompletableFuture.supplyAsync(() -> Json.write(askAll(queryIn(payload))), THREADS));
    }

    private static SessionQuery queryIn(byte[] payload) {
        return payload.length == 1
                ? SessionQuery.ALL
                : decode(Arrays.copyOfRange(payload, 1, payload.length), SessionQuery.class)
                        .orElseThrow();
    }

    /** A read replica has no links to gateways or to other read replicas. */
    private Optional<SessionList> askMember(SessionQuery query) {
        return transport.connectedPeers().stream()
                .findFirst()
                .flatMap(member -> within(MEMBERS_ANSWER_MAX, call(member, ALL_SESSIONS, query, MEMBERS_ANSWER_MAX))
                        .join())
                .flatMap(answer -> decode(answer, SessionList.class));
    }

    private SessionList askAll(SessionQuery query) {
        Map<String, CompletableFuture<Optional<byte[]>>> answers = new TreeMap<>();
        answers.put(name(replication.self()), within(ANSWER_MAX, own(query).thenApplyAsync(Json::write, THREADS)));
        transport
                .connectedPeers()
                .forEach(peer ->
                        answers.put(name(peer), within(ANSWER_MAX, call(peer, OWN_SESSIONS, query, ANSWER_MAX))));
        gateways.sessions(query, ANSWER_MAX)
                .forEach((gateway, answer) -> answers.put(gateway, within(ANSWER_MAX, answer)));

        List<Session> sessions = new ArrayList<>();
        List<Gap> gaps = new ArrayList<>();
        Set<String> unasked = new TreeSet<>();
        members.get().forEach(member -> unasked.add(name(member)));
        answers.forEach((node, answer) -> {
            Optional<Part> part = answer.join().flatMap(bytes -> decode(bytes, Part.class));
            part.ifPresent(found -> {
                sessions.addAll(found.sessions);
                unasked.addAll(found.neighbours);
            });
            if (part.isEmpty()) {
                gaps.add(new Gap(node, "it does not answer"));
            }
        });
        unasked.removeAll(answers.keySet());
        unasked.forEach(node -> gaps.add(new Gap(node, "node " + name(replication.self()) + " has no link to it")));
        sessions.removeIf(
                session -> !query.matches(session.id(), session.loginPid())); // A gateway of release 0.2.0 lists all.
        sessions.sort(Comparator.comparing(Session::node)
                .thenComparing(session -> Objects.requireNonNullElse(session.connectedMillis(), 0L)));
        return new SessionList(sessions, gaps);
    }

    private CompletionStage<Part> own(SessionQuery query) {
        List<String> neighbours = Stream.concat(
                        transport.connectedPeers().stream().map(ClusterSessions::name), gateways.names().stream())
                .toList();
        return server.listSessions(name(replication.self()), query)
                .thenApply(sessions -> new Part(sessions, neighbours));
    }

    private CompletionStage<byte[]> call(NodeId peer, PeerCalls.Marker marker, SessionQuery query, Duration timeout) {
        byte[] json = query.equals(SessionQuery.ALL) ? new byte[0] : Json.write(query);
        return transport.call(peer, PeerCalls.Kind.PROGRESS, marker.prefix(json), timeout);
    }

    private static CompletableFuture<Optional<byte[]>> within(Duration timeout, CompletionStage<byte[]> call) {
        return call.handle((answer, _) -> Optional.ofNullable(answer))
                .toCompletableFuture()
                .completeOnTimeout(Optional.empty(), timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static <T> Optional<T> decode(byte[] answer, Class<T> type) {
        try {
            return Optional.of(Json.read(answer, type));
        } catch (IOException otherAnswer) {
            return Optional.empty();
        }
    }

    private static String name(NodeId node) {
        return Long.toString(node.value());
    }
}
