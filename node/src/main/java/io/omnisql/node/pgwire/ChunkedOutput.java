package io.omnisql.node.pgwire;

import io.netty.buffer.Unpooled;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Collects the output for one socket and sends it in few large writes. Used on the socket's event loop only. */
final class ChunkedOutput {
    private static final int CHUNK_BYTES = 128 << 10;

    /** Up to this size a copy is cheaper than a buffer that consists of several parts. */
    private static final int COPIED_BYTES_MAX = 4 << 10;

    private final NetSocket socket;
    private final List<ByteBuffer> waiting = new ArrayList<>();
    private final Set<NetSocket> heldBack = new HashSet<>();
    private int waitingBytes;
    private boolean closed;

    ChunkedOutput(NetSocket socket) {
        this.socket = socket;
    }

    /** Adds bytes. The caller must not change them afterwards. */
    void add(ByteBuffer bytes) {
        if (!bytes.hasRemaining() || closed) {
            return;
        }
        waitingBytes += bytes.remaining();
        int last = waiting.size() - 1;
        if (last >= 0 && isNext(waiting.get(last), bytes)) {
            ByteBuffer before = waiting.get(last);
            waiting.set(last, joined(before, bytes.remaining()));
        } else {
            waiting.add(bytes.slice());
        }
        if (waitingBytes >= CHUNK_BYTES) {
            flush();
        }
    }

    void add(byte[] bytes) {
        add(ByteBuffer.wrap(bytes));
    }

    /** Writes all collected bytes to the socket. */
    void flush() {
        if (waiting.isEmpty()) {
            return;
        }
        Buffer buffer = waitingBytes <= COPIED_BYTES_MAX ? copied() : wrapped();
        waiting.clear();
        waitingBytes = 0;
        // No handler is necessary here: a failed write closes the socket.
        var _ = socket.write(buffer);
    }

    private Buffer copied() {
        ByteBuffer all = ByteBuffer.allocate(waitingBytes);
        waiting.forEach(all::put);
        return Buffer.buffer(all.array());
    }

    @SuppressWarnings("deprecation") // The only way of Vert.x 4 to write bytes without copying them.
    private Buffer wrapped() {
        return Buffer.buffer(Unpooled.wrappedBuffer(waiting.toArray(ByteBuffer[]::new)));
    }

    /** Pauses reading from {@code source} while this socket's send buffer is full. */
    void regulate(NetSocket source) {
        if (!closed && socket.writeQueueFull() && heldBack.add(source)) {
            source.pause();
            socket.drainHandler(ignored -> resumeAll());
        }
    }

    private void resumeAll() {
        heldBack.forEach(NetSocket::resume);
        heldBack.clear();
    }

    /**
     * Sends the collected bytes and discards all later ones. Resumes the paused sources, because other components may still wait for
     * answers from them.
     */
    void close() {
        flush();
        closed = true;
        resumeAll();
    }

    @SuppressWarnings("ReferenceEquality") // The same memory, not the same contents.
    private static boolean isNext(ByteBuffer before, ByteBuffer after) {
        return before.hasArray()
                && after.hasArray()
                && before.array() == after.array()
                && before.arrayOffset() + before.limit() == after.arrayOffset() + after.position();
    }

    private static ByteBuffer joined(ByteBuffer before, int more) {
        return ByteBuffer.wrap(before.array(), before.arrayOffset(), before.limit() + more)
                .slice();
    }
}
