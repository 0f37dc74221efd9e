package io.omnisql.node.cluster.transport;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.ToIntFunction;

/** Reads a peer's bytes field by field. Throws when a field would exceed the end. */
final class Cursor {
    private final Buffer bytes;
    private int position;

    Cursor(Buffer bytes) {
        this.bytes = bytes;
    }

    /** The constant that has this code; {@code what} names their type in the error. */
    static <E> E decode(E[] constants, ToIntFunction<E> codes, int code, String what) throws IOException {
        for (E constant : constants) {
            if (codes.applyAsInt(constant) == code) {
                return constant;
            }
        }
        throw new IOException("unknown " + what + ": " + code);
    }

    byte nextByte() throws IOException {
        return bytes.getByte(advance(Byte.BYTES));
    }

    short nextShort() throws IOException {
        return bytes.getShort(advance(Short.BYTES));
    }

    int nextInt() throws IOException {
        return bytes.getInt(advance(Integer.BYTES));
    }

    long nextLong() throws IOException {
        return bytes.getLong(advance(Long.BYTES));
    }

    boolean nextBoolean() throws IOException {
        byte value = nextByte();
        if (value != 0 && value != 1) {
            throw new IOException("neither true nor false: " + value);
        }
        return value == 1;
    }

    /** The number of elements that follow, each at least {@code bytesEach} long. */
    int nextCount(int bytesEach) throws IOException {
        int count = nextInt();
        if (count < 0 || count > remaining() / bytesEach) {
            throw new IOException("impossible number of elements: " + count);
        }
        return count;
    }

    /** Bytes, preceded by their length in four bytes. */
    byte[] nextBytes() throws IOException {
        int count = nextCount(Byte.BYTES);
        int start = advance(count);
        return bytes.getBytes(start, start + count);
    }

    String nextText() throws IOException {
        return new String(nextBytes(), StandardCharsets.UTF_8);
    }

    /** All remaining bytes. */
    byte[] rest() {
        byte[] rest = bytes.getBytes(position, bytes.length());
        position = bytes.length();
        return rest;
    }

    /** Like {@link #rest}, without a copy. */
    ByteBuffer restShared() throws IOException {
        int count = remaining();
        return ((BufferInternal) bytes).getByteBuf().nioBuffer(advance(count), count);
    }

    void requireEnd() throws IOException {
        if (remaining() > 0) {
            throw new IOException(remaining() + " bytes too many");
        }
    }

    private int remaining() {
        return bytes.length() - position;
    }

    private int advance(int count) throws IOException {
        if (remaining() < count) {
            throw new IOException("cut after " + bytes.length() + " bytes");
        }
        int start = position;
        position += count;
        return start;
    }
}
