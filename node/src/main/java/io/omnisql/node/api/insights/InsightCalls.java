package io.omnisql.node.api.insights;

import io.omnisql.node.api.admin.NodeFacts;
import io.omnisql.node.cluster.membership.Json;
import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.omnipaxos.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Puts a {@link Question} to all nodes, and answers it for this one. Thread-safe. */
final class InsightCalls {
    private static final Duration ANSWER_MAX = Duration.ofSeconds(8);
    private static final Duration DATABASES_MAX = Duration.ofSeconds(5);
    private static final Duration QUEUE_MAX = Duration.ofSeconds(2);

    /** Each answer takes up to two of the node's own sessions of PostgreSQL. */
    private final Semaphore places = new Semaphore(3, true);

    /** Answers a peer on a thread of its own. */
    CompletableFuture<byte[]> answer(NodeFacts node, byte[] question) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return encode(find(node, decode(question, Question.class)));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e.getMessage(), e);
                    }
                },
                Thread::startVirtualThread);
    }

    /** Asks this node, the members, and the learners and read replicas that are connected. Blocks for eight seconds at most. */
    Survey ask(NodeFacts node, Question question) {
        return ask(node, question, _ -> true);
    }

    /** Like {@link #ask(NodeFacts, Question)}, for some of the peers. */
    Survey ask(NodeFacts node, Question question, Predicate<Long> isWanted) {
        byte[] payload = encode(question);
        Map<Long, CompletableFuture<byte[]>> calls = new TreeMap<>();
        Stream.concat(node.peers().get().stream(), node.transport().connectedPeers().stream())
                .distinct()
                .filter(peer -> isWanted.test(peer.value()))
                .forEach(peer -> calls.put(
                        peer.value(),
                        node.transport()
                                .call(peer, PeerCalls.Kind.PROGRESS, payload, ANSWER_MAX)
                                .toCompletableFuture()));
        calls.put(Objects.requireNonNull(node.loop().status()).node().value(), answer(node, payload));
        calls.replaceAll((_, call) -> call.orTimeout(ANSWER_MAX.toMillis(), TimeUnit.MILLISECONDS));

        SortedMap<Long, Findings> answers = new TreeMap<>();
        SortedMap<Long, String> silent = new TreeMap<>();
        calls.forEach((id, call) -> {
            try {
                answers.put(id, decode(call.join(), Findings.class));
            } catch (CompletionException | IOException e) {
                silent.put(id, "No statistics, so the sums are incomplete: " + cause(e));
            }
        });
        // A read replica has no link to the other read replicas.
        answers.values().stream()
                .flatMap(findings -> findings.links().stream())
                .filter(id -> !calls.containsKey(id))
                .forEach(id ->
                        silent.put(id, "No statistics, because this node has no connection to it. Ask the leader."));
        return new Survey(answers, silent);
    }

    private static String cause(Throwable failure) {
        Throwable cause = failure instanceof CompletionException
                ? Objects.requireNonNullElse(failure.getCause(), failure)
                : failure;
        return cause instanceof TimeoutException
                ? "no answer within " + ANSWER_MAX.toSeconds() + " s"
                : String.valueOf(cause.getMessage());
    }

    private Findings find(NodeFacts node, Question question) throws IOException {
        long deadline = System.nanoTime() + DATABASES_MAX.toNanos();
        boolean isPrimary = node.replicator().primary() != null;
        if (!isPrimary && node.replicator().standby() == null) {
            throw new IOException("its PostgreSQL does not serve now");
        }
        takePlace();
        try {
            List<Long> links = node.transport().connectedPeers().stream()
                    .map(NodeId::value)
                    .toList();
            var statements = new StatementCounters(node);
            if (!question.textsOf().isEmpty()) {
                return new Findings(isPrimary, links, Findings.Statements.NONE, List.of(), statements.texts(question));
            }
            var databases = new DatabaseStatistics(
                    node.replicator().queries(), node.replicator().postgresData(), isPrimary);
            return new Findings(
                    isPrimary, links, statements.counters(question), databases.read(question, deadline), List.of());
        } finally {
            places.release();
        }
    }

    private void takePlace() throws IOException {
        try {
            if (!places.tryAcquire(QUEUE_MAX.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IOException("it is busy with other reports");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("it was interrupted", e);
        }
    }

    static boolean isMarked(byte[] payload) {
        return payload.length > 1 && payload[0] == PeerCalls.Marker.INSIGHTS.code() && payload[1] == '{';
    }

    private static byte[] encode(Object message) {
        return PeerCalls.Marker.INSIGHTS.prefix(Json.write(message));
    }

    private static <T> T decode(byte[] payload, Class<T> type) throws IOException {
        if (!isMarked(payload)) {
            throw new IOException("it is starting, or runs a release without Insights");
        }
        return Json.read(Arrays.copyOfRange(payload, 1, payload.length), type);
    }
}
