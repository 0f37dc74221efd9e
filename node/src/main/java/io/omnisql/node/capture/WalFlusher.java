package io.omnisql.node.capture;

import io.omnisql.node.pgclient.FrontendBuffer;
import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.pgclient.ReplicationConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Flushes PostgreSQL's WAL, once for all transactions that are waiting. PostgreSQL decodes only flushed WAL. Each connection of the change
 * stream has its own flusher thread.
 */
final class WalFlusher implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(WalFlusher.class);
    private static final Duration CLOSE_MAX = Duration.ofSeconds(10);
    private static final byte[] STATEMENT = FrontendBuffer.utf8("flush");
    private static final int[] TYPES = {};
    private static final Duration STALL_MAX = Duration.ofMillis(250);

    /** So many checks in a row may find a blocker. The node cannot abort a transaction that a client has prepared. */
    private static final int BLOCKED_CHECKS_MAX = 12;

    /** The transactions that hold or request an exclusive lock of the relation for which the walsender waits. */
    private static final String BLOCKERS = """
            WITH locks AS MATERIALIZED (TABLE pg_locks)
            SELECT coalesce(own.pid, 0), own.transactionid
            FROM locks awaited
            JOIN locks held ON held.relation = awaited.relation AND held.mode = 'AccessExclusiveLock'
            JOIN locks own ON own.virtualtransaction = held.virtualtransaction AND own.locktype = 'transactionid' AND own.granted
            WHERE awaited.pid = $1::int AND NOT awaited.granted
            """;

    /** Session settings that override the defaults of the database and the role. */
    static final Map<String, String> OPTIONS = Map.of(
            "search_path", "pg_catalog",
            "statement_timeout", "0",
            "lock_timeout", "0",
            "transaction_timeout", "0",
            "idle_session_timeout", "0");

    private final PostgresSession session;
    private final ReplicationConnection stream;
    private final Fences fences;
    private final int walsenderPid;
    private final TransactionListener listener;
    private final Thread thread =
            Thread.ofPlatform().name("change-flush").daemon().unstarted(this::run);
    private volatile long receivedPosition;
    private long checkedPosition;
    private int blockedChecks;
    private long checkedNanos = System.nanoTime();

    WalFlusher(
            PostgresSession session,
            ReplicationConnection stream,
            Fences fences,
            int walsenderPid,
            TransactionListener listener) {
        this.session = session;
        this.stream = stream;
        this.fences = fences;
        this.walsenderPid = walsenderPid;
        this.listener = listener;
    }

    /** Prepares the session, which must be used only for flushing. Fails while the database lacks the publication. */
    static void prepare(PostgresSession session, String marker) throws IOException {
        session.single("SELECT pubname FROM pg_publication WHERE pubname = 'omnisql'");
        session.out()
                .parse(STATEMENT, "SELECT pg_logical_emit_message(false, '" + marker + "', $1::text, true)", TYPES)
                .sync();
        awaitEnd(session);
    }

    void start() {
        thread.start();
    }

    /** The WAL position up to which the stream has received data. */
    long receivedPosition() {
        return receivedPosition;
    }

    /** Only the stream's thread may call this. */
    void received(long position) {
        if (Long.compareUnsigned(position, receivedPosition) > 0) {
            receivedPosition = position;
        }
    }

    @Override
    public void close() {
        thread.interrupt();
        try {
            thread.join(CLOSE_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try (stream) {
            while (true) {
                long flush = fences.awaitFlush(STALL_MAX);
                reportBlockers();
                if (flush == 0) {
                    continue;
                }
                session.out()
                        .bindText(STATEMENT, Long.toString(flush))
                        .execute()
                        .sync();
                awaitEnd(session);
                // The walsender may have missed the flush; the status update wakes it.
                stream.confirm(receivedPosition);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // The stream is closing.
        } catch (IOException e) {
            LOG.debug("WAL flush failed; the change stream reconnects", e);
        }
    }

    /**
     * To print a value of a composite type, the walsender locks the type. A transaction that has created or altered the type holds its lock
     * and waits for the walsender. PostgreSQL cannot see this deadlock, because it includes the node.
     */
    private void reportBlockers() throws IOException {
        if (System.nanoTime() - checkedNanos < STALL_MAX.toNanos()) {
            return;
        }
        List<@Nullable String[]> blockers = receivedPosition == checkedPosition
                ? session.rows(BLOCKERS, Integer.toString(walsenderPid))
                : List.of();
        for (var row : blockers) {
            listener.blocksStream(Integer.parseInt(String.valueOf(row[0])), Long.parseLong(String.valueOf(row[1])));
        }
        blockedChecks = blockers.isEmpty() ? 0 : blockedChecks + 1;
        if (blockedChecks > BLOCKED_CHECKS_MAX) {
            LOG.warn("Change capture waits for a lock of a transaction that does not end, so it starts again");
            throw new IOException("Logical decoding is blocked");
        }
        checkedPosition = receivedPosition;
        checkedNanos = System.nanoTime();
    }

    private static void awaitEnd(PostgresSession session) throws IOException {
        IOException error = null;
        for (char type = session.next(); type != 'Z'; type = session.next()) {
            if (type == 'E') {
                error = session.in().error();
            }
        }
        if (error != null) {
            throw error;
        }
    }
}
