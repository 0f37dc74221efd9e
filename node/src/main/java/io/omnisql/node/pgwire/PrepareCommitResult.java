package io.omnisql.node.pgwire;

import io.omnisql.node.changes.Change.SequencePosition;
import io.omnisql.node.pgprotocol.BackendMessage.ErrorResponse;
import io.omnisql.node.pgprotocol.ErrorFields;
import io.omnisql.node.pgprotocol.SqlState;
import io.omnisql.node.transaction.TransactionSession;
import io.omnisql.node.transaction.TransactionSession.Prepared;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of the SQL function {@code omnisql.prepare_commit}. It has no rows if the transaction has written nothing. */
record PrepareCommitResult(List<List<String>> rows) {
    private static final String PREPARE = "SELECT * FROM omnisql.prepare_commit($1, $2)";
    private static final ErrorFields OPEN_SAVEPOINT = ErrorFields.error(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "cannot commit within a savepoint after DECLARE WITH HOLD, or with a deferrable trigger on a temporary table")
            .withHint("Release all savepoints before COMMIT. With JDBC's autosave, set cleanupSavepoints=true.");
    private static final int BYTEA = 17;
    private static final int INT8 = 20;

    /** Checks deferred constraints and calls the function. Fails with {@link HiddenCall.Failed}. */
    static Future<PrepareCommitResult> ask(PgSession session, byte[] token, long fence) {
        // The client gets the notices of its deferred triggers.
        Future<?> checked =
                HiddenCall.sendFirst(session.backend(), TransactionSession.CHECK_CONSTRAINTS, session::reply);
        Future<List<List<String>>> prepared = HiddenCall.sendNext(
                session.backend(),
                PREPARE,
                List.of(BYTEA, INT8),
                List.of(HiddenCall.bytea(token), Long.toString(fence)));
        session.backend().flush();
        // If the check fails, the error of the second statement only says that the transaction has failed.
        return checked.compose(ignored -> prepared.recover(PrepareCommitResult::forClient))
                .map(PrepareCommitResult::new);
    }

    /** The cheaper check for a transaction that the node has not admitted. Fails like {@link #ask}. */
    static Future<Boolean> hasWritten(PgSession session) {
        var answer = HiddenCall.send(session.backend(), "SELECT omnisql.has_written()", List.of(), List.of());
        session.backend().flush();
        return answer.recover(PrepareCommitResult::forClient)
                .map(rows -> rows.getFirst().getFirst().equals("t"));
    }

    /** Removes the call stack from an error, because it shows only functions of the node. */
    private static Future<List<List<String>>> forClient(Throwable failure) {
        if (!(failure instanceof HiddenCall.Failed failed)) {
            return Future.failedFuture(failure);
        }
        ErrorFields error = failed.error().sqlState().equals("25001")
                ? OPEN_SAVEPOINT
                : failed.error().withoutContext();
        return Future.failedFuture(new HiddenCall.Failed(error, Answers.encoded(new ErrorResponse(error))));
    }

    boolean isSerializable() {
        return !rows.isEmpty() && rows.getFirst().get(6).equals("t");
    }

    /** @param name the transaction's name after PREPARE TRANSACTION; null if it is still open in its session */
    Prepared toPrepared(@Nullable String name) {
        if (rows.isEmpty()) {
            return name == null ? new Prepared.Unchanged() : new Prepared.LocksOnly(name);
        }
        List<SequencePosition> sequences = new ArrayList<>();
        for (List<String> row : rows) {
            if (!row.get(3).isEmpty()) {
                sequences.add(new SequencePosition(
                        row.get(2),
                        row.get(3),
                        Long.parseLong(row.get(4)),
                        row.get(5).equals("t"),
                        Long.parseLong(row.get(1))));
            }
        }
        return new Prepared.Written(Long.parseLong(rows.getFirst().getFirst()), sequences, name);
    }
}
