package io.omnisql.session.request;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.ProtocolViolation;
import io.omnisql.postgres.sql.Dialect;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.session.memory.MemoryBudget;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestReaderTest {
    private static final int BUDGET_BYTES = 6 << 20;
    private static final int LARGE_BYTES = 1 << 20;
    private static final int EMPTY_MESSAGE_BYTES = Frames.HEADER_BYTES + 4;
    private static final ClientSettings DEFAULTS = ClientSettings.defaults(ReadLevel.LEADER, Duration.ofSeconds(1));

    private final MemoryBudget budget = new MemoryBudget(BUDGET_BYTES);
    private final PreparedStatements prepared = new PreparedStatements(budget.open());
    private final RequestReader reader = new RequestReader(prepared, new RequestMemory(budget.open(), false), DEFAULTS);

    private static List<Request> read(RequestReader reader, Buffer bytes) {
        List<Request> parts = new ArrayList<>();
        for (int at = 0; at < bytes.length(); at += 60_000) {
            reader.add(bytes.getBuffer(at, Math.min(bytes.length(), at + 60_000)));
            for (Request part = reader.next(Dialect.STANDARD); part != null; part = reader.next(Dialect.STANDARD)) {
                parts.add(part);
            }
        }
        return parts;
    }

    private static Buffer run(String statement) {
        return FrontendMessage.bind(statement, List.of(), List.of(), List.of())
                .appendBuffer(FrontendMessage.execute(""));
    }

    @ParameterizedTest
    @CsvSource({
        "PBESQF, PBES Q F",
        "PBE, ''",
        "PBEHS, PBEHS",
        "PDH, PDH",
        "ddcS, ddc S",
        "PBEdcSX, PBE dc S X",
        "dd, dd"
    })
    void requestEndsWhereTheClientMayWaitForAnAnswer(String types, String expected) {
        Buffer bytes = Buffer.buffer();
        types.chars().forEach(type -> bytes.appendBuffer(Messages.message((char) type, Buffer.buffer(new byte[4]))));

        assertThat(read(reader, bytes).stream()
                        .map(part -> part.messages().stream()
                                .map(message -> ("" + message.type())
                                        .repeat(message.bytes().length() / EMPTY_MESSAGE_BYTES))
                                .collect(joining()))
                        .collect(joining(" ")))
                .isEqualTo(expected);
    }

    @Test
    void executeRunsTheStatementThatWasPreparedInThisOrAnEarlierRequest() {
        Buffer first = FrontendMessage.parse("w", "DELETE FROM t", List.of())
                .appendBuffer(run("w"))
                .appendBuffer(FrontendMessage.SYNC);
        Request defining = read(reader, first).getFirst();
        prepared.set("w", defining.messages().getFirst().prepared());
        reader.requestEnded(true);

        Request later = read(
                        reader, run("w").appendBuffer(run("other")).appendBuffer(FrontendMessage.query("EXECUTE w")))
                .getFirst();

        assertThat(defining.executed()).extracting(Statement::kind).containsExactly(Kind.WRITE);
        assertThat(later.executed()).extracting(Statement::kind).containsExactly(Kind.WRITE, Kind.OTHER, Kind.WRITE);
        assertThat(later.executed().getFirst()).isSameAs(defining.executed().getFirst());
    }

    @Test
    void largeRequestIsKeptWhileTheBudgetLastsAndStreamedOtherwise() {
        Buffer large = FrontendMessage.query("SELECT '" + "x".repeat(LARGE_BYTES) + "'");
        var other = new RequestReader(prepared, new RequestMemory(budget.open(), false), DEFAULTS);
        assertThat(read(reader, large.getBuffer(0, 100))).isEmpty();

        List<Request> streamed = read(other, large);
        List<Request> kept = read(reader, large.getBuffer(100, large.length()));

        assertThat(streamed).hasSizeGreaterThan(10).noneMatch(Request::isComplete);
        assertThat(streamed.getFirst().executed()).containsExactly(Statement.UNKNOWN);
        assertThat(kept).singleElement().matches(Request::isComplete);
        assertThat(read(other, large)).as("the memory is free again").hasSize(1);
    }

    @Test
    void idleSessionWaitsForTheMemoryOfAnotherRequest() {
        Buffer large = FrontendMessage.query("SELECT '" + "x".repeat(LARGE_BYTES) + "'");
        var memory = new RequestMemory(budget.open(), false);
        var idle = new RequestReader(prepared, memory, DEFAULTS);
        memory.setIdle(true);

        assertThat(read(reader, large.getBuffer(0, 100))).isEmpty();
        assertThat(read(idle, large.getBuffer(0, 8_000))).isEmpty();
        assertThat(memory.isWaiting()).isTrue();
        assertThat(read(reader, large.getBuffer(100, large.length()))).hasSize(1);

        assertThat(read(idle, large.getBuffer(8_000, large.length())))
                .singleElement()
                .matches(Request::isComplete);
        assertThat(budget.used()).isZero();
    }

    @Test
    void startOfTheNextMessageKeepsNoLargeRequestInMemory() {
        Buffer large = FrontendMessage.query("SELECT '" + "x".repeat(LARGE_BYTES) + "'");

        assertThat(read(reader, large.appendByte((byte) 'Q'))).hasSize(1);

        assertThat(reader.heapBytes()).isLessThan(1_000);
    }

    @Test
    void largeCopyDataBecomesSeveralWholeMessages() {
        Buffer data = Buffer.buffer("0123456789".repeat(50_000));

        Buffer joined = Buffer.buffer();
        for (Request part : read(reader, Messages.message('d', data))) {
            Buffer message = part.last().bytes();
            assertThat(message.getInt(1)).isEqualTo(message.length() - 1);
            joined.appendBuffer(Messages.body(message));
        }

        assertThat(joined).isEqualTo(data);
    }

    @Test
    void smallCopyDataMessagesThatArriveTogetherStayTogether() {
        Buffer rows = Buffer.buffer();
        for (int i = 0; i < 20_000; i++) {
            rows.appendBuffer(Messages.message('d', Buffer.buffer(i + "\n")));
        }

        List<Message> runs = read(reader, rows).stream()
                .flatMap(part -> part.messages().stream())
                .toList();

        assertThat(runs).hasSize(Math.ceilDiv(rows.length(), 60_000));
        assertThat(runs.stream().map(Message::bytes).reduce(Buffer.buffer(), Buffer::appendBuffer))
                .isEqualTo(rows);
    }

    @Test
    void unknownMessageIsRefusedByItsHeader() {
        assertThatThrownBy(() -> read(reader, Buffer.buffer("#").appendInt(1_000)))
                .isInstanceOf(ProtocolViolation.class);
    }

    @Test
    void preparedStatementsOfASessionAreLimitedAndCanBeTakenBack() {
        Buffer parse = FrontendMessage.parse("s", "SELECT '" + "x".repeat(LARGE_BYTES) + "'", List.of());
        Request defining =
                read(reader, parse.appendBuffer(FrontendMessage.SYNC)).getFirst();
        Prepared large = requireNonNull(defining.messages().getFirst().prepared());

        prepared.set("", large);
        assertThat(prepared.admit(defining))
                .as("the unnamed one does not count")
                .isTrue();

        prepared.set("s", large);
        assertThat(prepared.admit(defining)).isFalse();
        prepared.rollBack();

        assertThat(prepared.admit(defining)).isTrue();
        assertThat(prepared.all()).isEmpty();
    }
}
