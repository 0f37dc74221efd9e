package io.omnisql.session.request;

import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.sql.Pin;
import org.jspecify.annotations.Nullable;

/** The errors with which the node itself ends a request, a login or a session. */
public final class Errors {
    private static final String TRY_AGAIN = "Try again, or connect to another node.";
    private static final String CHECK_OUTCOME =
            "Check whether it took effect before you repeat it, or use an idempotency key.";

    public static final SqlError CANCELED =
            SqlError.of(SqlState.QUERY_CANCELED, "canceling statement due to user request");
    public static final SqlError STATEMENT_TIMEOUT =
            SqlError.of(SqlState.QUERY_CANCELED, "canceling statement due to statement timeout");
    public static final SqlError NO_LEADER = SqlError.withHint(
            SqlState.CANNOT_CONNECT_NOW,
            "no leader with a majority was available in time; nothing was done",
            TRY_AGAIN);
    public static final SqlError NO_POSTGRES = SqlError.withHint(
            SqlState.CANNOT_CONNECT_NOW, "this node's PostgreSQL does not take connections now", TRY_AGAIN);
    public static final SqlError ROLLED_BACK = SqlError.withHint(
            SqlState.SERIALIZATION_FAILURE,
            "the transaction was rolled back, because the server that ran it was lost",
            "Repeat the transaction.");
    public static final SqlError IN_FAILED_BLOCK = SqlError.of(
            SqlState.IN_FAILED_SQL_TRANSACTION,
            "current transaction is aborted, commands ignored until end of transaction block");
    public static final SqlError UNKNOWN_OUTCOME = SqlError.withHint(
            SqlState.STATEMENT_COMPLETION_UNKNOWN,
            "the outcome of the transaction is unknown, because the leader or its majority was lost",
            CHECK_OUTCOME);
    public static final SqlError RESULT_LOST = SqlError.withHint(
            SqlState.STATEMENT_COMPLETION_UNKNOWN,
            "the write was committed, but its result was lost with the leader",
            "Do not repeat the write.");
    public static final SqlError CATCHES_STANDBY_ERROR = SqlError.withHint(
            SqlState.SERIALIZATION_FAILURE,
            "a READ ONLY transaction on a follower cannot run a function that may catch an error which only a standby raises",
            "Repeat the transaction. The transaction blocks of this session now run on the leader.");
    public static final SqlError TOO_MANY_STATEMENTS = SqlError.withHint(
            SqlState.OUT_OF_MEMORY,
            "prepared statements use all memory that this node allows for them",
            "Close the statements that the session no longer needs.");

    /** The error that ends a session whose database no longer has its name. A primary does not see the sessions of standbys. */
    public static final SqlError DATABASE_REPLACED = SqlError.withHint(
            SqlState.ADMIN_SHUTDOWN,
            "terminating connection: the database of this session was dropped or renamed",
            "Connect again.");

    public static final SqlError TOO_MANY_CLIENTS =
            SqlError.of(SqlState.TOO_MANY_CONNECTIONS, "sorry, too many clients already");
    public static final SqlError PINNED_TO_RESERVE = SqlError.withHint(
            SqlState.TOO_MANY_CONNECTIONS,
            "terminating connection: the session would keep a backend that is reserved for ending other sessions",
            "Take locks in a statement of their own.");
    public static final SqlError DISPLACED = SqlError.withHint(
            SqlState.TOO_MANY_CONNECTIONS,
            "too many connections to this node are waiting for authentication",
            TRY_AGAIN);
    public static final SqlError LOGIN_TIMEOUT =
            SqlError.of(SqlState.INVALID_AUTHORIZATION_SPECIFICATION, "canceling authentication due to timeout");
    public static final SqlError NOT_ENCRYPTED = SqlError.withHint(
            SqlState.INVALID_AUTHORIZATION_SPECIFICATION,
            "this node takes encrypted connections only",
            "Connect with sslmode=require or, better, verify-full.");
    public static final SqlError DRAINING =
            SqlError.withHint(SqlState.CANNOT_CONNECT_NOW, "this node is being drained", "Connect to another node.");
    public static final SqlError STOPPING =
            SqlError.withHint(SqlState.CANNOT_CONNECT_NOW, "this node is stopping", "Connect to another node.");

