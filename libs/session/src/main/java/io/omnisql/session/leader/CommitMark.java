package io.omnisql.session.leader;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.Outbox;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.session.cluster.WatchedWrite;
import io.vertx.core.buffer.Buffer;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Lets a session's transaction block log the id of a {@link WatchedWrite}: with a write in the extended protocol, or else
 * just before the client's COMMIT. Event loop only.
 *
 * <p>A block that has only read must log nothing, and the message of one with a savepoint must name its top-level transaction. So the
 * COMMIT waits while PostgreSQL is asked for the transaction's id, unless the earlier answers show a changed row and no savepoint.
 */
final class CommitMark {
    /** The fixed object ids of pg_current_xact_id() and pg_current_xact_id_if_assigned(). */
    private static final Buffer ASSIGN_ID = FrontendMessage.functionCall(5059);

    private static final Buffer FIND_ID = FrontendMessage.functionCall(5060);

    /** The tags of the statements that neither write nor take a snapshot, which a question of the node would. */
    private static final Set<String> IDLE_TAGS =
            Set.of("BEGIN", "START TRANSACTION", "SET", "RESET", "SHOW", "SAVEPOINT", "RELEASE");

    private enum Phase {
        IDLE,
        ASKING,
        LOGGING
    }

    private final Outbox toPostgres;
    private boolean hasWorked;
    private boolean hasSavepoint;
    private boolean hasChangedRows;
    private Phase phase = Phase.IDLE;
    private String id = "";
    private @Nullable String transaction;
    private @Nullable SqlError failure;
    private @Nullable ReplacedSync withWrite;

    /** The id that a write has logged in its top-level transaction. */
    private @Nullable String logged;

    CommitMark(Outbox toPostgres) {
        this.toPostgres = toPostgres;
    }

    /** The next request is a write in the block, or its COMMIT. */
    void begin(Control.Watch watch) {
        id = watch.id();
        transaction = null;
        if (id.equals(logged)) {
            return;
        }
        boolean inserts = watch.kind() == Control.Watch.Kind.INSERT_IN_BLOCK;
        if (inserts || watch.kind() == Control.Watch.Kind.WRITE_IN_BLOCK) {
            if ((inserts || hasChangedRows) && !hasSavepoint) {
                withWrite = new ReplacedSync(WatchedCommit.message(id, Buffer.buffer(0)), toPostgres);
            }
        } else if (hasChangedRows && !hasSavepoint) {
            log(Buffer.buffer(0));
        } else if (hasWorked) {
            toPostgres.add(watch.kind() == Control.Watch.Kind.NOTIFYING_COMMIT ? ASSIGN_ID : FIND_ID);
            phase = Phase.ASKING;
        }
    }

    /** Passes on a frame of a request. */
    void request(Frames frame) {
        if (withWrite == null) {
            frame.passTo(toPostgres);
        } else {
            withWrite.request(frame);
        }
    }

    /** Whether the COMMIT must wait. */
    boolean isAsking() {
        return phase == Phase.ASKING;
    }

    /** The error of one of the node's calls, which has aborted the block; usually null. */
    @Nullable
    SqlError failure() {
        return failure;
    }

    /** Sees each frame of the session's answers. Returns true for those that are not the client's. */
    boolean take(Frames frame) {
        if (phase == Phase.IDLE) {
            observe(frame);
            return withWrite != null && takeWithWrite(withWrite, frame);
        }
        if (frame.type() == 'V') {
            transaction = isAsking() ? transactionIn(frame.bytes()) : null;
        } else if (frame.type() == 'E' && frame.isFirst() && !BackendMessage.isFatal(frame)) {
            failure = BackendMessage.toError(frame.bytes());
        } else if (frame.type() != 'Z') {
            return false;
        } else if (transaction != null) {
            log(Buffer.buffer(WatchedWrite.TOP_LEVEL + transaction));
            transaction = null;
        } else {
            phase = Phase.IDLE;
        }
        return true;
    }

    private boolean takeWithWrite(ReplacedSync call, Frames frame) {
        if (frame.type() == 'Z') {
            logged = call.hasResult() && !hasSavepoint ? id : null;
            withWrite = null;
        }
        return call.take(frame);
    }

    /** After AND CHAIN, hasWorked and hasSavepoint are stale, which only costs a question. */
    private void observe(Frames frame) {
        if (frame.type() == 'Z' && frame.firstByte() == 'I') {
            hasWorked = false;
            hasChangedRows = false;
            hasSavepoint = false;
        } else if (frame.type() == 's' || frame.type() == 'V') {
            hasWorked = true;
        } else if (frame.type() == 'C' && frame.isFirst()) {
            String tag = frame.bytes().getString(Frames.HEADER_BYTES, frame.size() - 1);
            hasWorked |= !IDLE_TAGS.contains(tag);
            hasSavepoint |= tag.equals("SAVEPOINT");
            hasChangedRows &= !tag.equals("COMMIT") && !tag.equals("ROLLBACK");
            hasChangedRows |= !tag.endsWith(" 0")
                    && (tag.startsWith("INSERT ") || tag.startsWith("UPDATE ") || tag.startsWith("DELETE "));
        }
    }

    private void log(Buffer content) {
        toPostgres.add(WatchedCommit.message(id, content));
        phase = Phase.LOGGING;
    }

    /** The result has a length, which is negative for NULL, and then an xid8. */
    private static @Nullable String transactionIn(Buffer result) {
        return result.getInt(Frames.HEADER_BYTES) < 0
                ? null
                : Long.toString(result.getLong(Frames.HEADER_BYTES + Integer.BYTES));
    }
}
