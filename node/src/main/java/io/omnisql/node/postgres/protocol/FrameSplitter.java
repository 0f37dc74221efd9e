package io.omnisql.node.postgres.protocol;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Splits the bytes of a server into messages. A message larger than {@code bodyBytesMax} causes a {@link ProtocolViolation}.
 * Pass-through messages have no limit, because they are never buffered as a whole. Memory grows with the received bytes, not with the
 * length in a header. Not thread-safe.
 */
public final class FrameSplitter {
    private static final String BACKEND_TYPES = "RK23CGHWDIEVvnNAtS1sZTdc";
    private static final int LENGTH_BYTES = 4;
    private static final int HEADER_BYTES = 5;

    private final int bodyBytesMax;
    private final String passingTypes;
    private byte[] bytes = new byte[0];
    private int start;
    private int end;
    private long passingBytesLeft;

    private FrameSplitter(int bodyBytesMax, String passingTypes) {
        this.bodyBytesMax = bodyBytesMax;
        this.passingTypes = passingTypes;
    }

    /** A splitter for the messages of a server. */
    public static FrameSplitter ofBackend(int bodyBytesMax) {
        return new FrameSplitter(bodyBytesMax, "");
    }

    /**
     * A splitter for the messages of a server. Messages of {@code passingTypes} are returned as {@link Piece.Passing}, as far as they have
     * arrived.
     */
    public static FrameSplitter ofBackend(int bodyBytesMax, String passingTypes) {
        return new FrameSplitter(bodyBytesMax, passingTypes);
    }

    /** Adds received bytes. The caller must not use the array any more. */
    public void push(byte[] chunk) {
        if (start == end) {
            bytes = chunk;
            start = 0;
            end = chunk.length;
            return;
        }
        int pending = end - start;
        if (chunk.length > bytes.length - end) {
            // Always a new array: the returned pieces are views of the old one.
            int capacity = Math.max(Math.addExact(pending, chunk.length), 2 * Math.min(pending, 1 << 29));
            bytes = Arrays.copyOf(Arrays.copyOfRange(bytes, start, end), capacity);
            start = 0;
            end = pending;
        }
        System.arraycopy(chunk, 0, bytes, end, chunk.length);
        end += chunk.length;
    }

    /** The next message or pass-through bytes; null when more bytes must arrive. */
    public @Nullable Piece next() {
        int from = start;
        skipPassing();
        if (start > from) {
            return new Piece.Passing(view(from, start));
        }
        if (passingBytesLeft > 0 || end - start < HEADER_BYTES) {
            return null;
        }
        byte type = knownType();
        int size = 1 + length(start + 1);
        if (end - start < size) {
            return null;
        }
        var frame = new Piece.Frame(type, view(start, start + size));
        start += size;
        return frame;
    }

    /** Whether all pushed bytes have been returned. */
    public boolean isEmpty() {
        return start == end;
    }

    /** Skips all pass-through bytes that have arrived. */
    private void skipPassing() {
        while (start < end) {
            if (passingBytesLeft == 0 && !isPassingNext()) {
                return;
            }
            if (passingBytesLeft == 0) {
                passingBytesLeft = 1L + anyLength(start + 1);
            }
            int step = (int) Math.min(passingBytesLeft, end - start);
            start += step;
            passingBytesLeft -= step;
        }
    }

    private boolean isPassingNext() {
        return end - start >= HEADER_BYTES && passingTypes.indexOf(knownType()) >= 0;
    }

    private byte knownType() {
        byte type = bytes[start];
        if (BACKEND_TYPES.indexOf(type) < 0) {
            throw new ProtocolViolation("Unknown message type " + (type & 0xFF));
        }
        return type;
    }

    private int length(int at) {
        int length = anyLength(at);
        if (length - LENGTH_BYTES > bodyBytesMax) {
            throw new ProtocolViolation(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "A message of " + length + " bytes is larger than the " + bodyBytesMax + " allowed");
        }
        return length;
    }

    private int anyLength(int at) {
        int length = ByteBuffer.wrap(bytes).getInt(at);
        if (length < LENGTH_BYTES) {
            throw new ProtocolViolation("A message announces an impossible length of " + length);
        }
        return length;
    }

    private ByteBuffer view(int from, int to) {
        return ByteBuffer.wrap(bytes, from, to - from).slice();
    }
}