    public static final SqlError STOPPED =
            SqlError.of(SqlState.ADMIN_SHUTDOWN, "terminating connection: this node is stopping");
    public static final SqlError IDLE_TIMEOUT =
            SqlError.of(SqlState.IDLE_SESSION_TIMEOUT, "terminating connection due to idle-session timeout");
    public static final SqlError IDLE_IN_BLOCK_TIMEOUT = SqlError.of(
            SqlState.IDLE_IN_TRANSACTION_SESSION_TIMEOUT, "terminating connection due to idle-in-transaction timeout");
    public static final SqlError TRANSACTION_TIMEOUT =
            SqlError.of(SqlState.TRANSACTION_TIMEOUT, "terminating connection due to transaction timeout");
    public static final SqlError RESULT_TYPE_CHANGED =
            SqlError.of(SqlState.FEATURE_NOT_SUPPORTED, "cached plan must not change result type");
    public static final SqlError DRAINED = SqlError.withHint(
            SqlState.ADMIN_SHUTDOWN,
            "terminating connection: this node is being drained",
            "Connect again, to another node.");
    public static final SqlError SETTINGS_LOST = SqlError.withHint(
            SqlState.ADMIN_SHUTDOWN,
            "terminating connection: the settings of this session cannot be restored on another server",
            "Connect again.");
    public static final SqlError LOCK_OF_OTHER_LOST = SqlError.withHint(
            SqlState.ADMIN_SHUTDOWN,
            "terminating connection: another session of this role and address has lost its advisory locks with their server",
            "Reconnect, and take the locks again.");
    public static final SqlError SESSION_NOT_CHANGED = SqlError.withHint(
            SqlState.WARNING,
            "this is the first result of the idempotency key, so changes of the session were not made again",
            "Change settings in a request of their own.");
    public static final SqlError INTERNAL = SqlError.withHint(
            SqlState.INTERNAL_ERROR,
            "terminating connection: internal error of this node",
            "The node's log has the cause.");

    public static final SqlError LOCK_AT_REPLICA = SqlError.withHint(
            SqlState.READ_ONLY_SQL_TRANSACTION,
            "cannot take an advisory lock on a read replica",
            "Connect to a member of the cluster.");
    public static final SqlError LOCK_AT_STANDBY = SqlError.withHint(
            SqlState.FEATURE_NOT_SUPPORTED,
            "cannot take an advisory lock in a READ ONLY transaction that runs on a follower",
            "Set omnisql.read_level to leader before the transaction.");
    public static final SqlError NO_TABLESPACES = SqlError.withHint(
            SqlState.FEATURE_NOT_SUPPORTED,
            "tablespaces are not supported",
            "Snapshots and backups hold only the data folder. Enlarge its volume instead.");

    /** The error for a request with an idempotency key that the node gets in parts. */
    public static final SqlError KEY_NEEDS_WHOLE_REQUEST = SqlError.withHint(
            SqlState.FEATURE_NOT_SUPPORTED,
            "an idempotency key needs a request that the node can keep and repeat",
            "Send at most 20 MiB, without COPY FROM STDIN and without waiting for results before Sync.");

    /** Ends the session, as the crash of a single PostgreSQL does. Unlike 40001, it makes no driver repeat the request. */
    public static final SqlError SUSPECTED = SqlError.withHint(
            SqlState.CRASH_SHUTDOWN,
            "terminating connection: this request may have stopped the server that ran it, so it is not repeated",
            "Find the cause in the logs before you send it again. A commit that was running may have taken effect.");

    private Errors() {}

    /** This reason to end a session, for a request that may have committed. */
    public static SqlError unknownOutcome(SqlError reason) {
        return SqlError.withHint(SqlState.STATEMENT_COMPLETION_UNKNOWN, reason.message(), CHECK_OUTCOME);
    }

    /** Whether the failure is {@link #DATABASE_REPLACED}. */
    public static boolean isDatabaseReplaced(@Nullable Throwable failure) {
        return failure instanceof SqlFailure refused && refused.error().equals(DATABASE_REPLACED);
    }

    /** The server of a pinned session is lost. */
    public static SqlError stateLost(Pin pin) {
        return SqlError.withHint(
                SqlState.ADMIN_SHUTDOWN,
                "terminating connection: the server was lost to which this session was pinned (" + pin.text() + ")",
                "Connect again.");
    }

    /** A block at a standby has reached code that pins. */
    public static SqlError needsPrimary(Pin pin) {
        return SqlError.withHint(
                SqlState.SERIALIZATION_FAILURE,
                "a READ ONLY transaction on a follower cannot run code with unknown effects on the session ("
                        + pin.text() + ")",
                "Repeat the transaction. This session now runs on the leader.");
    }
}
