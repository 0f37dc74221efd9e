package io.omnisql.node.pgwire;

import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.pgprotocol.BackendDecoder;
import io.omnisql.node.pgprotocol.BackendMessage.ErrorResponse;
import io.omnisql.node.pgprotocol.BackendMessage.ReadyForQuery;
import io.omnisql.node.pgprotocol.BackendMessage.TransactionStatus;
import io.omnisql.node.pgprotocol.ErrorFields;
import io.omnisql.node.pgprotocol.FrontendEncoder;
import io.omnisql.node.pgprotocol.FrontendMessage.Query;
import io.omnisql.node.pgprotocol.Piece;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * BEGIN, COMMIT or ROLLBACK that the node itself sends in the client's PostgreSQL session. The client gets no answer to it.
 *
 * <p>PostgreSQL can cancel these, too, when a cancellation arrives later than the statement that it was meant for. A cancelled COMMIT or
 * ROLLBACK leaves a failed transaction block open, so ROLLBACK is sent again.
 */
final class HiddenCommit extends Reply {
    /** More cancellations in a row are an attack. The session then ends. */
    private static final int ATTEMPTS_MAX = 20;

    private static final String FAILING = "ROLLBACK; BEGIN; ROLLBACK TO SAVEPOINT omnisql_ended_the_transaction";
    private static final String NO_SUCH_SAVEPOINT = "3B001";

    private final Promise<Ended> promise = Promise.promise();
    private @Nullable SqlError failure;
    private TransactionStatus status = TransactionStatus.IDLE;

    private HiddenCommit() {
        super(Kind.QUERY);
    }

    /**
     * PostgreSQL's answer.
     *
     * @param failure PostgreSQL's error; null after success
     */
    record Ended(@Nullable SqlError failure, TransactionStatus status) {}

    /** Sends the statement at once, together with the buffered messages. Afterwards no failed transaction block is open. */
    static Future<Ended> send(BackendLink backend, String sql) {
        return once(backend, sql).compose(answer -> leaveFailedBlock(backend, answer, ATTEMPTS_MAX));
    }

    private static Future<Ended> leaveFailedBlock(BackendLink backend, Ended answer, int attempts) {
        if (answer.status != TransactionStatus.FAILED) {
            return Future.succeededFuture(answer);
        }
        return attempts == 0
                ? Future.failedFuture("ROLLBACK was cancelled again and again")
                : once(backend, "ROLLBACK")
                        .compose(next ->
                                leaveFailedBlock(backend, new Ended(answer.failure, next.status), attempts - 1));
    }

    /**
     * Rolls back the open transaction, if there is one, and leaves the session in a failed transaction block, as after any error. An error
     * alone would end only the innermost savepoint: the client could roll back to an outer savepoint, whose locks are still held.
     */
    static Future<Void> failBlock(BackendLink backend) {
        return failBlock(backend, ATTEMPTS_MAX);
    }

    private static Future<Void> failBlock(BackendLink backend, int attempts) {
        return once(backend, FAILING).compose(answer -> {
            if (answer.failure != null && answer.failure.sqlState().equals(NO_SUCH_SAVEPOINT)) {
                return Future.succeededFuture();
            }
            return attempts == 0
                    ? Future.failedFuture("ROLLBACK was cancelled again and again")
                    : failBlock(backend, attempts - 1);
        });
    }

    private static Future<Ended> once(BackendLink backend, String sql) {
        var reply = new HiddenCommit();
        backend.send(ByteBuffer.wrap(FrontendEncoder.encode(new Query(sql))), reply);
        backend.flush();
        return reply.promise.future();
    }

    @Override
    void frame(Piece.Frame frame) {
        // A notice is discarded: the client did not send this statement.
        if (frame.type() == 'Z') {
            status = ((ReadyForQuery) BackendDecoder.UTF_8.decode(frame.type(), frame.body())).status();
        }
    }

    @Override
    void passing(ByteBuffer bytes) {}

    @Override
    void failed(Piece.Frame frame) {
        if (BackendDecoder.UTF_8.decode(frame.type(), frame.body()) instanceof ErrorResponse response) {
            ErrorFields fields = response.fields();
            failure = new SqlError(
                    fields.sqlState(),
                    fields.message(),
                    fields.byCode().get('D'),
                    fields.byCode().get('H'));
        }
    }

    @Override
    void lost() {
        promise.tryFail("the session of PostgreSQL was lost");
    }

    @Override
    void completed() {
        promise.complete(new Ended(failure, status));
    }
}
