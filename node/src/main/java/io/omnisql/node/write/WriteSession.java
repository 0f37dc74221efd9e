package io.omnisql.node.write;

import io.omnisql.node.apply.Refusal;
import io.omnisql.node.changes.Change.SequencePosition;
import io.omnisql.node.gateway.AppliedResult;
import io.omnisql.node.gateway.ClientFacts;
import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.gateway.StatementResult;
import io.omnisql.node.gateway.WriteCommand.WriteStatement;
import io.omnisql.node.gateway.WriteOutcome;
import io.omnisql.node.pgclient.PostgresError;
import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.sql.EffectClassifier;
import io.omnisql.node.sql.SqlStatement;
import io.omnisql.node.sql.StatementEffect;
import io.omnisql.node.transaction.DdlAnnouncement;
import io.omnisql.node.transaction.LedgerStatement;
import io.omnisql.node.transaction.TransactionSession;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A session for transactions that the node runs for clients. The thread that executes statements uses it. While that thread waits for the
 * log, the applier's thread uses it.
 */
final class WriteSession implements TransactionSession {

    private static final SqlError CANCELLED = SqlError.of("57014", "canceling statement due to user request");

    private final PostgresSession session;
    private final UnaryOperator<String> loggable;
    private final WriteStatements statements;
    private @Nullable SqlError abortReason;
    /** Held by the thread that communicates with PostgreSQL. */
    private final ReentrantLock use = new ReentrantLock();
    /** Held while a statement begins, ends or is cancelled, so that a cancellation never hits a later statement. */
    private final Object cancellation = new Object();

    private boolean isExecuting;
    private boolean isCancelled;
    /** Counts transactions, so that a late abort does not end the next one. */
    private volatile int number;

    private volatile boolean isOver = true;
    private volatile boolean isReusable = true;
    private volatile boolean isLeft;
    private volatile @Nullable PostgresError refusal;

    /** @param loggable returns a DDL statement in the form that the log may contain */
    WriteSession(PostgresSession session, UnaryOperator<String> loggable) {
        this.session = session;
        this.loggable = loggable;
        this.statements = new WriteStatements(session);
    }

    PostgresSession session() {
        return session;
    }

    /** Whether it can serve another transaction. */
    boolean isReusable() {
        return isReusable && session.isOpen();
    }

    void begin(ClientFacts client) throws IOException {
        synchronized (cancellation) {
            number++;
            isCancelled = false;
        }
        synchronized (this) {
            isOver = false;
            abortReason = null;
            refusal = null;
        }
        session.execute("BEGIN READ WRITE");
        boolean isSame = client.role().equals(client.sessionUser());
        session.rows("SELECT pg_catalog.set_config('role', $1, true)", isSame ? "none" : client.role());
        for (Map.Entry<String, String> setting : client.settings().entrySet()) {
            session.rows("SELECT pg_catalog.set_config($1, $2, true)", setting.getKey(), setting.getValue());
        }
    }

    /** Executes the statements. Returns one result for each, up to and with the first that failed. */
    List<StatementResult> execute(List<WriteStatement> all, byte[] token, long resultBytesMax) throws IOException {
        use.lock();
        boolean isUnwanted = beginExecuting();
        try {
            SqlError ended = isUnwanted ? CANCELLED : abortReason();
            if (ended != null) {
                return Refusal.error(ended.sqlState(), ended.message());
            }
            List<StatementResult> results = new ArrayList<>();
            for (WriteStatement statement : all) {
                for (SqlStatement part : statement.parts()) {
                    results.add(execute(part, statement, token, resultBytesMax));
                    if (results.getLast().isError()) {
                        return results;
                    }
                }
            }
            return results;
        } finally {
            endExecuting();
            use.unlock();
        }
    }

    /** Whether the statements were cancelled before they began. */
    private boolean beginExecuting() {
        synchronized (cancellation) {
            isExecuting = true;
            return isCancelled;
        }
    }

    private void endExecuting() {
        synchronized (cancellation) {
            isExecuting = false;
        }
    }

    /** The number of the transaction that began last. */
    int transaction() {
        return number;
    }

    /**
     * Cancels a transaction's statements, but not its commit, which the log decides. Blocks until PostgreSQL has the request. Does nothing
     * if the session runs another transaction by now.
     */
    void cancel(int transaction) throws IOException {
        synchronized (cancellation) {
            if (number == transaction) {
                isCancelled = true;
                if (isExecuting) {
                    session.cancel();
                }
            }
        }
    }

    private synchronized @Nullable SqlError abortReason() {
        return abortReason;
    }

    private StatementResult execute(SqlStatement part, WriteStatement statement, byte[] token, long bytesMax)
            throws IOException {
        StatementEffect effect = EffectClassifier.classify(part);
        if (effect.refusal() != null) {
            return Refusal.error(effect.refusal().sqlState(), effect.refusal().reason())
                    .getFirst();
        }
        String sql = effect.sql();
        if (effect.kind() == StatementEffect.Kind.DDL) {
            sql = loggable.apply(effect.sql());
            session.execute(String.join(";", HIDE_PARAMETERS));
            session.rows(DdlAnnouncement.SQL, bytea(token), sql);
        }
        return statements.execute(sql + part.terminator(), statement.parameters(), statement.resultFormats(), bytesMax);
    }

