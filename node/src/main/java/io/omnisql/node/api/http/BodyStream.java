package io.omnisql.node.api.http;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The body of a paused request, read one chunk at a time; the rest stays in the socket. Reading blocks. Not thread-safe. */
public final class BodyStream implements RequestBodies.Chunks {
    private static final Buffer END = Buffer.buffer(0);
    private static final Buffer BROKEN = Buffer.buffer(0);

    private final HttpServerRequest request;
    private final Duration silenceMax;
    /** Holds at most the requested chunk and the end marker. */
    private final BlockingQueue<Buffer> arrived = new LinkedBlockingQueue<>();

    /** The client may take {@code silenceMax} for each chunk. */
    public BodyStream(HttpServerRequest request, Duration silenceMax) {
        this.request = request;
        this.silenceMax = silenceMax;
        request.handler(arrived::add);
        request.endHandler(ignored -> arrived.add(END));
        request.exceptionHandler(ignored -> arrived.add(BROKEN));
        if ("100-continue".equalsIgnoreCase(request.getHeader(HttpHeaders.EXPECT))) {
            request.response().writeContinue();
        }
    }

    /** The next chunk; null at the end of the body. */
    @SuppressWarnings("ReferenceEquality") // END and BROKEN are markers, compared by identity.
    @Override
    public @Nullable Buffer next() throws IOException {
        request.fetch(1);
        try {
            Buffer next = arrived.poll(silenceMax.toMillis(), TimeUnit.MILLISECONDS);
            // The event does not arrive if the client left before the handlers were set.
            if (next == BROKEN || (next == null && request.response().closed())) {
                throw new IOException("the connection is closed");
            }
            if (next == null) {
                throw new IOException("the client sent nothing for " + silenceMax.toSeconds() + " s");
            }
            return next == END ? null : next;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the node is stopping");
        }
    }
}
