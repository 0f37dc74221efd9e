package io.omnisql.postgres.protocol;

import static io.omnisql.postgres.protocol.Messages.appendCount;
import static io.omnisql.postgres.protocol.Messages.appendTexts;
import static io.omnisql.postgres.protocol.Messages.appendValues;
import static io.omnisql.postgres.protocol.Messages.begin;
import static io.omnisql.postgres.protocol.Messages.end;

import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds the messages that the node sends to PostgreSQL. Texts are {@linkplain Messages raw}. A text with a zero character, or more than
 * 65,535 values, cause a {@link ProtocolViolation}.
 */
public final class FrontendMessage {
    public static final Buffer SYNC = end(begin('S'));
    public static final Buffer FLUSH = end(begin('H'));
    public static final Buffer TERMINATE = end(begin('X'));

    /** The list of formats which says that all values are binary. An empty list means text. */
    public static final List<Integer> BINARY = List.of(1);

    private FrontendMessage() {}

    /** Query. */
    public static Buffer query(String sql) {
        return end(appendTexts(begin('Q'), sql));
    }

    /** Parse. PostgreSQL infers the types of further parameters. */
    public static Buffer parse(String statement, String sql, List<Integer> types) {
        Buffer parse = appendCount(appendTexts(begin('P'), statement, sql), types.size());
        types.forEach(parse::appendInt);
        return end(parse);
    }

    /** Bind for the unnamed portal. */
    public static Buffer bind(
            String statement, List<Integer> formats, List<byte @Nullable []> parameters, List<Integer> resultFormats) {
        Buffer bind = appendFormats(appendTexts(begin('B'), "", statement), formats);
        return end(appendFormats(appendValues(bind, parameters), resultFormats));
    }

    /** Describe for a statement (S) or a portal (P). */
    public static Buffer describe(char kind, String name) {
        return end(appendTexts(begin('D'), kind + name));
    }

    /** Execute for all rows of a portal. */
    public static Buffer execute(String portal) {
        return end(appendTexts(begin('E'), portal).appendInt(0));
    }

    /** Close for a statement (S) or a portal (P). */
    public static Buffer close(char kind, String name) {
        return end(appendTexts(begin('C'), kind + name));
    }

    /** FunctionCall with binary arguments and a binary result. */
    public static Buffer functionCall(int function, byte[]... arguments) {
        Buffer call = appendFormats(begin('F').appendInt(function), BINARY);
        return end(
                appendValues(call, Arrays.<byte @Nullable []>asList(arguments)).appendUnsignedShort(BINARY.getFirst()));
    }

    /** CopyFail. */
    public static Buffer copyFail(String reason) {
        return end(appendTexts(begin('f'), reason));
    }

    /** Parse, Bind, Describe and Execute for a session in UTF-8. The texts are not raw; null stands for NULL. */
    public static Buffer run(String sql, List<@Nullable String> parameters) {
        List<byte @Nullable []> values = new ArrayList<>(parameters.size());
        parameters.forEach(value -> values.add(value == null ? null : value.getBytes(StandardCharsets.UTF_8)));
        return parse("", Messages.raw(sql), List.of())
                .appendBuffer(bind("", List.of(), values, List.of()))
                .appendBuffer(describe('P', ""))
                .appendBuffer(execute(""));
    }

    private static Buffer appendFormats(Buffer message, List<Integer> formats) {
        appendCount(message, formats.size());
        formats.forEach(message::appendUnsignedShort);
        return message;
    }
}
