package io.omnisql.node.api.client;

import io.omnisql.node.postgres.protocol.BackendDecoder;
import io.omnisql.node.postgres.protocol.BackendMessage;
import io.omnisql.node.postgres.protocol.BackendMessage.Column;
import io.omnisql.node.postgres.protocol.BackendMessage.CommandComplete;
import io.omnisql.node.postgres.protocol.BackendMessage.ErrorResponse;
import io.omnisql.node.postgres.protocol.BackendMessage.NoticeResponse;
import io.omnisql.node.postgres.protocol.BackendMessage.ReadyForQuery;
import io.omnisql.node.postgres.protocol.BackendMessage.RowDescription;
import io.omnisql.node.postgres.protocol.ErrorFields;
import io.omnisql.node.postgres.protocol.Piece;
import io.omnisql.node.postgres.protocol.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Collects the messages that answer one request, up to ReadyForQuery. Runs on the session's event loop. */
final class AnswerReader {
    private final CompletableFuture<Answer> answer = new CompletableFuture<>();
    private final IntPredicate memory;
    private final Runnable cancel;
    private final List<Result> results = new ArrayList<>();
    private @Nullable List<Column> columns;
    private Rows rows = new Rows();
    private List<ErrorFields> notices = new ArrayList<>();
    private @Nullable ErrorFields error;
    private boolean isTooLarge;

    /**
     * Reads nothing yet.
     *
     * @param memory reserves this many bytes for results, or returns false
     * @param cancel called once when the results no longer fit
     */
    AnswerReader(IntPredicate memory, Runnable cancel) {
        this.memory = memory;
        this.cancel = cancel;
    }

    /** Never completes exceptionally. */
    CompletableFuture<Answer> answer() {
        return answer;
    }

    /** Takes the next message, or the next bytes of rows. */
    void take(Piece piece) {
        if (piece instanceof Piece.Passing(var bytes) && reserve(bytes.remaining())) {
            rows.add(bytes);
        } else if (piece instanceof Piece.Frame frame) {
            take(
                    BackendDecoder.UTF_8.decode(frame.type(), frame.body()),
                    frame.bytes().remaining());
        }
    }

    private void take(BackendMessage message, int bytes) {
        switch (message) {
            case RowDescription description when reserve(bytes) -> columns = description.columns();
            case NoticeResponse notice when reserve(bytes) -> notices.add(notice.fields());
            case CommandComplete(String tag) -> {
                results.add(new Result(tag, columns, rows, notices));
                columns = null;
                rows = new Rows();
                notices = new ArrayList<>();
            }
            case ErrorResponse(ErrorFields fields) -> error = fields;
            case ReadyForQuery _ -> answer.complete(ended());
            default -> {} // The other messages contain no part of a result.
        }
    }

    private boolean reserve(int bytes) {
        if (!isTooLarge && !memory.test(bytes)) {
            isTooLarge = true;
            cancel.run();
        }
        return !isTooLarge;
    }

    private Answer ended() {
        if (error != null && error.sqlState().equals(SqlState.STATEMENT_COMPLETION_UNKNOWN)) {
            return new Answer.Unknown(error.message());
        }
        if (isTooLarge) {
            return new Answer.TooLarge(error == null);
        }
        return error == null ? new Answer.Committed(results) : new Answer.Failed(error, results.size());
    }

    /** The session has ended. Without ReadyForQuery even an error proves nothing: it may have ended the session during the commit. */
    void closed() {
        answer.complete(new Answer.Unknown(error == null ? "the session has ended" : error.message()));
    }
}
