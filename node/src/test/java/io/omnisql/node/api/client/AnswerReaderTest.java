package io.omnisql.node.api.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.postgres.protocol.BackendEncoder;
import io.omnisql.node.postgres.protocol.BackendMessage;
import io.omnisql.node.postgres.protocol.BackendMessage.CommandComplete;
import io.omnisql.node.postgres.protocol.BackendMessage.DataRow;
import io.omnisql.node.postgres.protocol.BackendMessage.ErrorResponse;
import io.omnisql.node.postgres.protocol.BackendMessage.ReadyForQuery;
import io.omnisql.node.postgres.protocol.BackendMessage.TransactionStatus;
import io.omnisql.node.postgres.protocol.ErrorFields;
import io.omnisql.node.postgres.protocol.FrameSplitter;
import io.omnisql.node.postgres.protocol.Piece;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class AnswerReaderTest {
    private static final int BYTES_MAX = 100;
    private static final BackendMessage READY = new ReadyForQuery(TransactionStatus.IDLE);
    private static final BackendMessage COMPLETE = new CommandComplete("SELECT 2");

    private final AtomicInteger used = new AtomicInteger();
    private final AtomicInteger cancels = new AtomicInteger();
    private final AnswerReader reader =
            new AnswerReader(bytes -> used.addAndGet(bytes) <= BYTES_MAX, cancels::incrementAndGet);

    /** The messages arrive byte by byte, and then the session ends. */
    private Answer read(BackendMessage... messages) {
        var splitter = FrameSplitter.ofBackend(1 << 10, "D");
        for (BackendMessage message : messages) {
            for (byte next : BackendEncoder.encode(message)) {
                splitter.push(new byte[] {next});
                for (Piece piece = splitter.next(); piece != null; piece = splitter.next()) {
                    reader.take(piece);
                }
            }
        }
        reader.closed();
        return reader.answer().join();
    }

    private static DataRow row(String value) {
        return new DataRow(List.of(value.getBytes(StandardCharsets.UTF_8)));
    }

    private static ErrorResponse error(String sqlState) {
        return new ErrorResponse(ErrorFields.error(sqlState, "why"));
    }

    @Test
    void rowsBelongToTheirStatement() {
        var answer = (Answer.Committed) read(row("ä"), row("b"), COMPLETE, row("c"), COMPLETE, READY);

        assertThat(answer.results()).hasSize(2);
        assertThat(answer.results().getFirst().rows()).containsExactly(List.of("ä"), List.of("b"));
        assertThat(answer.results().getLast().rows()).containsExactly(List.of("c"));
    }

    @Test
    void errorBeforeReadyForQueryMeansNoEffect() {
        assertThat(read(COMPLETE, error("23505"), READY))
                .isEqualTo(new Answer.Failed(error("23505").fields(), 1));
    }

    @Test
    void outcomeIsUnknownIfTheSessionSaysSo() {
        assertThat(read(error("40003"), READY)).isEqualTo(new Answer.Unknown("why"));
    }

    @Test
    void outcomeIsUnknownIfAnErrorEndsTheSession() {
        assertThat(read(COMPLETE, error("57P01"))).isEqualTo(new Answer.Unknown("why"));
    }

    @Test
    void tooLargeResultIsCancelledOnce() {
        assertThat(read(row("x".repeat(2 * BYTES_MAX)), error("57014"), READY)).isEqualTo(new Answer.TooLarge(false));
        assertThat(cancels).hasValue(1);
    }

    @Test
    void tooLargeResultCountsAsCommittedIfTheCancelCameTooLate() {
        assertThat(read(row("x".repeat(2 * BYTES_MAX)), COMPLETE, READY)).isEqualTo(new Answer.TooLarge(true));
    }
}
