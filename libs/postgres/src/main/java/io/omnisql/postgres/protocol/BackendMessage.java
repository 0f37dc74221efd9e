package io.omnisql.postgres.protocol;

import static io.omnisql.postgres.protocol.Messages.appendTexts;
import static io.omnisql.postgres.protocol.Messages.appendValues;
import static io.omnisql.postgres.protocol.Messages.begin;
import static io.omnisql.postgres.protocol.Messages.end;
import static io.omnisql.postgres.protocol.Messages.raw;
import static io.omnisql.postgres.protocol.Messages.text;

import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds and reads the few messages of a server that the node does not just pass on. Texts are {@linkplain Messages raw}. */
public final class BackendMessage {
    public static final Buffer AUTHENTICATION_OK = end(begin('R').appendInt(0));

    private static final Buffer IDLE = end(begin('Z').appendString("I"));
    private static final Buffer IN_BLOCK = end(begin('Z').appendString("T"));
    private static final Buffer IN_FAILED_BLOCK = end(begin('Z').appendString("E"));

    /** After its name, a column has this many bytes in a RowDescription. */
    private static final int COLUMN_BYTES = 18;

    /** One column of a result: where it comes from, its type and its format code. Its name is read as UTF-8. */
    public record Column(String name, int table, int attribute, int type, int typeSize, int typeModifier, int format) {}

    private BackendMessage() {}

    /** ReadyForQuery with the status I, T or E. */
    public static Buffer ready(char status) {
        return status == 'I' ? IDLE : status == 'T' ? IN_BLOCK : IN_FAILED_BLOCK;
    }

    /** An ErrorResponse that ends a request. */
    public static Buffer error(SqlError error) {
        return report('E', "ERROR", error);
    }

    /** An ErrorResponse that ends the connection. */
    public static Buffer fatal(SqlError error) {
        return report('E', "FATAL", error);
    }

    /** A NoticeResponse with the severity WARNING. */
    public static Buffer warning(SqlError error) {
        return report('N', "WARNING", error);
    }

    /** ParameterStatus. */
    public static Buffer parameterStatus(String name, String value) {
        return end(appendTexts(begin('S'), name, value));
    }

    /** NegotiateProtocolVersion. The options are not raw. */
    public static Buffer negotiation(int newestVersion, List<String> unknownOptions) {
        Buffer negotiation = begin('v').appendInt(newestVersion).appendInt(unknownOptions.size());
        unknownOptions.forEach(option -> appendTexts(negotiation, raw(option)));
        return end(negotiation);
    }

    /** A DataRow with one text, which is not raw. */
    public static Buffer row(String value) {
        return end(appendValues(begin('D'), List.of(value.getBytes(StandardCharsets.UTF_8))));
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

    /** The values of a whole DataRow, read as UTF-8. */
    public static List<@Nullable String> texts(Buffer row) {
        List<@Nullable String> texts = new ArrayList<>();
        values(row).forEach(value -> texts.add(value == null ? null : new String(value, StandardCharsets.UTF_8)));
        return texts;
    }

    /** The columns of a whole RowDescription. */
    public static List<Column> columns(Buffer description) {
        List<Column> columns = new ArrayList<>();
        for (int at : columnOffsets(description)) {
            String name = text(description, at);
            Buffer fields = description.slice(at + name.length() + 1, description.length());
            columns.add(new Column(
                    Messages.utf8(name),
                    fields.getInt(0),
                    fields.getShort(4),
                    fields.getInt(6),
                    fields.getShort(10),
                    fields.getInt(12),
                    fields.getShort(16)));
        }
        return columns;
    }

    /** A copy of a whole RowDescription with all columns in text format. */
    public static Buffer inTextFormat(Buffer description) {
        Buffer copy = Buffer.buffer(description.getBytes());
        for (int at : columnOffsets(description)) {
            copy.setShort(nextColumn(description, at) - Short.BYTES, (short) 0);
        }
        return copy;
    }

    /** The fields of an ErrorResponse or NoticeResponse by their codes. */
    public static Map<Character, String> fields(Buffer message) {
        Map<Character, String> fields = new HashMap<>();
        int at = Frames.HEADER_BYTES;
        while (at < message.length() && message.getByte(at) != 0) {
            String value = text(message, at + 1);
            fields.put((char) message.getUnsignedByte(at), value);
            at += value.length() + 2;
        }
        return fields;
    }

    /** One of these fields; empty if there is none. */
    public static String field(Buffer message, char code) {
        int at = Frames.HEADER_BYTES;
        while (at < message.length() && message.getByte(at) != 0) {
            String value = text(message, at + 1);
            if (message.getUnsignedByte(at) == code) {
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

    /** A copy of a whole ErrorResponse whose hint, if it has one, ends with this text. All other bytes stay. */
    public static Buffer withLongerHint(Buffer error, String addition) {
        Buffer copy = begin('E');
        for (int at = Frames.HEADER_BYTES; at < error.length() && error.getByte(at) != 0; ) {
            String field = text(error, at);
            appendTexts(copy, field.startsWith("H") ? field + raw(addition) : field);
            at += field.length() + 1;
        }
        return end(copy.appendByte((byte) 0));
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
        return ErrorFields.of(message).toError();
    }

    private static Buffer report(char type, String severity, SqlError error) {
        Buffer report = appendTexts(
                begin(type), 'S' + severity, 'V' + severity, 'C' + error.sqlState(), 'M' + raw(error.message()));
        if (error.detail() != null) {
            appendTexts(report, 'D' + raw(error.detail()));
        }
        if (error.hint() != null) {
            appendTexts(report, 'H' + raw(error.hint()));
        }
        return end(report.appendByte((byte) 0));
    }

    private static List<Integer> columnOffsets(Buffer description) {
        List<Integer> offsets = new ArrayList<>();
        for (int at = Frames.HEADER_BYTES + Short.BYTES; at < description.length(); at = nextColumn(description, at)) {
            offsets.add(at);
        }
        return offsets;
    }

    private static int nextColumn(Buffer description, int at) {
        return at + text(description, at).length() + 1 + COLUMN_BYTES;
    }
}
