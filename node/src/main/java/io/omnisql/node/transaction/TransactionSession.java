package io.omnisql.node.transaction;

import io.omnisql.node.changes.Change.SequencePosition;
import io.omnisql.node.gateway.SqlError;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A session of this node's PostgreSQL with an open transaction of a client. Any thread may call it. {@link #prepare} and {@link #commit}
 * may block until PostgreSQL answers.
 */
public interface TransactionSession {
    /** The names of all prepared transactions of the node begin with this. */
    String PREPARED_PREFIX = "omnisql_";

    /** Statements that keep parameters out of PostgreSQL's errors and its log, whatever the client has set. Some are secrets of the node. */
    List<String> HIDE_PARAMETERS =
            List.of("SET LOCAL log_parameter_max_length_on_error = 0", "SET LOCAL debug_print_plan = off");

    /**
     * Runs the deferred triggers and checks, so that COMMIT has none left. A trigger can defer further ones, so there is a second pass. The third
     * one is read-only: it fails if triggers still write.
     */
    String CHECK_CONSTRAINTS = "SET CONSTRAINTS ALL IMMEDIATE; SET CONSTRAINTS ALL IMMEDIATE; SAVEPOINT omnisql_check;"
            + " SET TRANSACTION READ ONLY; SET CONSTRAINTS ALL IMMEDIATE; RELEASE omnisql_check";

    /** Precedes COMMIT and PREPARE TRANSACTION. If they still run a client's code, its writes would not be in the log. */
    String NO_MORE_WRITES = "SET TRANSACTION READ ONLY; ";

    /** The limit for a session to commit a decided transaction. After it, the applier starts again. */
    Duration COMMIT_MAX = Duration.ofSeconds(30);

    /**
     * Completes the client's part of the transaction: checks deferred constraints, so that nothing can fail later, and writes the fence
     * row. A transaction with isolation level SERIALIZABLE then leaves the session by PREPARE TRANSACTION.
     *
     * @param token proves to PostgreSQL that the node sends the request
     */
    CompletionStage<Prepared> prepare(byte[] token, long fence);

    /** Executes the statement and COMMIT. Fails if the session is lost; PostgreSQL may then have committed or not. */
    CompletionStage<Void> commit(LedgerStatement record);

    /** Rolls the transaction back and releases its locks. The client gets the reason as its next answer. */
    CompletionStage<Void> abort(SqlError reason);

    /** PostgreSQL's process id of the session. */
    int backendPid();

    /** The name for PREPARE TRANSACTION. */
    static String preparedName(long fence) {
        return PREPARED_PREFIX + fence;
    }

    /** The result of {@link #prepare}. */
    sealed interface Prepared {
        /** The transaction wrote nothing and advanced no sequence: COMMIT needs no log entry. */
        record Unchanged() implements Prepared {}

        /** The transaction wrote nothing, and has left its session because the client sent PREPARE TRANSACTION. */
        record LocksOnly(String name) implements Prepared {}

        /**
         * The fence is written.
         *
         * @param xid PostgreSQL's transaction id
         * @param name the name under which PostgreSQL has prepared the transaction; null if it is still open in its session
         */
        record Written(
                long xid,
                List<SequencePosition> sequences,
                @Nullable String name) implements Prepared {
            public Written {
                sequences = List.copyOf(sequences);
            }
        }

        /** PostgreSQL refused: the transaction has failed. The client was given PostgreSQL's own error, or gets this one. */
        record Failed(SqlError error) implements Prepared {}
    }
}
