package io.omnisql.postgres.protocol;

import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the messages of both directions have in common. A message is a buffer with its type and length. A client may use any encoding, so
 * texts are <em>raw</em>: each character stands for one byte.
 */
public final class Messages {
    private static final int USUAL_BYTES = 64;

    private Messages() {}

    /** Starts a message. The caller appends the body and calls {@link #end}. */
    public static Buffer begin(char type) {
        return Buffer.buffer(USUAL_BYTES).appendByte((byte) type).appendInt(0);
    }

    /** Completes a message by setting its length. */
    public static Buffer end(Buffer begun) {
        return begun.setInt(1, begun.length() - 1);
    }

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

    /** The raw text from this offset to the next zero byte, or to the end of a message that is cut. */
    public static String text(Buffer message, int offset) {
        int end = offset;
        while (end < message.length() && message.getByte(end) != 0) {
            end++;
        }
        return end == offset ? "" : new String(message.getBytes(offset, end), StandardCharsets.ISO_8859_1);
    }

    /** Reads a raw text as UTF-8. */
    public static String utf8(String raw) {
        return new String(raw.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    /** The raw form of a text in UTF-8. */
    public static String raw(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    /** Appends raw texts, each with its terminator. */
    static Buffer appendTexts(Buffer message, String... texts) {
        for (String raw : texts) {
            if (raw.indexOf('\0') >= 0) {
                throw new ProtocolViolation("The protocol does not support texts with a zero character");
            }
            message.appendBytes(raw.getBytes(StandardCharsets.ISO_8859_1)).appendByte((byte) 0);
        }
        return message;
    }

    /** Appends the number of the items that follow. */
    static Buffer appendCount(Buffer message, int count) {
        if (count > 0xFFFF) {
            throw new ProtocolViolation("A message cannot hold " + count + " values");
        }
        return message.appendUnsignedShort(count);
    }

    /** Appends the number of values, and each value with its length. */
    static Buffer appendValues(Buffer message, List<byte @Nullable []> values) {
        appendCount(message, values.size());
        for (byte[] value : values) {
            Buffer _ = value == null
                    ? message.appendInt(-1)
                    : message.appendInt(value.length).appendBytes(value);
        }
        return message;
    }
}
