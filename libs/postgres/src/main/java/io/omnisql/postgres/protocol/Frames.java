package io.omnisql.postgres.protocol;

import io.vertx.core.buffer.Buffer;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over a stream of messages. A frame is a whole message, or one piece of a message that is too large to wait for. Moving the
 * cursor allocates nothing. Not thread-safe.
 */
public final class Frames {
    /** The type and the length. */
    public static final int HEADER_BYTES = 5;

    /** The usual size up to which a message is delivered whole. */
    public static final int WHOLE_BYTES_MAX = 64 << 10;

    /** The first piece of a large message has at least this size, so it contains the names and codes at the start of the message. */
    static final int HEAD_BYTES = 1 << 10;

    /** PostgreSQL's own limit. */
    private static final int MESSAGE_BYTES_MAX = 1 << 30;

    private static final Buffer EMPTY = Buffer.buffer(0);

    private Buffer source = EMPTY;
    private boolean ownsSource;
    private int start;
    private int end;
    private char type;
    private boolean isFirst;
    private int missing;

    /** A cursor before the first of these messages. */
    public static Frames of(Buffer messages) {
        var frames = new Frames();
        frames.add(messages);
        return frames;
    }

    /** Appends received bytes. The current frame is no longer valid, but the buffers that {@link #bytes} has returned are. */
    public void add(Buffer bytes) {
        if (unread() == 0) {
            source = bytes;
            ownsSource = false;
        } else if (ownsSource && end == 0) {
            source.appendBuffer(bytes);
        } else {
            source = Buffer.buffer(unread() + bytes.length())
                    .appendBuffer(source, end, unread())
                    .appendBuffer(bytes);
            ownsSource = true;
        }
        start = 0;
        end = 0;
    }

    /** Moves to the next frame, with the usual limit for whole messages. */
    public boolean next() {
        return next(WHOLE_BYTES_MAX);
    }

    /** Moves to the next frame; false if more bytes must arrive. Cuts only larger messages. May throw {@link ProtocolViolation}. */
    public boolean next(int wholeBytesMax) {
        if (missing > 0) {
            return unread() > 0 ? take(false, missing) : exhausted();
        }
        int size = nextSize();
        if (size == 0 || unread() < (size <= wholeBytesMax ? size : Math.min(size, HEAD_BYTES))) {
            return exhausted();
        }
        type = (char) source.getUnsignedByte(end);
        return take(true, size);
    }

    /** Extends the current frame, a whole message, over the whole messages of the same type that have arrived after it. */
    public void joinFollowing(int bytesMax) {
        for (int size = nextSize();
                size > 0 && size <= Math.min(unread(), bytesMax - size()) && nextType() == type;
                size = nextSize()) {
            end += size;
        }
    }

    /** The size of the next message with its header; 0 if the header is incomplete or the current message has more pieces. */
    public int nextSize() {
        if (missing > 0 || unread() < HEADER_BYTES) {
            return 0;
        }
        int length = source.getInt(end + 1);
        if (length < Integer.BYTES || length > MESSAGE_BYTES_MAX) {
            throw new ProtocolViolation("invalid message length");
        }
        return length + 1;
    }

    /** The type of the next message. Requires that {@link #nextSize} is positive. */
    public char nextType() {
        return (char) source.getUnsignedByte(end);
    }

    /** The body of the next startup packet, which has no type; null if it is incomplete. */
    public @Nullable Buffer nextPacket(int bytesMax) {
        if (unread() < Integer.BYTES) {
            return null;
        }
        int length = source.getInt(end);
        if (length < 2 * Integer.BYTES || length > bytesMax) {
            throw new ProtocolViolation("invalid length of startup packet");
        }
        if (unread() < length) {
            return null;
        }
        end += length;
        return source.slice(end - length + Integer.BYTES, end);
    }

    /** The number of bytes after the current frame. */
    public int unread() {
        return source.length() - end;
    }

    /** The memory that it keeps, also for earlier frames. */
    public int heapBytes() {
        return source.length();
    }

    /** The bytes after the current frame, which stay unread. */
    public Buffer peekUnread() {
        return end == 0 && !ownsSource ? source : source.slice(end, source.length());
    }

    /** Removes and returns the bytes after the current frame. */
    public Buffer takeUnread() {
        Buffer rest = source.slice(end, source.length());
        end = source.length();
        return rest;
    }

    /** The type of the current frame's message. */
    public char type() {
        return type;
    }

    /** Whether the current frame starts its message. */
    public boolean isFirst() {
        return isFirst;
    }

    /** Whether the current frame ends its message. */
    public boolean isLast() {
        return missing == 0;
    }

    /** The current frame, without a copy. */
    public Buffer bytes() {
        return source.slice(start, end);
    }

    /** The size of the current frame. */
    public int size() {
        return end - start;
    }

    /** The first byte after the header, such as the status in ReadyForQuery. */
    public char firstByte() {
        return (char) source.getUnsignedByte(start + HEADER_BYTES);
    }

    /** Appends the current frame. */
    public void passTo(Outbox out) {
        out.add(source, start, end);
    }

    private boolean take(boolean first, int wanted) {
        int size = Math.min(wanted, unread());
        isFirst = first;
        missing = wanted - size;
        start = end;
        end += size;
        return true;
    }

    /** Lets an idle connection keep no buffer, or at least no large message that it has read. */
    private boolean exhausted() {
        if (unread() == 0) {
            source = EMPTY;
            ownsSource = false;
            start = 0;
            end = 0;
        } else if (end > WHOLE_BYTES_MAX) {
            source = Buffer.buffer(source.getBytes(end, source.length()));
            ownsSource = true;
            start = 0;
            end = 0;
        }
        return false;
    }
}
