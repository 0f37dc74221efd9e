package io.omnisql.node.write;

import io.omnisql.node.apply.AppliedRequests;
import io.omnisql.node.apply.DatabaseBootstrap;
import io.omnisql.node.gateway.AppliedResult;
import io.omnisql.node.gateway.ClientSessions;
import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.gateway.StatementResult;
import io.omnisql.node.gateway.TransactionalWriter;
import io.omnisql.node.gateway.WriteCommand;
import io.omnisql.node.gateway.WriteOutcome;
import io.omnisql.node.pgclient.PostgresError;
import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.postgres.PostgresInstance;
import io.omnisql.node.settings.Limits;
import io.omnisql.node.sql.RequestId;
import io.omnisql.node.transaction.CommitRequest;
import io.omnisql.node.transaction.OpenTransaction;
import io.omnisql.node.transaction.TransactionCoordinator;
import io.omnisql.node.transaction.TransactionOutcome;
import io.omnisql.node.transaction.TransactionRefused;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Executes clients' statements outside transaction blocks as transactions of this node's PostgreSQL, each in a session of the client's
 * role. A bounded number runs at once; the others wait. Thread-safe.
 */
public final class PostgresWriter implements TransactionalWriter, AutoCloseable {
    private static final Logger LOG = Logger.getLogger(PostgresWriter.class);
    private static final int SESSIONS_MAX = 32;
    private static final int WAITING_MAX = 4_096;
    private static final Duration OPEN_MAX = Duration.ofSeconds(10);
    private static final long LATE_CHECK_MILLIS = 200;
    /** How long PostgreSQL may take to end a statement that is cancelled. */
    private static final Duration CANCEL_MAX = Duration.ofSeconds(5);

    private static final Map<String, String> OPTIONS =
            Map.of("default_transaction_read_only", "on", "application_name", "omnisql writer");
    private static final SqlError SUPERUSER_REFUSED =
            SqlError.of("42501", "no other node may write here with a superuser's rights");
    private static final SqlError STOPPING = SqlError.of("57P01", "this node is stopping");

