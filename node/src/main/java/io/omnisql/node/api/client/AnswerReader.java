package io.omnisql.node.api.client;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.BackendMessage.Column;
import io.omnisql.postgres.protocol.ErrorFields;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.Outbox;
import io.omnisql.postgres.protocol.SqlState;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Collects the messages that answer one request, up to ReadyForQuery. Runs on the session's event loop. */
final class AnswerReader {
    private static final int CHUNK_BYTES = 64 << 10;

    private final CompletableFuture<TransactionEnd> answer = new CompletableFuture<>();
    private final MessageCosts costs;
    private final Predicate<Frames> filter;
    private final List<Result> results = new ArrayList<>();
    private @Nullable List<Column> columns;
    private final Outbox rows = new Outbox();
    private List<Buffer> chunks = new ArrayList<>();
    private List<ErrorFields> notices = new ArrayList<>();
    private @Nullable ErrorFields error;
    private boolean isTooLarge;

    /** {@code cancel} is called once when the results no longer fit. */
    AnswerReader(ResultSpace memory, Runnable cancel) {
        this.costs = new MessageCosts(memory);
        this.filter = frame -> admits(frame, memory, cancel);
    }

    /** Keeps what the limit admits, and lets the request run to its end. */
    AnswerReader(RowLimit limit) {
        this.costs = limit.costs();
        this.filter = limit::admits;
    }

    /** Never completes exceptionally. */
    CompletableFuture<TransactionEnd> answer() {
        return answer;
    }

    /** Reserves the memory for a large message that is no row, before it is collected. */
    boolean expectLarge(int bytes) {
        return costs.reserveText(bytes);
    }

    /** Takes the next message, or a piece of a row. */
    void take(Frames frame) {
        if ("DTN".indexOf(frame.type()) >= 0 && !filter.test(frame)) {
            return;
        }
        switch (frame.type()) {
            case 'D' -> {
                frame.passTo(rows);
                if (rows.size() >= CHUNK_BYTES) {
                    endChunk();
                }
            }
            case 'T' -> columns = BackendMessage.columns(frame.bytes());
            case 'N' -> notices.add(ErrorFields.of(frame.bytes()));
            case 'C' -> {
                endChunk();
                String command = Messages.text(frame.bytes(), Frames.HEADER_BYTES);
                results.add(new Result(command, columns, decoded(chunks), notices));
                columns = null;
                chunks = new ArrayList<>();
                notices = new ArrayList<>();
            }
            case 'E' -> error = ErrorFields.of(frame.bytes());
            case 'Z' -> answer.complete(ended());
            default -> {} // The other messages contain no part of a result.
        }
    }

    /** The copy has no spare capacity, and keeps no other messages alive. */
    private void endChunk() {
        chunks.add(rows.take().copy());
    }

    /** Decodes a chunk of DataRow messages only when it is needed, because decoded rows can take twenty times the memory. */
    private static Iterable<List<byte @Nullable []>> decoded(List<Buffer> chunks) {
        return () -> {
            var frames = new Frames();
            return chunks.stream()
                    .<List<byte @Nullable []>>mapMulti((chunk, rows) -> {
                        frames.add(chunk);
                        while (frames.next(Integer.MAX_VALUE)) {
                            rows.accept(BackendMessage.values(frames.bytes()));
                        }
                    })
                    .iterator();
        };
    }

    /** Results that do not fit are dropped at once. Otherwise requests that grow side by side would all fail. */
    private boolean admits(Frames frame, ResultSpace memory, Runnable cancel) {
        if (!isTooLarge && frame.isFirst() && !costs.reserve(frame)) {
            isTooLarge = true;
            results.clear();
            chunks.clear();
            notices.clear();
            memory.release();
            cancel.run();
        }
        return !isTooLarge;
    }

    private TransactionEnd ended() {
        if (error != null && error.sqlState().equals(SqlState.STATEMENT_COMPLETION_UNKNOWN)) {
            return new TransactionEnd.Unknown(error.message());
        }
        if (isTooLarge) {
            return new TransactionEnd.TooLarge(error == null);
        }
        return error == null ? new TransactionEnd.Committed(results) : new TransactionEnd.Failed(error, results.size());
    }

    /** A message that is no row does not fit, so the rest of the answer cannot be read. */
    void overflowed() {
        answer.complete(new TransactionEnd.Unknown("an error or a notice is too large for the node's free memory"));
    }

    /** The session has ended. Without ReadyForQuery even an error proves nothing: it may have ended the session during the commit. */
    void closed() {
        answer.complete(new TransactionEnd.Unknown(error == null ? "the session has ended" : error.message()));
    }
}
