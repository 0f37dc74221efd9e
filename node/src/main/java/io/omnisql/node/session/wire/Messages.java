package io.omnisql.node.session.wire;

import io.omnisql.node.postgres.protocol.BackendEncoder;
import io.omnisql.node.postgres.protocol.BackendMessage;
import io.omnisql.node.postgres.protocol.ErrorFields;
import io.omnisql.node.postgres.protocol.FrontendEncoder;
import io.omnisql.node.postgres.protocol.FrontendMessage;
import io.omnisql.node.postgres.protocol.SqlError;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds and reads the few messages that the node does not just pass on. A client may use any encoding, so texts are <em>raw</em>: each
 * character stands for one byte.
 */
public final class Messages {
    public static final Buffer SYNC = message('S', Buffer.buffer());
    public static final Buffer FLUSH = message('H', Buffer.buffer());
    public static final Buffer TERMINATE = message('X', Buffer.buffer());

    private static final Buffer IDLE = message('Z', Buffer.buffer("I"));

    private Messages() {}

    /** A message with this body. */
    public static Buffer message(char type, Buffer body) {
        return Buffer.buffer(Frames.HEADER_BYTES + body.length())
                .appendByte((byte) type)
                .appendInt(Integer.BYTES + body.length())
                .appendBuffer(body);
    }

    /** The body of a whole message. */
    public static Buffer body(Buffer message) {
        return message.slice(Frames.HEADER_BYTES, message.length());
    }

    /** Encodes a message of the client's side, with texts in UTF-8. */
    public static Buffer encode(FrontendMessage message) {
        return Buffer.buffer(FrontendEncoder.encode(message));
    }

    /** Encodes a message of the server's side, with texts in UTF-8. */
    public static Buffer answer(BackendMessage message) {
        return Buffer.buffer(BackendEncoder.encode(message));
    }

    /** ReadyForQuery with the status I, T or E. */
    public static Buffer ready(char status) {
        return status == 'I' ? IDLE : message('Z', Buffer.buffer().appendByte((byte) status));
    }

    /** An ErrorResponse that ends a request. */
    public static Buffer error(SqlError error) {
        return answer(new BackendMessage.ErrorResponse(fields("ERROR", error)));
    }

    /** An ErrorResponse that ends the connection. */
    public static Buffer fatal(SqlError error) {
        return answer(new BackendMessage.ErrorResponse(fields("FATAL", error)));
    }

    /** A NoticeResponse with the severity WARNING. */
    public static Buffer warning(SqlError error) {
        return answer(new BackendMessage.NoticeResponse(fields("WARNING", error)));
    }

    private static ErrorFields fields(String severity, SqlError error) {
        return ErrorFields.notice(severity, error.sqlState(), error.message())
                .withDetail(error.detail())
                .withHint(error.hint());
    }

    /** A Query message with a raw text. */
    public static Buffer query(String sql) {
        return message('Q', terminated(sql));
    }

    /** A Parse message with raw texts, and the types of the parameters. */
    public static Buffer parse(String statement, String sql, List<Integer> types) {
        Buffer body = terminated(statement).appendBuffer(terminated(sql)).appendUnsignedShort(types.size());
        types.forEach(body::appendInt);
        return message('P', body);
    }

    /** A Close message for a statement (S) or a portal (P). */
    public static Buffer close(char kind, String name) {
        return message('C', terminated(kind + name));
    }

    /** A Describe message for a portal. */
    public static Buffer describePortal(String name) {
        return message('D', terminated('P' + name));
    }

    /** A ParameterStatus with raw texts. */
    public static Buffer parameterStatus(String name, String value) {
        return message('S', terminated(name).appendBuffer(terminated(value)));
    }

    /** A DataRow with one text. */
    public static Buffer row(String value) {
        return answer(new BackendMessage.DataRow(List.of(value.getBytes(StandardCharsets.UTF_8))));
    }

    /** The values of a whole DataRow. */
    public static List<byte @Nullable []> values(Buffer row) {
        List<byte @Nullable []> values = new ArrayList<>();
        int at = Frames.HEADER_BYTES + Short.BYTES;
        while (at < row.length()) {
            int length = row.getInt(at);
            at += Integer.BYTES;
            if (length > row.length() - at) {
                throw new IndexOutOfBoundsException("A value is longer than its row");
            }
            values.add(length < 0 ? null : row.getBytes(at, at + length));
            at += Math.max(length, 0);
        }
        return values;
    }

    /** The raw text from this offset to the next zero byte, or to the end of a message that is cut. */
    public static String text(Buffer message, int offset) {
        int end = offset;
        while (end < message.length() && message.getByte(end) != 0) {
            end++;
        }
        return end == offset ? "" : new String(message.getBytes(offset, end), StandardCharsets.ISO_8859_1);
    }

    /** The raw field with this code of an ErrorResponse or NoticeResponse; empty if there is none. */
    public static String field(Buffer message, char code) {
        int at = Frames.HEADER_BYTES;
        while (at < message.length() && message.getByte(at) != 0) {
            String value = text(message, at + 1);
            if (message.getByte(at) == code) {
                return value;
            }
            at += value.length() + 2;
        }
        return "";
    }

    /** The SQLSTATE of an ErrorResponse or NoticeResponse. */
    public static String sqlState(Buffer message) {
        return field(message, 'C');
    }

    /** Whether the current frame starts an error with which PostgreSQL ends the session. */
    public static boolean isFatal(Frames frame) {
        if (frame.type() != 'E' || !frame.isFirst()) {
            return false;
        }
        String severity = field(frame.bytes(), 'V');
        return severity.equals("FATAL") || severity.equals("PANIC");
    }

    /** The content of an ErrorResponse, read as UTF-8. */
    public static SqlError toError(Buffer message) {
        String detail = utf8(field(message, 'D'));
        String hint = utf8(field(message, 'H'));
        return new SqlError(
                sqlState(message),
                utf8(field(message, 'M')),
                detail.isEmpty() ? null : detail,
                hint.isEmpty() ? null : hint);
    }

    /** Reads a raw text as UTF-8. */
    public static String utf8(String raw) {
        return new String(raw.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    private static Buffer terminated(String raw) {
        return Buffer.buffer(raw.getBytes(StandardCharsets.ISO_8859_1)).appendByte((byte) 0);
    }
}
