package io.omnisql.node.api.http;

import io.omnisql.base.concurrent.Blocking;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** The body of a response. Writing blocks while the client does not read, so that a large body takes no memory. Not thread-safe. */
public final class ResponseStream extends OutputStream {
    private static final int CHUNK_BYTES = 64 << 10;
    private static final Duration WRITE_MAX = Duration.ofMinutes(2);

    private final HttpServerRequest request;
    private final HttpServerResponse response;
    private final long deadlineNanos = System.nanoTime() + WRITE_MAX.toNanos();
    private Buffer pending = Buffer.buffer();
    private @Nullable IOException failure;

    /** The client must read all of it within two minutes. */
    public ResponseStream(HttpServerRequest request) {
        this.request = request;
        this.response = request.response();
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        for (int done = 0; done < length; done += CHUNK_BYTES) {
            pending.appendBytes(bytes, offset + done, Math.min(CHUNK_BYTES, length - done));
            if (pending.length() >= CHUNK_BYTES) {
                sendChunk();
            }
        }
    }

    /** Sends this value as the whole body. */
    public void sendJson(JsonMapper json, Object value) throws IOException {
        try {
            json.writeValue(this, value);
        } catch (JacksonException e) {
            if (failure != null) {
                throw failure;
            }
            throw e;
        }
        end();
    }

    private void sendChunk() throws IOException {
        if (!response.headWritten()) {
            response.setChunked(true);
        }
        await(response.write(pending));
        pending = Buffer.buffer();
    }

    private void await(Future<Void> write) throws IOException {
        try {
            Blocking.await(
                    write.toCompletionStage(),
                    Duration.ofNanos(deadlineNanos - System.nanoTime()),
                    "The client does not read the response");
        } catch (IOException e) {
            failure = e;
            throw e;
        }
    }

    /** Sends the rest. Closing does not, so a body whose writer has failed never looks complete. */
    public void end() throws IOException {
        if (response.writeQueueFull()) {
            sendChunk(); // The end would admit the next request of a client that does not read.
        }
        boolean hasNoFraming = response.headWritten() && request.version() == HttpVersion.HTTP_1_0;
        await(response.end(pending)); // Until the headers are sent, Quarkus could still change them.
        if (hasNoFraming) {
            var _ = request.connection().close();
        }
    }
}
