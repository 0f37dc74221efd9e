package io.omnisql.node.postgres.client;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Bytes from PostgreSQL that are not read yet, including the current message. The message is read in place. */
public final class BackendBuffer {
    private static final int CAPACITY_BYTES = 64 << 10;
    private static final int KEPT_BYTES_MAX = 1 << 20;
    private static final int MESSAGE_BYTES_MAX = 1 << 30;
    private static final int HEADER_BYTES = 5;

    private ByteBuffer bytes = ByteBuffer.allocate(CAPACITY_BYTES).limit(0);
    private BeforeLarge beforeLarge = size -> {};
    private int start;
    private int end;

    /** A callback before memory is allocated for a large message. It may refuse the message. */
    public interface BeforeLarge {
        /** Receives the size from the message's header. May block. If it throws, the session cannot be used any more. */
        void expect(int messageBytes) throws IOException;
    }

    /** Sets the callback. It is not called for messages of less than a megabyte. */
    public void beforeLarge(BeforeLarge asked) {
        beforeLarge = asked;
    }

    /** The current message's type. */
    public char type() {
        return (char) bytes.get(start);
    }

    /** The array that contains the current message. It is valid until the next message is requested. */
    public byte[] array() {
        return bytes.array();
    }

    /** Where the current message starts, with its type and length. */
    public int messageStart() {
        return start;
    }

    /** Where the current message's body starts. */
    public int bodyStart() {
        return start + HEADER_BYTES;
    }

    /** Where the current message ends. */
    public int messageEnd() {
        return end;
    }

    /** An int of the body. */
    public int intAt(int offset) {
        return bytes.getInt(bodyStart() + offset);
    }

    /** The string at an offset of the body, without its final zero. */
    public String stringAt(int offset) {
        int from = bodyStart() + offset;
        int until = from;
        while (until < end && bytes.get(until) != 0) {
            until++;
        }
        return new String(bytes.array(), from, until - from, StandardCharsets.UTF_8);
    }

    /** A field of an ErrorResponse or NoticeResponse: 'C' is the SQLSTATE, 'M' the message. */
    public @Nullable String errorField(char field) {
        int at = bodyStart();
        while (at < end && bytes.get(at) != 0) {
            String value = stringAt(at + 1 - bodyStart());
            if (bytes.get(at) == field) {
                return value;
            }
            at = nextZero(at + 1) + 1;
        }
        return null;
    }

    /** The current ErrorResponse as an exception. */
    public PostgresError error() {
        return new PostgresError(String.valueOf(errorField('C')), String.valueOf(errorField('M')));
    }

    /** The current DataRow's columns as text. */
    public @Nullable String[] textRow() {
        int at = bodyStart();
        var row = new @Nullable String[bytes.getShort(at)];
        at += 2;
        for (int i = 0; i < row.length; i++) {
            int length = bytes.getInt(at);
            at += 4;
            if (length >= 0) {
                row[i] = new String(bytes.array(), at, length, StandardCharsets.UTF_8);
                at += length;
            }
        }
        return row;
    }

    /** Moves to the next message. Returns false if it has not arrived completely. */
    boolean advance() throws IOException {
        bytes.position(end);
        int length = bytes.remaining() < HEADER_BYTES ? -1 : messageLength();
        if (length < 0 || bytes.remaining() < length) {
            return false;
        }
        start = end;
        end = start + length;
        return true;
    }

    /** The bytes that were received after the current message. */
    ByteBuffer rest() {
        return bytes.position(end);
    }

    /** Returns space for more bytes and discards the messages that were read. Fill it with one channel read, then call {@link #filled}. */
    ByteBuffer toFill() throws IOException {
        bytes.position(end);
        int waiting = bytes.remaining();
        int needed = waiting < HEADER_BYTES ? CAPACITY_BYTES : Math.max(CAPACITY_BYTES, messageLength());
        if (bytes.capacity() < needed && needed > KEPT_BYTES_MAX) {
            beforeLarge.expect(needed);
        }
        if (bytes.capacity() < needed || (bytes.capacity() > KEPT_BYTES_MAX && needed < KEPT_BYTES_MAX)) {
            ByteBuffer other = ByteBuffer.allocate(Math.max(needed, waiting + CAPACITY_BYTES));
            bytes = other.put(bytes);
        } else {
            bytes.compact();
        }
        start = 0;
        end = 0;
        return bytes;
    }

    void filled() {
        bytes.flip();
    }

    private int messageLength() throws IOException {
        int length = bytes.getInt(end + 1);
        if (length < 4 || length > MESSAGE_BYTES_MAX) {
            throw new IOException("PostgreSQL sent a message of " + length + " bytes");
        }
        return length + 1;
    }

    private int nextZero(int from) {
        int at = from;
        while (at < end && bytes.get(at) != 0) {
            at++;
        }
        return at;
    }
}
