package io.omnisql.node.apply;

import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.pgclient.PostgresError;
import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.postgres.PostgresInstance;
import io.omnisql.node.transaction.LedgerStatement;
import io.omnisql.node.transaction.PreparedState;
import io.omnisql.node.transaction.PreparedTransactions;
import io.omnisql.node.transaction.TransactionSession;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Ends prepared transactions in a session of the superuser, because only the role that prepared a transaction or a superuser may do so. No
 * code of a client is executed then. Thread-safe.
 *
 * <p>A prepared transaction cannot record itself in the ledger. So the ledger is written first, together with the transaction's name. After
 * a crash between the two commits, {@link #settle} commits the named transaction and rolls back all others.
 */
public final class PostgresPreparedTransactions implements PreparedTransactions, AutoCloseable {
    private static final String UNDEFINED_OBJECT = "42704";

    private final PostgresInstance postgres;
    private @Nullable PostgresSession session;
    private boolean isClosed;
    /** Whether PostgreSQL has ended the session. */
    private volatile boolean hasStopped;

    /** Opens its session when the first prepared transaction ends. */
    public PostgresPreparedTransactions(PostgresInstance postgres) {
        this.postgres = postgres;
        postgres.addListener(new PostgresInstance.Listener() {
            @Override
            public void ready() {
                // The next transaction opens a session.
            }

            @Override
            public void stopped() {
                hasStopped = true;
            }
        });
    }

    /**
     * Ends the prepared transactions that a crash or the end of an epoch has left. The ledger shows which of them has committed. To be
     * called only while no transaction runs on this node.
     */
    static void settle(PostgresSession system) throws IOException {
        List<@Nullable String[]> left = system.rows(
                "SELECT gid FROM pg_prepared_xact() WHERE starts_with(gid, $1)", TransactionSession.PREPARED_PREFIX);
        for (@Nullable String[] row : left) {
            String name = String.valueOf(row[0]);
            boolean isCommitted = !system.rows("SELECT FROM omnisql.committing WHERE name = $1", name)
                    .isEmpty();
            system.execute(ending(name, isCommitted));
        }
    }

    private static String ending(String name, boolean commits) {
        return (commits ? "COMMIT" : "ROLLBACK") + " PREPARED '" + name.replace("'", "''") + "'";
    }

    @Override
    public TransactionSession get(String name) {
        return new Prepared(name);
    }

    @Override
    public CompletionStage<PreparedState> describe(String name) {
        return CompletableFuture.supplyAsync(() -> read(name), Thread::startVirtualThread);
    }

    private synchronized PreparedState read(String name) {
        try {
            var rows = session()
                    .rows(
                            "SELECT pg_get_userbyid(p.ownerid), p.transaction, l.* FROM pg_prepared_xact() p"
                                    + " LEFT JOIN omnisql.prepared_locks(p.transaction) l ON true WHERE p.gid = $1",
                            name);
            if (rows.isEmpty()) {
                throw new IOException("it has ended");
            }
            List<PreparedState.Lock> locks = rows.stream()
                    .filter(row -> row[2] != null)
                    .map(row -> new PreparedState.Lock(
                            String.valueOf(row[2]), String.valueOf(row[3]), String.valueOf(row[4])))
                    .toList();
            return new PreparedState(
                    name,
                    String.valueOf(rows.getFirst()[0]),
                    Long.parseLong(String.valueOf(rows.getFirst()[1])),
                    locks);
        } catch (IOException e) {
            drop();
            throw new CompletionException(e);
        }
    }

    private synchronized void commit(String name, LedgerStatement record) throws IOException {
        PostgresSession open = session();
        open.execute("BEGIN");
        open.rows(record.sql(), record.values().toArray(String[]::new));
        open.rows("DELETE FROM omnisql.committing");
        // Fails if the transaction was rolled back meanwhile.
        open.single(
                "INSERT INTO omnisql.committing SELECT gid FROM pg_prepared_xact() WHERE gid = $1 RETURNING omnisql.forget_prepared(name)",
                name);
        open.execute("COMMIT");
        open.execute(ending(name, true));
    }

    private synchronized void rollBack(String name) throws IOException {
        try {
            session().execute(ending(name, false));
        } catch (PostgresError e) {
            if (!e.sqlState().equals(UNDEFINED_OBJECT)) { // The applier may have rolled it back already.
                throw e;
            }
        }
    }

    private PostgresSession session() throws IOException {
        if (isClosed) {
            throw new IOException("The node stops");
        }
        if (hasStopped) {
            hasStopped = false;
            drop();
        }
        PostgresSession known = session;
        if (known == null || !known.isOpen()) {
            known = DatabaseBootstrap.session(postgres, DatabaseBootstrap.DATABASE);
            session = known;
        }
        known.deadline(TransactionSession.COMMIT_MAX);
        return known;
    }

    private synchronized void drop() {
        if (session != null) {
            session.close();
            session = null;
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        drop();
    }

    private final class Prepared implements TransactionSession {
        private final String name;

        Prepared(String name) {
            this.name = name;
        }

        @Override
        public CompletionStage<TransactionSession.Prepared> prepare(byte[] token, long fence) {
            return CompletableFuture.failedFuture(new IllegalStateException("The transaction is already prepared"));
        }

        @Override
        public CompletionStage<Void> commit(LedgerStatement record) {
            try {
                PostgresPreparedTransactions.this.commit(name, record);
                return CompletableFuture.completedFuture(null);
            } catch (IOException e) {
                drop();
                return CompletableFuture.failedFuture(e);
            }
        }

        @Override
        public CompletionStage<Void> abort(SqlError reason) {
            var ended = new CompletableFuture<Void>();
            Thread.startVirtualThread(() -> {
                try {
                    rollBack(name);
                    ended.complete(null);
                } catch (IOException e) {
                    drop();
                    ended.completeExceptionally(e);
                }
            });
            return ended;
        }

        /** No backend process belongs to a prepared transaction. */
        @Override
        public int backendPid() {
            return 0;
        }
    }
}
