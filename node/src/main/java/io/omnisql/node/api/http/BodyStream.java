package io.omnisql.node.api.http;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * The body of a paused request, read one chunk at a time; the rest stays in the client's socket. Reading blocks, so it must not happen on
 * an event loop. Not thread-safe.
 */
final class BodyStream extends InputStream {
    private static final Buffer END = Buffer.buffer(0);
    private static final Buffer BROKEN = Buffer.buffer(0);
    private static final int BYTE = 0xFF;

    private final HttpServerRequest request;
    private final Duration silenceMax;
    /** Holds at most the requested chunk and the end marker. */
    private final BlockingQueue<Buffer> arrived = new LinkedBlockingQueue<>();

    private Buffer chunk = Buffer.buffer(0);
    private int position;

    /** @param silenceMax how long the client may take for the next chunk */
    BodyStream(HttpServerRequest request, Duration silenceMax) {
        this.request = request;
        this.silenceMax = silenceMax;
        request.handler(arrived::add);
        request.endHandler(ignored -> arrived.add(END));
        request.exceptionHandler(ignored -> arrived.add(BROKEN));
        if ("100-continue".equalsIgnoreCase(request.getHeader(HttpHeaders.EXPECT))) {
            request.response().writeContinue();
        }
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & BYTE;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (!hasMore()) {
            return -1;
        }
        int count = Math.min(length, chunk.length() - position);
        chunk.getBytes(position, position + count, into, offset);
        position += count;
        return count;
    }

    @SuppressWarnings("ReferenceEquality") // END and BROKEN are markers, compared by identity.
    private boolean hasMore() throws IOException {
        while (chunk != END && position == chunk.length()) {
            chunk = next();
            position = 0;
            if (chunk == BROKEN) {
                throw new IOException("the connection is closed");
            }
        }
        return chunk != END;
    }

    private Buffer next() throws IOException {
        request.fetch(1);
        try {
            Buffer next = arrived.poll(silenceMax.toMillis(), TimeUnit.MILLISECONDS);
            if (next == null) {
                // The event does not arrive if the client left before the handlers were set.
                boolean isClosed = request.response().closed();
                throw new IOException(
                        isClosed
                                ? "the connection is closed"
                                : "the client sent nothing for " + silenceMax.toSeconds() + " s");
            }
            return next;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the node is stopping");
        }
    }
}
