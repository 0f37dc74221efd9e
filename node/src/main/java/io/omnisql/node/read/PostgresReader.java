package io.omnisql.node.read;

import io.omnisql.node.apply.DatabaseBootstrap;
import io.omnisql.node.apply.Refusal;
import io.omnisql.node.gateway.SqlReader;
import io.omnisql.node.gateway.StatementResult;
import io.omnisql.node.pgclient.PostgresError;
import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.postgres.PostgresInstance;
import io.omnisql.node.replica.AppliedIndex;
import io.omnisql.node.settings.Limits;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes reads for clients that have no session on this node. Uses a bounded number of sessions, each logged in as the role that reads.
 * Other reads wait for a free session. Thread-safe.
 */
public final class PostgresReader implements SqlReader, AutoCloseable {
    private static final int SESSIONS_MAX = 16;
    private static final int WAITING_MAX = 1_024;
    private static final Duration OPEN_MAX = Duration.ofSeconds(10);
    private static final Duration GRACE = Duration.ofSeconds(5);
    private static final String NOT_ALLOWED = "42501";
    private static final String SUPERUSER_REFUSED = "No client reads with the rights of a superuser";

    private final PostgresInstance postgres;
    private final AppliedIndex appliedIndex;
    private final LongSupplier catalogVersion;
    private final Limits limits;
    private final Duration timeout;
    private final Map<String, String> options;
    private final ExecutorService threads = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("reader-", 0).factory());
    private final Semaphore places = new Semaphore(SESSIONS_MAX);
    private final ResultMemory memory;
    private final Semaphore waiting = new Semaphore(WAITING_MAX);
    private final ArrayDeque<Idle> idle = new ArrayDeque<>();
    private boolean isClosed;

    /**
     * A session of a role. After a DDL statement the name may mean another role, so the session is not used again.
     *
     * @param catalogVersion when the session was opened
     */
    private record Idle(String user, long catalogVersion, ReadSession session) {}

    /**
     * Creates a reader of the replicated database.
     *
     * @param catalogVersion changes with each DDL statement that is applied
     * @param timeout limit for one read; longer reads fail with 57014
     */
    public PostgresReader(
            PostgresInstance postgres,
            AppliedIndex appliedIndex,
            LongSupplier catalogVersion,
            Limits limits,
            Duration timeout) {
        this(
                postgres,
                appliedIndex,
                catalogVersion,
                limits,
                timeout,
                new ResultMemory(Limits.readResultsBytesMax(), limits.resultBytesMax()));
    }

    PostgresReader(
            PostgresInstance postgres,
            AppliedIndex appliedIndex,
            LongSupplier catalogVersion,
            Limits limits,
            Duration timeout,
            ResultMemory memory) {
        this.catalogVersion = catalogVersion;
        this.memory = memory;
        this.postgres = postgres;
        this.appliedIndex = appliedIndex;
        this.limits = limits;
        this.timeout = timeout;
        this.options = Map.of(
                "default_transaction_read_only", "on",
                "statement_timeout", Long.toString(timeout.toMillis()),
                "application_name", "omnisql reader");
    }

    /**
     * Returns a reader for clients of this node and of other nodes. It refuses roles with a superuser's rights, including this node's own
     * role, with 42501.
     */
    public SqlReader forClients() {
        return reading -> read(reading, true);
    }

    /** Reads with the rights of any role, for this node's own queries. */
    @Override
    public CompletionStage<List<StatementResult>> read(Reading reading) {
        return read(reading, false);
    }

    private CompletionStage<List<StatementResult>> read(Reading reading, boolean isClients) {
        if (isClients && List.of(reading.sessionUser(), reading.role()).contains(postgres.superuser())) {
            return CompletableFuture.completedFuture(Refusal.error(NOT_ALLOWED, SUPERUSER_REFUSED));
        }
        if (!waiting.tryAcquire()) {
            return CompletableFuture.completedFuture(
                    Refusal.error("53300", "More than " + WAITING_MAX + " reads are waiting"));
        }
        var answer = new CompletableFuture<List<StatementResult>>();
        threads.execute(() -> {
            // complete() also runs the dependent stages. The memory stays reserved until they have used the results.
            try (var claim = memory.claim(System.nanoTime() + timeout.toNanos())) {
                answer.complete(runWithSession(reading, isClients, claim));
            } catch (RuntimeException e) {
                answer.completeExceptionally(e);
            } finally {
                waiting.release();
            }
        });
        return answer;
    }

    @Override
    public void close() {
        threads.shutdownNow();
        synchronized (idle) {
            isClosed = true;
            idle.forEach(session -> session.session().session().close());
            idle.clear();
        }
    }

    private List<StatementResult> runWithSession(Reading reading, boolean isClients, ResultMemory.Claim claim) {
        try {
            if (!places.tryAcquire(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                return Refusal.error("57014", "The read timed out while it waited for a free session");
            }
            try {
                return overFreshOrIdle(reading, isClients, claim);
            } finally {
                places.release();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Refusal.error("57P01", "This node is stopping");
        } catch (PostgresError e) {
            return Refusal.error(e.sqlState(), String.valueOf(e.getMessage()));
        } catch (IOException e) {
            return Refusal.error("57P03", "This node's PostgreSQL does not answer: " + e.getMessage());
        }
    }

    private List<StatementResult> overFreshOrIdle(Reading reading, boolean isClients, ResultMemory.Claim claim)
            throws IOException, InterruptedException {
        Idle known = takeIdle(reading.sessionUser());
        if (known != null) {
            refuseSuperuser(known.session.session(), isClients);
            try {
                return over(known, reading, claim);
            } catch (PostgresError e) {
                throw e;
            } catch (IOException e) {
                // The idle session was lost. A read can be repeated over a new one.
                known.session.session().close();
            }
        }
        long version = catalogVersion.getAsLong();
        PostgresSession session = PostgresSession.open(
                postgres.socketAddress(),
                reading.sessionUser(),
                DatabaseBootstrap.DATABASE,
                optionsOf(reading.sessionUser()),
                OPEN_MAX);
        refuseSuperuser(session, isClients);
        awaitWhatWasSeen();
        var fresh = new ReadSession(session, limits.resultBytesMax());
        return over(new Idle(reading.sessionUser(), version, fresh), reading, claim);
    }

    private static void refuseSuperuser(PostgresSession session, boolean isClients) throws PostgresError {
        if (isClients && session.isSuperuser()) {
            session.close();
            throw new PostgresError(NOT_ALLOWED, SUPERUSER_REFUSED);
        }
    }

    /** Options of a session for this role. The node itself reads password verifiers as superuser. */
    private Map<String, String> optionsOf(String user) {
        Map<String, String> all = new TreeMap<>(options);
        if (user.equals(postgres.superuser())) {
            all.putAll(DatabaseBootstrap.SUPERUSER_OPTIONS);
        }
        return all;
    }

    /**
     * Waits for the highest index that this node has ever applied. If PostgreSQL has stopped and lost its last commits, a new session may
     * see an older state than the one for which the caller waited.
     */
    private void awaitWhatWasSeen() throws IOException, InterruptedException {
        try {
            var _ = appliedIndex.await(appliedIndex.highest()).get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("it lost its last commits and has not applied them again yet", e);
        }
    }

    private List<StatementResult> over(Idle used, Reading reading, ResultMemory.Claim claim) throws IOException {
        ReadSession session = used.session;
        boolean isReusable = false;
        try {
            session.session().deadline(timeout.plus(GRACE));
            List<StatementResult> results = session.read(reading, claim);
            if (session.session().isOpen()) {
                session.clean();
                isReusable = true;
            }
            return results;
        } finally {
            if (!isReusable || !putIdle(used)) {
                session.session().close();
            }
        }
    }

    private @Nullable Idle takeIdle(String user) {
        long version = catalogVersion.getAsLong();
        synchronized (idle) {
            idle.removeIf(session -> {
                boolean isOutdated = session.catalogVersion != version;
                if (isOutdated) {
                    session.session.session().close();
                }
                return isOutdated;
            });
            for (var each = idle.descendingIterator(); each.hasNext(); ) {
                Idle session = each.next();
                if (session.user().equals(user)) {
                    each.remove();
                    return session;
                }
            }
            return null;
        }
    }

    private boolean putIdle(Idle session) {
        synchronized (idle) {
            if (isClosed) {
                return false;
            }
            idle.add(session);
            if (idle.size() > SESSIONS_MAX) {
                idle.remove().session().session().close();
            }
            return true;
        }
    }
}
