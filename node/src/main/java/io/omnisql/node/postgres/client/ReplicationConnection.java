package io.omnisql.node.postgres.client;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;

/**
 * A connection on which the primary streams its WAL. One thread reads; any thread may send reports or close it. Sending never blocks.
 */
public final class ReplicationConnection implements AutoCloseable {
    /** PostgreSQL sends at most 128 KiB of WAL in one message. */
    private static final int CAPACITY_BYTES = 256 << 10;

    private static final int HEADER_BYTES = 5;
    private static final int STATUS_BYTES = 34;
    private static final int FEEDBACK_BYTES = 25;

    private final SocketChannel channel;
    private final Selector selector;
    private final ByteBuffer in = ByteBuffer.allocateDirect(CAPACITY_BYTES);
    private final ByteBuffer out =
            ByteBuffer.allocateDirect(HEADER_BYTES + STATUS_BYTES).limit(0); // Guarded by this.
    private boolean isDrained;

    /** Takes over the non-blocking channel of a session, and the bytes that the session has already read from it. */
    ReplicationConnection(SocketChannel channel, Selector selector, ByteBuffer received) {
        this.channel = channel;
        this.selector = selector;
        in.put(received).flip();
    }

    /**
     * Waits for the next CopyData message and returns its body, which is valid until the next call.
     *
     * @throws IOException when the stream has ended or was closed
     */
    public ByteBuffer next() throws IOException {
        while (true) {
            require(HEADER_BYTES);
            char type = (char) in.get();
            int length = in.getInt() - Integer.BYTES;
            if (length < 0 || length > CAPACITY_BYTES) {
                throw new IOException("PostgreSQL sent a replication message of " + length + " bytes");
            }
            require(length);
            ByteBuffer body = in.slice(in.position(), length);
            in.position(in.position() + length);
            switch (type) {
                case 'd' -> {
                    return body;
                }
                case 'E' ->
                    throw new IOException(
                            StandardCharsets.UTF_8.decode(body).toString().replace('\0', ' '));
                case 'c', 'C' -> throw new EOFException("PostgreSQL ended the replication stream");
                default -> {} // Notices and changed settings are not needed here.
            }
        }
    }

    /** Reports this position as written, flushed and applied. The report is dropped if the socket is full, so it must be repeated. */
    public synchronized void acknowledge(long position) throws IOException {
        if (begin('r', STATUS_BYTES)) {
            // PostgreSQL only displays the time; no answer is requested.
            channel.write(out.putLong(position)
                    .putLong(position)
                    .putLong(position)
                    .putLong(0)
                    .put((byte) 0)
                    .flip());
        }
    }

    /** Asks the primary to keep rows that this 64-bit transaction id can see; 0 ends that. Dropped like an acknowledgement. */
    public synchronized void keepRowsFrom(long xmin) throws IOException {
        if (begin('h', FEEDBACK_BYTES)) {
            channel.write(out.putLong(0)
                    .putInt((int) xmin)
                    .putInt((int) (xmin >>> Integer.SIZE))
                    .putLong(0)
                    .flip());
        }
    }

    private boolean begin(char kind, int bodyBytes) throws IOException {
        if (out.hasRemaining()) {
            channel.write(out);
        }
        if (out.hasRemaining()) {
            return false;
        }
        out.clear().put((byte) 'd').putInt(Integer.BYTES + bodyBytes).put((byte) kind);
        return true;
    }

    private void require(int count) throws IOException {
        if (in.remaining() >= count) {
            return;
        }
        in.compact();
        try {
            while (in.position() < count) {
                if (isDrained) {
                    selector.select(key -> {});
                }
                if (channel.read(in) < 0) {
                    throw new EOFException("PostgreSQL closed the replication connection");
                }
                isDrained = in.hasRemaining();
            }
        } catch (ClosedSelectorException closed) {
            throw new IOException("The replication connection was closed", closed);
        } finally {
            in.flip();
        }
    }

    @Override
    public void close() throws IOException {
        try (channel) {
            selector.close();
        }
    }
}
