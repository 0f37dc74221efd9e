package io.omnisql.node.api.console;

import io.omnisql.node.api.client.LocalClient;
import io.omnisql.node.api.client.Result;
import io.omnisql.node.api.client.ResultSpace;
import io.omnisql.node.api.client.RowLimit;
import io.omnisql.node.api.client.TransactionEnd;
import io.omnisql.node.api.console.ScriptAnswer.Column;
import io.omnisql.node.api.console.ScriptAnswer.Notice;
import io.omnisql.node.api.console.ScriptAnswer.StatementError;
import io.omnisql.node.api.console.ScriptAnswer.StatementResult;
import io.omnisql.node.api.console.ScriptOutcomes.Outcome;
import io.omnisql.node.api.http.BuiltInType;
import io.omnisql.node.api.http.Rows;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.protocol.ErrorFields;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.sql.Classifier;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The statements of a text. They run as in psql with ON_ERROR_STOP: one by one, each with its own commit unless a block is open. */
final class ConsoleScript {
    static final int STATEMENTS_MAX = 1_000;
    private static final Duration RUN_MAX = Duration.ofMinutes(10);
    private static final double NANOS_PER_MILLI = 1e6;

    private final List<Part> parts;

    /** A statement with the comments before it, which may set its read level. Offsets are in the script, in UTF-16 units. */
    private record Part(String sql, List<String> head, int offset, int statementOffset) {
        /** PostgreSQL counts code points from 1. */
        int offsetOf(@Nullable String position) {
            if (position == null) {
                return statementOffset;
            }
            int codePoints = Math.clamp(Long.parseLong(position) - 1, 0, sql.codePointCount(0, sql.length()));
            return offset + sql.offsetByCodePoints(0, codePoints);
        }
    }

    private ConsoleScript(List<Part> parts) {
        this.parts = parts;
    }

    /** Splits a text. Refuses it if it has no statement, too many, or one that the console cannot run. */
    static ConsoleScript parse(String sql) throws CallRefusal {
        byte[] text = sql.getBytes(StandardCharsets.UTF_8);
        List<Classifier.Span> spans = Classifier.split(text, STATEMENTS_MAX + 1);
        if (spans.isEmpty() || spans.size() > STATEMENTS_MAX) {
            throw CallRefusal.badRequest("a script must have from 1 to " + STATEMENTS_MAX + " statements");
        }
        List<Part> parts = new ArrayList<>();
        int endBytes = 0;
        int end = 0;
        for (Classifier.Span span : spans) {
            if (span.head().getFirst().equals("copy")) {
                throw CallRefusal.badRequest(
                        "the console cannot run COPY: use SELECT and export the result, or use psql");
            }
            int offset = end + decode(text, endBytes, span.commentsStart()).length();
            int commentsLength =
                    decode(text, span.commentsStart(), span.start()).length();
            var part = new Part(
                    decode(text, span.commentsStart(), span.end()), span.head(), offset, offset + commentsLength);
            parts.add(part);
            endBytes = span.end();
            end = offset + part.sql.length();
        }
        return new ConsoleScript(parts);
    }

    private static String decode(byte[] text, int from, int to) {
        return new String(text, from, to - from, StandardCharsets.UTF_8);
    }

    /**
     * Runs the statements until one fails, for at most ten minutes. The caller closes the client, which rolls an open block back.
     *
     * @param memory for the results; those that do not fit are cut
     */
    ScriptAnswer run(LocalClient client, int rowsMax, ResultSpace memory, BooleanSupplier isCancelled) {
        long start = System.nanoTime();
        BooleanSupplier isUnwanted = () -> isCancelled.getAsBoolean() || System.nanoTime() - start > RUN_MAX.toNanos();
        List<StatementResult> results = new ArrayList<>();
        var outcomes = new ScriptOutcomes(parts.size());
        StatementError error = null;
        for (int index = 0; index < parts.size() && error == null; index++) {
            Part part = parts.get(index);
            var limit = new RowLimit(rowsMax, memory);
            long sent = System.nanoTime();
            TransactionEnd answer = isUnwanted.getAsBoolean()
                    ? new TransactionEnd.Failed(
                            ErrorFields.error(SqlState.QUERY_CANCELED, "the script was cancelled"), 0)
                    : client.execute(part.sql, limit, isUnwanted);
            switch (answer) {
                case TransactionEnd.Committed(List<Result> done) -> {
                    results.add(describe(done.getFirst(), client.answeredBy(), sent, limit));
                    outcomes.succeeded(index, part.head, done.getFirst().command(), client.isInBlock());
                }
                case TransactionEnd.Failed(ErrorFields fields, int _) -> {
                    error = describe(fields, part, index);
                    outcomes.failed(index);
                }
                case TransactionEnd.Unknown(String reason) -> {
                    error = unknown(reason, part, index);
                    outcomes.lost(index);
                }
                case TransactionEnd.TooLarge _ ->
                    throw new IllegalStateException("A limit of rows cuts a large result");
            }
        }
        List<Outcome> all = outcomes.all();
        return new ScriptAnswer(
                results,
                all.stream().map(NodeReport::text).toList(),
                error,
                client.isInBlock() && !all.contains(Outcome.UNKNOWN),
                millisSince(start));
    }

    private static StatementResult describe(Result result, @Nullable NodeId node, long sentNanos, RowLimit limit) {
        var columns = result.columns();
        return new StatementResult(
                result.command(),
                node == null ? null : node.value(),
                millisSince(sentNanos),
                columns == null
                        ? null
                        : columns.stream()
                                .map(column -> new Column(column.name(), BuiltInType.name(column.type())))
                                .toList(),
                Rows.asTexts(result),
                limit.cut().map(NodeReport::text).orElse(null),
                result.notices().stream()
                        .map(notice -> new Notice(notice.severity(), notice.message()))
                        .toList());
    }

    private static StatementError describe(ErrorFields error, Part part, int index) {
        int offset = part.offsetOf(error.byCode().get('P'));
        return new StatementError(error.sqlState(), error.message(), error.detail(), error.hint(), index, offset);
    }

    private static StatementError unknown(String reason, Part part, int index) {
        return new StatementError(
                SqlState.STATEMENT_COMPLETION_UNKNOWN,
                "the outcome of the statement is unknown",
                reason,
                "It may have taken effect, or still do so. Check that before you repeat it.",
                index,
                part.statementOffset);
    }

    private static double millisSince(long startNanos) {
        return (System.nanoTime() - startNanos) / NANOS_PER_MILLI;
    }
}
