package io.omnisql.session.leader;

import io.omnisql.admin.SessionList;
import io.omnisql.admin.SessionQuery;
import io.omnisql.base.concurrent.Blocking;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Finds the transactions that a handover should wait for. Short ones just end. Of the others, only the client's node knows whether they can
 * continue at the next primary. The methods block.
 *
 * @param cluster asks all nodes for their sessions
 */
record OpenWork(PrimarySessions.Tenure tenure, Function<SessionQuery, CompletionStage<SessionList>> cluster) {
    /** A transaction gets this long to end, also if it could continue. A replay can fail. */
    private static final Duration SHORT = Duration.ofMillis(500);

    private static final Duration LASTING = Duration.ofSeconds(2);
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration LISTING_MAX = Duration.ofSeconds(5);

    /** The transactions that are open now, cannot continue, and do not end while this waits for a moment. A stream of others does not count. */
    List<SessionList.Session> lasting() throws IOException {
        return stillOpenAfter(LASTING);
    }

    private List<SessionList.Session> stillOpenAfter(Duration patience) throws IOException {
        List<Standing.OpenTransaction> open = open();
        for (Standing.OpenTransaction each : open) {
            awaitEnd(each.ended(), SHORT.minus(each.age()));
        }
        Map<Integer, Standing.OpenTransaction> byProcessId = open.stream()
                .filter(each -> !each.ended().isDone())
                .collect(Collectors.toMap(Standing.OpenTransaction::processId, each -> each, (one, _) -> one));
        if (byProcessId.isEmpty()) {
            return List.of();
        }
        List<SessionList.Session> fragile = Blocking.await(
                        cluster.apply(SessionQuery.DELAYING), LISTING_MAX, "The sessions are unknown")
                .sessions()
                .stream()
                .filter(session ->
                        Boolean.TRUE.equals(session.delaysHandover()) && byProcessId.containsKey(session.primaryPid()))
                .toList();
        Function<SessionList.Session, CompletableFuture<Void>> end = session ->
                Objects.requireNonNull(byProcessId.get(session.primaryPid())).ended();
        awaitEnd(CompletableFuture.allOf(fragile.stream().map(end).toArray(CompletableFuture[]::new)), patience);
        return fragile.stream().filter(session -> !end.apply(session).isDone()).toList();
    }

    /** Admits no transaction until {@code end}. Returns the lasting ones after the limit, or earlier if there are none. */
    List<SessionList.Session> settle(CompletionStage<Void> end, Duration limit) throws IOException {
        long deadline = System.nanoTime() + limit.toNanos();
        CompletableFuture<Void> quiet = tenure.handover().pause(end).toCompletableFuture();
        List<SessionList.Session> left = stillOpenAfter(Duration.ZERO);
        while (!left.isEmpty() && System.nanoTime() - deadline < 0) {
            awaitEnd(quiet, POLL);
            left = stillOpenAfter(Duration.ZERO);
        }
        return left;
    }

    private List<Standing.OpenTransaction> open() {
        return tenure.links().stream()
                .flatMap(link -> link.standing().openTransaction().stream())
                .toList();
    }

    private static void awaitEnd(CompletableFuture<Void> ended, Duration limit) {
        if (limit.isPositive()) {
            ended.copy()
                    .completeOnTimeout(null, limit.toNanos(), TimeUnit.NANOSECONDS)
                    .join();
        }
    }
}
