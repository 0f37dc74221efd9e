package io.omnisql.router.pushdown;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.router.statement.Parameters;
import io.omnisql.router.statement.Tokens;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Row;
import io.omnisql.router.wire.Sql;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Asks PostgreSQL what a text means, in a transaction that is rolled back. After a {@link SqlFailure} it answers nothing more. */
public final class Analysis implements AutoCloseable {
    private static final String TYPE_NAMES = """
            SELECT pg_catalog.format_type(id, modifier) FROM unnest($1::pg_catalog.oid[], $2::int[]) AS given (id, modifier)""";

    /** The types of a text's parameters, and its columns. */
    private record Description(List<Integer> parameters, List<BackendMessage.Column> columns) {}

    private final Backend session;
    private final Runnable giveBack;

    Analysis(Backend session, Runnable giveBack) {
        this.session = session;
        this.giveBack = giveBack;
    }

    Backend session() {
        return session;
    }

    /** The columns of a statement whose first parameters have these types. */
    public List<Column> columns(String sql, List<Integer> types) throws IOException {
        List<BackendMessage.Column> found = describe(sql, types).columns;
        List<Row> names = session.query(
                TYPE_NAMES,
                Sql.array(found.stream()
                        .map(column -> Integer.toUnsignedString(column.type()))
                        .toList()),
                Sql.array(found.stream()
                        .map(column -> Integer.toString(column.typeModifier()))
                        .toList()));
        return IntStream.range(0, found.size())
                .mapToObj(i -> new Column(found.get(i).name(), names.get(i).text(0)))
                .toList();
    }

    /**
     * The statement with constants of the same types in place of its parameters.
     *
     * @param memory reserves so many bytes, or throws
     */
    public Tokens inlined(Tokens statement, List<Integer> types, @Nullable Parameters parameters, LongConsumer memory)
            throws IOException {
        if (parameters == null || statement.count("$") == 0) {
            return statement;
        }
        memory.accept(parameters.bytes().length());
        List<Row> constants = constants(describe(statement.toString(), types).parameters, parameters);
        Tokens.Edit edit = statement.edit();
        for (int at = 0; at < statement.size(); at++) {
            if (statement.has(at, "$")) {
                // The lexer takes the dot of "$1.field" for a part of the number.
                String number = statement.text(at + 1);
                String constant = constants
                        .get(Integer.parseInt(number.replaceAll("\\D", "")) - 1)
                        .text(0);
                memory.accept(constant.length());
                edit.replace(at, at + 2, number.endsWith(".") ? constant + "." : constant);
            }
        }
        return Tokens.of(edit.toString());
    }

    private List<Row> constants(List<Integer> types, Parameters parameters) throws IOException {
        String query = IntStream.rangeClosed(1, types.size())
                .mapToObj(number -> constantOf("$" + number))
                .collect(Collectors.joining(", ", "SELECT pg_catalog.unnest(ARRAY[", "])"));
        session.send(FrontendMessage.parse("", query, types));
        session.send(Messages.message(
                'B',
                Buffer.buffer("\0\0").appendBuffer(parameters.withTextResult().bytes())));
        session.send(FrontendMessage.execute("").appendBuffer(FrontendMessage.SYNC));
        return session.finish();
    }

    /** An expression that gives the value of another as a typed constant. */
    static String constantOf(String expression) {
        return "pg_catalog.format('(%%L::%%s)', %1$s, pg_catalog.format_type(pg_catalog.pg_typeof(%1$s), -1))"
                .formatted(expression);
    }

    private Description describe(String sql, List<Integer> types) throws IOException {
        session.send(FrontendMessage.parse("", Messages.raw(sql), types));
        session.send(FrontendMessage.describe('S', "").appendBuffer(FrontendMessage.SYNC));
        List<Integer> parameters = new ArrayList<>();
        List<BackendMessage.Column> columns = List.of();
        Buffer error = null;
        for (char type = session.next(); type != 'Z'; type = session.next()) {
            switch (type) {
                case 't' -> {
                    Buffer message = session.message();
                    for (int at = Frames.HEADER_BYTES + Short.BYTES; at < message.length(); at += Integer.BYTES) {
                        parameters.add(message.getInt(at));
                    }
                }
                case 'T' -> columns = BackendMessage.columns(session.message());
                case 'E' -> error = session.error();
                default -> {}
            }
        }
        if (error != null) {
            throw new SqlFailure(BackendMessage.toError(error));
        }
        return new Description(parameters, columns);
    }

    @Override
    public void close() {
        session.rollBack();
        giveBack.run();
    }
}
