package io.omnisql.session.leader;

import io.omnisql.postgres.jdbc.QueryPool;
import io.omnisql.postgres.jdbc.Visit;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/**
 * The {@link Visit} of a superuser's session that any node opens at the primary like a client's. Without it the session works too, so no
 * failure is passed on. No method blocks. Thread-safe.
 */
final class ChoreVisit {
    private static final Logger LOG = Logger.getLogger(ChoreVisit.class);
    private static final Duration QUEUE_MAX = Duration.ofSeconds(5);

    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    /** The process id of the backend; 0 if the session has ended before its login. */
    private final CompletableFuture<Integer> backend = new CompletableFuture<>();

    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private ChoreVisit() {}

    /** For the session of a client. */
    static ChoreVisit none() {
        var none = new ChoreVisit();
        none.begun.complete(null);
        return none;
    }

    /** Begins when it has one of the {@code places}, which bound the sessions that such visits take from the pool. */
    static ChoreVisit start(QueryPool pool, String database, Semaphore places) {
        var chore = new ChoreVisit();
        Thread.ofVirtual().name("chore-visit").start(() -> {
            try {
                if (places.tryAcquire(QUEUE_MAX.toMillis(), TimeUnit.MILLISECONDS)) {
                    chore.run(pool, database, places);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                chore.begun.complete(null);
            }
        });
        return chore;
    }

    private void run(QueryPool pool, String database, Semaphore places) {
        try (Visit visit = pool.visit(database)) {
            begun.complete(null);
            visit.entered(backend.join());
            ended.join();
        } catch (IOException e) {
            LOG.debugf("A session of the node does not give way to DROP DATABASE: cause=%s", e.getMessage());
        } finally {
            places.release();
        }
    }

    /** Completes when the session may log in. */
    CompletionStage<Void> begun() {
        return begun;
    }

    void entered(int processId) {
        backend.complete(processId);
    }

    /** The session is closed, or could not be opened. */
    void end() {
        backend.complete(0);
        ended.complete(null);
    }
}
