package io.omnisql.node.pgprotocol;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Splits one direction of a connection into messages. A message larger than {@code bodyBytesMax} causes a {@link ProtocolViolation}.
 * Pass-through messages have no limit, because they are never buffered as a whole. Memory grows with the received bytes, not with the
 * length in a header. Not thread-safe.
 */
public final class FrameSplitter {
    private static final String FRONTEND_TYPES = "QPBDCEHSXFpdcf";
    private static final String BACKEND_TYPES = "RK23CGHWDIEVvnNAtS1sZTdc";
    private static final int LENGTH_BYTES = 4;
    private static final int HEADER_BYTES = 5;
    /** For what follows a message in the same chunk. */
    private static final int SPARE_BYTES = 64 << 10;

    private int bodyBytesMax;
    private final String types;
    private final String passingTypes;
    private String oversizedTypes = "";
    private byte[] bytes = new byte[0];
    private int start;
    private int end;
    private long passingBytesLeft;
    private long returned;

    private FrameSplitter(int bodyBytesMax, String types, String passingTypes) {
        this.bodyBytesMax = bodyBytesMax;
        this.types = types;
        this.passingTypes = passingTypes;
    }

    /** A splitter for the messages of a client. */
    public static FrameSplitter ofFrontend(int bodyBytesMax) {
        return new FrameSplitter(bodyBytesMax, FRONTEND_TYPES, "");
    }

    /** A splitter for the messages of a server. */
    public static FrameSplitter ofBackend(int bodyBytesMax) {
        return new FrameSplitter(bodyBytesMax, BACKEND_TYPES, "");
    }

    /**
     * A splitter for the messages of a server. Messages of {@code passingTypes} are returned as {@link Piece.Passing}, as far as they have
     * arrived.
     */
    public static FrameSplitter ofBackend(int bodyBytesMax, String passingTypes) {
        return new FrameSplitter(bodyBytesMax, BACKEND_TYPES, passingTypes);
    }

    /**
     * Allows larger messages from now on, because the client has authenticated. A smaller limit changes nothing. Still larger messages of
     * {@code skippedTypes} no longer violate the protocol: they are returned as {@link Piece.Oversized}.
     */
    public void raiseBound(int newBodyBytesMax, String skippedTypes) {
        bodyBytesMax = Math.max(bodyBytesMax, newBodyBytesMax);
        oversizedTypes = skippedTypes;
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

    /** The next startup packet, without its length field; null when more bytes must arrive. Startup packets have no type byte. */
    public @Nullable ByteBuffer nextStartupPacket() {
        if (end - start < LENGTH_BYTES) {
            return null;
        }
        int length = length(start);
        if (end - start < length) {
            return null;
        }
        ByteBuffer body = view(start + LENGTH_BYTES, start + length);
        start += length;
        return body;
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
        if (oversizedTypes.indexOf(type) >= 0 && anyLength(start + 1) - LENGTH_BYTES > bodyBytesMax) {
            return skipped(type);
        }
        int size = 1 + length(start + 1);
        if (end - start < size) {
            return null;
        }
        returned++;
        var frame = new Piece.Frame(type, view(start, start + size));
        start += size;
        return frame;
    }

    private Piece skipped(byte type) {
        int length = anyLength(start + 1) - LENGTH_BYTES;
        start += HEADER_BYTES;
        passingBytesLeft = length;
        return new Piece.Oversized(type, length);
    }

    /** Whether the header of the next message has arrived and has this type. */
    public boolean isNext(char type) {
        return passingBytesLeft == 0 && end - start >= HEADER_BYTES && bytes[start] == (byte) type;
    }

    /** The complete messages that {@link #next} will return, up to the first one of type {@code last}. Does not check their types. */
    public List<Piece.Frame> peek(char last, int countMax) {
        List<Piece.Frame> frames = new ArrayList<>();
        int at = start;
        while (passingBytesLeft == 0 && frames.size() < countMax && end - at >= HEADER_BYTES) {
            int length = ByteBuffer.wrap(bytes).getInt(at + 1);
            if (length < LENGTH_BYTES || length >= end - at) {
                break;
            }
            frames.add(new Piece.Frame(bytes[at], view(at, at + 1 + length)));
            at = bytes[at] == last ? end : at + 1 + length;
        }
        return frames;
    }

    /** Size of the next message's body in bytes, or 0 if its header has not arrived, is not valid, or the body is not kept. */
    public int nextBytes() {
        boolean hasHeader = passingBytesLeft == 0 && end - start >= HEADER_BYTES;
        return hasHeader ? Math.max(0, ByteBuffer.wrap(bytes).getInt(start + 1) - LENGTH_BYTES) : 0;
    }

    /** Allocates memory for the whole next message at once. Otherwise the memory grows with the received bytes, which takes more. */
    public void reserveNext() {
        int size = HEADER_BYTES + nextBytes();
        if (size > HEADER_BYTES && bytes.length - start < size) {
            byte[] larger = new byte[size + SPARE_BYTES];
            System.arraycopy(bytes, start, larger, 0, end - start);
            bytes = larger;
            end -= start;
            start = 0;
        }
    }

    /** How many messages were returned. */
    public long returned() {
        return returned;
    }

    /** Number of bytes that were pushed but not returned yet. */
    public int pendingBytes() {
        return end - start;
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
        if (types.indexOf(type) < 0) {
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
