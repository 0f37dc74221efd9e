package io.omnisql.node.api.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.ErrorFields;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlError;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class AnswerReaderTest {
    private static final int BYTES_MAX = 100;
    private static final Buffer READY = BackendMessage.ready('I');
    private static final Buffer COMPLETE = Messages.message('C', Buffer.buffer("SELECT 2\0"));

    private final AtomicInteger used = new AtomicInteger();
    private final AtomicInteger cancels = new AtomicInteger();
    private final AnswerReader reader =
            new AnswerReader(bytes -> used.addAndGet(bytes) <= BYTES_MAX, cancels::incrementAndGet);

    /** The messages arrive byte by byte, and then the session ends. */
    private TransactionEnd read(Buffer... messages) {
        var frames = new Frames();
        for (Buffer message : messages) {
            for (int at = 0; at < message.length(); at++) {
                frames.add(message.getBuffer(at, at + 1));
                while (frames.next(0)) {
                    reader.take(frames);
                }
            }
        }
        reader.closed();
        return reader.answer().join();
    }

    private static Buffer row(String value) {
        return BackendMessage.row(value);
    }

    private static Buffer error(String sqlState) {
        return BackendMessage.error(SqlError.of(sqlState, "why"));
    }

    @Test
    void rowsBelongToTheirStatement() {
        var answer = (TransactionEnd.Committed) read(row("ä"), row("b"), COMPLETE, row("c"), COMPLETE, READY);

        assertThat(answer.results()).hasSize(2);
        assertThat(answer.results().getFirst().rows()).containsExactly(List.of("ä"), List.of("b"));
        assertThat(answer.results().getLast().rows()).containsExactly(List.of("c"));
    }

    @Test
    void rowsMaySpanChunks() {
        String large = "x".repeat(100_000);
        used.set(Integer.MIN_VALUE);

        var answer = (TransactionEnd.Committed) read(row("a"), row(large), row(large), row("b"), COMPLETE, READY);

        assertThat(answer.results().getFirst().rows())
                .containsExactly(List.of("a"), List.of(large), List.of(large), List.of("b"));
    }

    @Test
    void errorBeforeReadyForQueryMeansNoEffect() {
        assertThat(read(COMPLETE, error("23505"), READY))
                .isEqualTo(new TransactionEnd.Failed(ErrorFields.error("23505", "why"), 1));
    }

    @Test
    void outcomeIsUnknownIfTheSessionSaysSo() {
        assertThat(read(error("40003"), READY)).isEqualTo(new TransactionEnd.Unknown("why"));
    }

    @Test
    void outcomeIsUnknownIfAnErrorEndsTheSession() {
        assertThat(read(COMPLETE, error("57P01"))).isEqualTo(new TransactionEnd.Unknown("why"));
    }

    @Test
    void tooLargeResultIsCancelledOnce() {
        assertThat(read(row("x".repeat(2 * BYTES_MAX)), error("57014"), READY))
                .isEqualTo(new TransactionEnd.TooLarge(false));
        assertThat(cancels).hasValue(1);
    }

    @Test
    void tooLargeResultCountsAsCommittedIfTheCancelCameTooLate() {
        assertThat(read(row("x".repeat(2 * BYTES_MAX)), COMPLETE, READY)).isEqualTo(new TransactionEnd.TooLarge(true));
    }
}