    private final PostgresInstance postgres;
    private final TransactionCoordinator coordinator;
    private final LongSupplier catalogVersion;
    private final AppliedRequests applied;
    private final Limits limits;
    private final ExecutorService threads = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("writer-", 0).factory());
    private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("writer-clock").daemon().factory());
    private final Semaphore places = new Semaphore(SESSIONS_MAX, true);
    private final Semaphore waiting = new Semaphore(WAITING_MAX);
    private final Map<RequestId, Cancellation> running = new ConcurrentHashMap<>();
    /** The outcomes of the commands that run, by their request ids or those that come from their idempotency keys. */
    private final Map<RequestId, CompletableFuture<WriteOutcome>> outcomes = new ConcurrentHashMap<>();

    private final ArrayDeque<Idle> idle = new ArrayDeque<>();
    private boolean isClosed;
    private volatile ClientSessions clients = ClientSessions.NONE;

    /**
     * A session of a role. After a DDL statement the name may mean another role, so the session is not used again.
     *
     * @param catalogVersion when the session was opened
     */
    private record Idle(String user, long catalogVersion, WriteSession session) {}

    /**
     * Creates a writer for the replicated database.
     *
     * @param catalogVersion changes with each DDL statement that is applied
     */
    public PostgresWriter(
            PostgresInstance postgres, TransactionCoordinator coordinator, LongSupplier catalogVersion, Limits limits) {
        this.catalogVersion = catalogVersion;
        this.postgres = postgres;
        this.coordinator = coordinator;
        this.applied = new AppliedRequests(postgres);
        this.limits = limits;
        var _ = clock.scheduleWithFixedDelay(
                this::cancelLate, LATE_CHECK_MILLIS, LATE_CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** From now on, writes of other nodes' clients run in the sessions that these clients have here, if they name one. */
    public void prefer(ClientSessions sessions) {
        clients = sessions;
    }

    @Override
    public boolean isNeeded() {
        return coordinator.epoch().isTransactional();
    }

    /** A command that is repeated during its first attempt gets the outcome of that attempt. */
    @Override
    public CompletionStage<WriteOutcome> write(Attempt attempt) {
        RequestId id = AppliedRequests.id(attempt.command());
        var outcome = new CompletableFuture<WriteOutcome>();
        CompletableFuture<WriteOutcome> earlier = outcomes.putIfAbsent(id, outcome);
        if (earlier != null) {
            return earlier;
        }
        // The client's own session neither looks for earlier attempts nor records idempotency keys.
        boolean isRepeatable = attempt.mayHaveRun() || attempt.command().idempotencyKey() != null;
        ClientSessions.Key session = isRepeatable ? null : attempt.command().sessionAtLeader();
        CompletionStage<WriteOutcome> started =
                session == null || session.equals(ClientSessions.Key.NONE) ? start(attempt) : startIn(session, attempt);
        return started.whenComplete((known, failure) -> {
            outcomes.remove(id);
            boolean _ = failure == null ? outcome.complete(known) : outcome.completeExceptionally(failure);
        });
    }

    private CompletionStage<WriteOutcome> startIn(ClientSessions.Key session, Attempt attempt) {
        WriteCommand command = attempt.command();
        var cancellation = new Cancellation(command.deadlineNanos(), () -> clients.cancel(session));
        running.put(command.requestId(), cancellation);
        return clients.write(command)
                .whenComplete((outcome, failure) -> running.remove(command.requestId(), cancellation))
                .thenCompose(outcome ->
                        outcome.map(CompletableFuture::completedStage).orElseGet(() -> start(attempt)));
    }

    private CompletionStage<WriteOutcome> start(Attempt attempt) {
        WriteCommand command = attempt.command();
        if (!waiting.tryAcquire()) {
            return CompletableFuture.completedFuture(new WriteOutcome.NotDone(
                    SqlError.of("53400", "more than " + WAITING_MAX + " writes of this node are waiting")));
        }
        var cancellation = new Cancellation(command.deadlineNanos(), () -> {});
        running.put(command.requestId(), cancellation);
        return CompletableFuture.supplyAsync(() -> runWithSession(attempt, cancellation), threads)
                .whenComplete((outcome, failure) -> {
                    running.remove(command.requestId(), cancellation);
                    waiting.release();
                });
    }

    /** Cancels one command, at any time from its arrival to its end. */
    private static final class Cancellation {
        private final long deadlineNanos;
        private final Runnable inClientSession;
        private boolean isWanted;
        private @Nullable WriteSession session;
        private int transaction;

        /** @param inClientSession cancels the command if it runs in its client's own session */
        Cancellation(long deadlineNanos, Runnable inClientSession) {
            this.deadlineNanos = deadlineNanos;
            this.inClientSession = inClientSession;
        }

        synchronized boolean isDue() {
            return !isWanted && System.nanoTime() - deadlineNanos >= 0;
        }

        synchronized void begun(WriteSession own) throws IOException {
            session = own;
            transaction = own.transaction();
            if (isWanted) {
                own.cancel(transaction);
            }
        }

        synchronized void run() {
            isWanted = true;
            inClientSession.run();
            if (session != null) {
                try {
                    session.cancel(transaction);
                } catch (IOException e) {
                    LOG.warnf("The request to cancel a write failed, the write continues: cause=%s", e.getMessage());
                }
            }
        }
    }

    @Override
    public void cancel(RequestId command) {
        Cancellation known = running.get(command);
        if (known != null) {
            threads.execute(known::run);
        }
    }

    /** Cancels the commands whose deadline has passed: their clients do not wait any more. */
    private void cancelLate() {
        running.values().stream().filter(Cancellation::isDue).forEach(late -> threads.execute(late::run));
    }

    private WriteOutcome runWithSession(Attempt attempt, Cancellation cancellation) {
        long left = attempt.command().deadlineNanos() - System.nanoTime();
        try {
            if (!places.tryAcquire(left, TimeUnit.NANOSECONDS)) {
                return new WriteOutcome.NotDone(
                        SqlError.of("57014", "the write could not begin in time, because too many others run"));
            }
            try {
                return executed(attempt, cancellation);
            } finally {
                places.release();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new WriteOutcome.NotDone(STOPPING);
        }
    }

    private WriteOutcome executed(Attempt attempt, Cancellation cancellation) throws InterruptedException {
        Idle used = null;
        try {
            used = session(attempt.command().client().sessionUser());
            if (attempt.isForPeer() && used.session.session().isSuperuser()) {
                close(used);
                return new WriteOutcome.NotDone(SUPERUSER_REFUSED);
            }
            WriteOutcome outcome = execute(used.session, attempt, cancellation);
            putIdle(used);
            return outcome;
        } catch (PostgresError e) {
            close(used);
            return new WriteOutcome.NotDone(SqlError.of(e.sqlState(), e.serverMessage()));
        } catch (IOException e) {
            close(used);
            return new WriteOutcome.NotDone(
                    SqlError.of("57P03", "this node's PostgreSQL does not answer: " + e.getMessage()));
        }
    }

    private WriteOutcome execute(WriteSession session, Attempt attempt, Cancellation cancellation)
            throws IOException, InterruptedException {
        WriteCommand command = attempt.command();
        OpenTransaction open;
        long left = command.deadlineNanos() - System.nanoTime();
        session.session().deadline(Duration.ofNanos(Math.max(1, left)).plus(CANCEL_MAX));
        try {
            session.begin(command.client());
            cancellation.begun(session);
            open = coordinator
                    .admit(session, command.needsTransaction() || attempt.mayHaveRun(), command.deadlineNanos())
                    .toCompletableFuture()
                    .get();
        } catch (ExecutionException refused) {
            session.rollBack();
            return new WriteOutcome.NotDone(
                    refused.getCause() instanceof TransactionRefused cause ? cause.error() : STOPPING);
        }
        try {
            // Only now everything is applied that another leader may have decided.
            AppliedRequests.Earlier earlier = applied.earlier(attempt);
            if (earlier.outcome() != null) {
                session.rollBack();
                coordinator.ended(open);
                return earlier.outcome();
            }
            List<StatementResult> results =
                    session.execute(command.statements(), coordinator.captureToken(), limits.resultBytesMax());
            if (results.getLast().isError()) {
                session.rollBack();
                coordinator.ended(open);
                SqlError ended = session.takeAbortReason();
                return ended == null
                        ? new WriteOutcome.Applied(new AppliedResult(-1, 0, results))
                        : new WriteOutcome.NotDone(ended);
            }
            return committed(session, open, earlier.command(), results);
        } catch (IOException | RuntimeException e) {
            coordinator.sessionLost(open);
            throw e;
        }
    }

    private WriteOutcome committed(
            WriteSession session, OpenTransaction open, WriteCommand command, List<StatementResult> results)
            throws IOException, InterruptedException {
        var request = new CommitRequest(
                AppliedRequests.id(command),
                command.idempotencyKey() != null,
                command.client().sessionUser(),
                results,
                Duration.ofNanos(Math.max(1, command.deadlineNanos() - System.nanoTime())));
        TransactionOutcome outcome;
        try {
            outcome = coordinator.commit(open, request).toCompletableFuture().get();
        } catch (ExecutionException e) {
            throw new IOException("the transaction failed: " + e.getMessage(), e);
        }
        return switch (outcome) {
            case TransactionOutcome.Committed(long appliedIndex) ->
                new WriteOutcome.Applied(new AppliedResult(appliedIndex - 1, appliedIndex, results));
            case TransactionOutcome.Unchanged() -> {
                session.commitUnchanged();
                yield new WriteOutcome.Applied(new AppliedResult(-1, 0, results));
            }
            case TransactionOutcome.Aborted(SqlError error) -> {
                session.rollBack();
                yield session.refusal(error);
            }
            case TransactionOutcome.Unknown(SqlError error) -> {
                session.leave(); // The log decides, then the coordinator ends the transaction.
                yield new WriteOutcome.Unknown(error);
            }
        };
    }

    // ---- sessions

    private Idle session(String user) throws IOException {
        long version = catalogVersion.getAsLong();
        synchronized (idle) {
            for (var each = idle.descendingIterator(); each.hasNext(); ) {
                Idle known = each.next();
                boolean isOutdated = known.catalogVersion != version;
                if (isOutdated || known.user.equals(user)) {
                    each.remove();
                }
                if (isOutdated) {
                    close(known);
                } else if (known.user.equals(user) && known.session.session().isOpen()) {
                    return known;
                }
            }
        }
        PostgresSession fresh =
                PostgresSession.open(postgres.socketAddress(), user, DatabaseBootstrap.DATABASE, OPTIONS, OPEN_MAX);
        return new Idle(user, version, new WriteSession(fresh, coordinator::loggable));
    }

    private void putIdle(Idle used) throws IOException {
        if (!used.session.isReusable()) {
            used.session.discard();
            return;
        }
        used.session.clean();
        synchronized (idle) {
            if (!isClosed) {
                idle.add(used);
            }
            if (isClosed || idle.size() > SESSIONS_MAX) {
                close(isClosed ? used : idle.remove());
            }
        }
    }

    private static void close(@Nullable Idle session) {
        if (session != null) {
            session.session.session().close();
        }
    }

    @Override
    public void close() {
        clock.shutdownNow();
        threads.shutdownNow();
        applied.close();
        synchronized (idle) {
            isClosed = true;
            idle.forEach(each -> each.session.session().close());
            idle.clear();
        }
    }
}
