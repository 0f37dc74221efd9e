package io.omnisql.node.write;

import io.omnisql.node.apply.DatabaseBootstrap;
import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.postgres.PostgresInstance;
import io.omnisql.node.transaction.IndexBuilds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/** Drops unfinished indexes in the background, without blocking other clients of their tables. Thread-safe. */
public final class PostgresIndexBuilds implements IndexBuilds {
    private static final Logger LOG = Logger.getLogger(PostgresIndexBuilds.class);

    /** DROP INDEX CONCURRENTLY waits for all transactions that use the table. */
    private static final Duration DROP_MAX = Duration.ofHours(1);

    private static final int WAITING_MAX = 1_000;
    private static final String ABANDONED =
            "SELECT transaction, index FROM omnisql.unfinished_indexes() WHERE pid IS NULL";

    private final PostgresInstance postgres;
    private final Executor thread = new ThreadPoolExecutor(
            0,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(WAITING_MAX),
            Thread.ofVirtual().name("index-drop").factory());

    /** Opens sessions of the superuser only while there is something to drop. */
    public PostgresIndexBuilds(PostgresInstance postgres) {
        this.postgres = postgres;
    }

    @Override
    public CompletionStage<Void> discard(int backendPid) {
        return CompletableFuture.runAsync(() -> abandon(backendPid), Thread::startVirtualThread)
                .thenRunAsync(this::dropAbandoned, thread)
                .exceptionally(failure -> {
                    LOG.warnf(
                            "An unfinished index remains until this node stops running transactions: cause=%s",
                            failure.getMessage());
                    return null;
                });
    }

    private void abandon(int backendPid) {
        try (PostgresSession session = DatabaseBootstrap.session(postgres, DatabaseBootstrap.DATABASE)) {
            session.rows("SELECT omnisql.abandon_index_build($1::int)", Integer.toString(backendPid));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void dropAbandoned() {
        try (PostgresSession session = DatabaseBootstrap.session(postgres, DatabaseBootstrap.DATABASE)) {
            session.deadline(DROP_MAX);
            session.execute("SET event_triggers = off; SET statement_timeout = " + DROP_MAX.toMillis());
            var next = session.rows(ABANDONED);
            for (int count = 0; !next.isEmpty() && count < WAITING_MAX; count++) {
                String index = next.getFirst()[1];
                if (index != null) {
                    session.execute("DROP INDEX CONCURRENTLY IF EXISTS " + index);
                }
                session.rows(
                        "DELETE FROM omnisql.index_builds WHERE transaction = $1::xid8",
                        String.valueOf(next.getFirst()[0]));
                next = session.rows(ABANDONED);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
