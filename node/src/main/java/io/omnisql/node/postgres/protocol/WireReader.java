package io.omnisql.node.postgres.protocol;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the fields of one message body. Missing or surplus bytes cause a {@link ProtocolViolation}. */
final class WireReader {
    private final ByteBuffer body;
    private final Charset charset;

    WireReader(ByteBuffer body, Charset charset) {
        this.body = body.duplicate();
        this.charset = charset;
    }

    byte int8() {
        need(1);
        return body.get();
    }

    int int16() {
        need(2);
        return body.getShort();
    }

    /**
     * Reads the number of items that take at least {@code bytesEach} bytes each. Checks it before the caller allocates memory for them.
     */
    int count16(int bytesEach) {
        int count = int16() & 0xFFFF;
        need(count * bytesEach);
        return count;
    }

    int int32() {
        need(4);
        return body.getInt();
    }

    /** Reads a zero-terminated text. Refuses malformed text instead of repairing it, because a repair would change the client's values. */
    String string() {
        int start = body.position();
        int end = start;
        while (end < body.limit() && body.get(end) != 0) {
            end++;
        }
        if (end == body.limit()) {
            throw new ProtocolViolation("A text in a message has no terminator");
        }
        ByteBuffer text = body.duplicate().limit(end);
        body.position(end + 1);
        return decode(text);
    }

    private String decode(ByteBuffer text) {
        try {
            return charset.newDecoder()
                    .onMalformedInput(CodingErrorAction.REPORT)
                    .onUnmappableCharacter(CodingErrorAction.REPORT)
                    .decode(text)
                    .toString();
        } catch (CharacterCodingException malformed) {
            throw new ProtocolViolation(
                    SqlState.CHARACTER_NOT_IN_REPERTOIRE,
                    "invalid byte sequence for encoding \"" + charset.name() + "\"");
        }
    }

    byte[] bytes(int length) {
        need(length);
        byte[] bytes = new byte[length];
        body.get(bytes);
        return bytes;
    }

    byte[] rest() {
        return bytes(body.remaining());
    }

    /** Reads a value with a length prefix; the length -1 means NULL. */
    byte @Nullable [] value() {
        int length = int32();
        if (length == -1) {
            return null;
        }
        if (length < 0) {
            throw new ProtocolViolation("A value's length is " + length);
        }
        return bytes(length);
    }

    List<byte @Nullable []> values() {
        int count = count16(4);
        List<byte @Nullable []> values = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            values.add(value());
        }
        return values;
    }

    void end() {
        if (body.hasRemaining()) {
            throw new ProtocolViolation("A message has " + body.remaining() + " bytes too many");
        }
    }

    private void need(int length) {
        if (length > body.remaining()) {
            throw new ProtocolViolation("A message ends early: " + length + " bytes more were announced, but "
                    + body.remaining() + " are there");
        }
    }
}