    void rollBack() throws IOException {
        end("ROLLBACK");
    }

    void commitUnchanged() throws IOException {
        end("COMMIT");
    }

    private void end(String sql) throws IOException {
        use.lock();
        try {
            if (!isOver) {
                session.execute(sql);
                isOver = true;
            }
        } finally {
            use.unlock();
        }
    }

    /** Closes the session, unless the log still decides on its transaction. */
    void discard() {
        if (!isLeft) {
            session.close();
        }
    }

    void clean() throws IOException {
        session.execute("DISCARD ALL");
        session.deadline(null);
    }

    /** Hands the session over to the coordinator, because the log still decides on the transaction. */
    void leave() {
        isReusable = false;
        isLeft = true;
        if (isOver) {
            session.close(); // The log has decided already.
        }
    }

    /** Returns and clears the reason why the node ended the transaction; null if it did not. */
    synchronized @Nullable SqlError takeAbortReason() {
        SqlError reason = abortReason;
        abortReason = null;
        return reason;
    }

    /** The client's outcome of a transaction that was rolled back: PostgreSQL's own error, if there was one. */
    WriteOutcome refusal(SqlError error) {
        PostgresError own = refusal;
        return own == null
                ? new WriteOutcome.NotDone(error)
                : new WriteOutcome.Applied(
                        new AppliedResult(-1, 0, Refusal.error(own.sqlState(), own.serverMessage())));
    }

    // ---- the coordinator's and the applier's side

    @Override
    public CompletionStage<Prepared> prepare(byte[] token, long fence) {
        use.lock();
        try {
            SqlError ended = abortReason();
            if (ended != null) {
                return CompletableFuture.completedFuture(new Prepared.Failed(ended));
            }
            session.execute(CHECK_CONSTRAINTS);
            session.execute(String.join(";", HIDE_PARAMETERS));
            List<@Nullable String[]> rows =
                    session.rows("SELECT * FROM omnisql.prepare_commit($1, $2)", bytea(token), Long.toString(fence));
            String name = null;
            if (!rows.isEmpty() && "t".equals(rows.getFirst()[6])) {
                name = TransactionSession.preparedName(fence);
                session.execute(NO_MORE_WRITES + "PREPARE TRANSACTION '" + name + "'");
                isOver = true;
            }
            return CompletableFuture.completedFuture(prepared(rows, name));
        } catch (PostgresError e) {
            SqlError ended = abortReason();
            refusal =
                    ended == null ? e : null; // A statement that was cancelled only to end the transaction is no news.
            return CompletableFuture.completedFuture(
                    new Prepared.Failed(ended == null ? SqlError.of(e.sqlState(), e.serverMessage()) : ended));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        } finally {
            use.unlock();
        }
    }

    private static Prepared prepared(List<@Nullable String[]> rows, @Nullable String name) {
        if (rows.isEmpty()) {
            return new Prepared.Unchanged();
        }
        List<SequencePosition> sequences = new ArrayList<>();
        for (@Nullable String[] row : rows) {
            if (row[3] != null) {
                sequences.add(new SequencePosition(
                        String.valueOf(row[2]), row[3], number(row[4]), "t".equals(row[5]), number(row[1])));
            }
        }
        return new Prepared.Written(number(rows.getFirst()[0]), sequences, name);
    }

    private static long number(@Nullable String text) {
        return Long.parseLong(String.valueOf(text));
    }

    private static String bytea(byte[] bytes) {
        return "\\x" + HexFormat.of().formatHex(bytes);
    }

    @Override
    public CompletionStage<Void> commit(LedgerStatement record) {
        use.lock();
        try {
            session.deadline(TransactionSession.COMMIT_MAX);
            session.rows(record.sql(), record.values().toArray(String[]::new));
            session.execute(NO_MORE_WRITES + "COMMIT");
            isOver = true;
            if (isLeft) {
                session.close();
            }
            return CompletableFuture.completedFuture(null);
        } catch (IOException e) {
            session.close();
            return CompletableFuture.failedFuture(e);
        } finally {
            use.unlock();
        }
    }

    @Override
    public CompletionStage<Void> abort(SqlError reason) {
        int ending;
        synchronized (this) {
            if (isOver) {
                return CompletableFuture.completedFuture(null);
            }
            abortReason = reason;
            ending = number;
        }
        var ended = new CompletableFuture<Void>();
        Thread.startVirtualThread(() -> abort(ending, ended));
        return ended;
    }

    private void abort(int ending, CompletableFuture<Void> ended) {
        try {
            if (!use.tryLock()) {
                isReusable = false; // The cancellation may come late, and would hit the next transaction.
                session.cancel();
                use.lock();
            }
            try {
                if (number == ending && !isOver) {
                    session.execute("ROLLBACK");
                    isOver = true;
                }
                if (isLeft) {
                    session.close();
                }
            } finally {
                use.unlock();
            }
            ended.complete(null);
        } catch (IOException e) {
            session.close(); // Then PostgreSQL ends the transaction.
            ended.completeExceptionally(e);
        }
    }

    @Override
    public int backendPid() {
        return session.pid();
    }
}
