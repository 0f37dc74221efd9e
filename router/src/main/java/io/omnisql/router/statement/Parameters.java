package io.omnisql.router.statement;

import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.sql.Dialect;
import io.omnisql.postgres.sql.Lexer;
import io.omnisql.postgres.sql.Lexer.Token;
import io.omnisql.router.wire.Sql;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The part of a Bind message after its names: formats, values, and formats of the result. A malformed one throws when it is read. */
public record Parameters(Buffer bytes) {
    /** No parameters, and a result in text format. */
    public static final Parameters NONE = new Parameters(Buffer.buffer(new byte[3 * Short.BYTES]));

    /** One parameter, for a result in text format. */
    public static Parameters ofText(String value) {
        Buffer text = Buffer.buffer(value);
        return new Parameters(Buffer.buffer()
                .appendUnsignedShort(0) // Formats of parameters.
                .appendUnsignedShort(1)
                .appendInt(text.length())
                .appendBuffer(text)
                .appendUnsignedShort(0)); // Formats of columns.
    }

    /** The arguments of a FunctionCall. They differ only in that the format of the result has no count before it. */
    public static Parameters ofFunctionCall(Buffer message) {
        int start = Frames.HEADER_BYTES + Integer.BYTES;
        int resultFormat = message.length() - Short.BYTES;
        Objects.checkIndex(start, resultFormat);
        return new Parameters(Buffer.buffer(message.length())
                .appendBuffer(message, start, resultFormat - start)
                .appendUnsignedShort(1)
                .appendShort(message.getShort(resultFormat)));
    }

    /** Other values, in text format, with the same formats of the result. */
    public Parameters withValues(List<Buffer> texts) {
        Buffer changed = Buffer.buffer().appendUnsignedShort(0).appendUnsignedShort(texts.size());
        texts.forEach(text -> changed.appendInt(text.length()).appendBuffer(text));
        return new Parameters(changed.appendBytes(bytes.getBytes(resultFormats(), bytes.length())));
    }

    /** These values, for a result in text format. */
    public Parameters withTextResult() {
        return new Parameters(Buffer.buffer(bytes.getBytes(0, resultFormats())).appendUnsignedShort(0));
    }

    /** Whether this parameter, from 0, is in binary format. */
    public boolean isBinary(int index) {
        return format(0, index) == 1;
    }

    /** Its value; null for NULL or if there is none. */
    public @Nullable Buffer value(int index) {
        if (index >= bytes.getUnsignedShort(values())) {
            return null;
        }
        int at = offset(index);
        int length = bytes.getInt(at);
        return length < 0 ? null : bytes.slice(at + Integer.BYTES, at + Integer.BYTES + length);
    }

    /** A raw statement with these values, which are in text format, as constants. */
    public String inlinedIn(String sql) {
        var lexer = new Lexer(sql.getBytes(StandardCharsets.ISO_8859_1), Dialect.STANDARD);
        var result = new StringBuilder();
        int copied = 0;
        for (Token token = lexer.next(); token != Token.END; token = lexer.next()) {
            int start = lexer.start();
            if (token == Token.SYMBOL && sql.charAt(start) == '$' && lexer.next() == Token.NUMBER) {
                Buffer value = value(Integer.parseInt(lexer.value()) - 1);
                result.append(sql, copied, start)
                        .append(Sql.literal(value == null ? null : value.toString(StandardCharsets.ISO_8859_1)));
                copied = lexer.end();
            }
        }
        return result.append(sql, copied, sql.length()).toString();
    }

    /** The format code of this column of the result. */
    public int resultFormat(int column) {
        return format(resultFormats(), column);
    }

    /** Whether one format code, or none, asks for all columns of the result as text. */
    public boolean wantsOnlyText() {
        int list = resultFormats();
        return bytes.getUnsignedShort(list) <= 1 && format(list, 0) == 0;
    }

    private int resultFormats() {
        return offset(bytes.getUnsignedShort(values()));
    }

    private int values() {
        return Short.BYTES * (1 + bytes.getUnsignedShort(0));
    }

    private int offset(int index) {
        int at = values() + Short.BYTES;
        for (int i = 0; i < index; i++) {
            at += Integer.BYTES + Math.max(0, bytes.getInt(at));
        }
        return at;
    }

    /** A list of one format applies to all. */
    private int format(int list, int index) {
        int count = bytes.getUnsignedShort(list);
        return count == 0 ? 0 : bytes.getShort(list + Short.BYTES * (1 + Math.min(index, count - 1)));
    }
}
