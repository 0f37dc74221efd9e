package io.omnisql.node.cluster.transport;

import io.netty.buffer.Unpooled;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/** Requests to one peer that wait for their response. Thread-safe; responses complete on an event loop. */
final class Calls {
    private static final int CALL_HEADER_BYTES = Long.BYTES + 1;

    private final Vertx vertx;
    private final TransportSettings settings;
    private final Semaphore places;
    private final AtomicLong ids = new AtomicLong();
    private final Map<Long, CompletableFuture<ByteBuffer>> waiting = new ConcurrentHashMap<>();

    Calls(Vertx vertx, TransportSettings settings) {
        this.vertx = vertx;
        this.settings = settings;
        this.places = new Semaphore(settings.callsMax());
    }

    /** Sends a request over {@code link}, which returns false if it cannot. Fails as {@link PeerCalls#call} describes. */
    CompletionStage<ByteBuffer> call(
            byte kind, byte[] payload, Duration timeout, Predicate<FrameSender.Outgoing> link) {
        if ((long) CALL_HEADER_BYTES + payload.length > settings.messageBytesMax()) {
            return CompletableFuture.failedStage(new IOException("A request of " + payload.length + " bytes"));
        }
        if (!places.tryAcquire()) {
            return CompletableFuture.failedStage(
                    new IOException(settings.callsMax() + " requests already wait for an answer"));
        }
        long id = ids.incrementAndGet();
        CompletableFuture<ByteBuffer> answer = new CompletableFuture<>();
        waiting.put(id, answer);
        long timer = vertx.setTimer(
                Math.max(1, timeout.toMillis()),
                expired -> fail(id, new TimeoutException("No answer within " + timeout.toMillis() + " ms")));
        CompletableFuture<ByteBuffer> result = answer.whenComplete((bytes, failure) -> {
            vertx.cancelTimer(timer);
            places.release();
        });
        var request = new FrameSender.Outgoing(FrameKind.CALL, payload.length, () -> encode(id, kind, payload));
        if (!link.test(request)) {
            fail(id, new IOException("There is no link to the peer, or its send queue is full"));
        }
        return result;
    }

    /** Copies an answer. */
    static byte[] bytes(ByteBuffer answer) {
        var bytes = new byte[answer.remaining()];
        answer.get(bytes);
        return bytes;
    }

    static Buffer encode(long id, byte kind, byte[] payload) {
        return Buffer.buffer(CALL_HEADER_BYTES + payload.length)
                .appendLong(id)
                .appendByte(kind)
                .appendBytes(payload);
    }

    /** The result shares the payload, which may be large. */
    static Buffer encodeAnswer(long id, byte[] payload) {
        return BufferInternal.buffer(Unpooled.wrappedBuffer(
                ByteBuffer.allocate(Long.BYTES).putLong(id).array(), payload));
    }

    void onAnswer(Buffer frame) throws IOException {
        Cursor in = new Cursor(frame);
        CompletableFuture<ByteBuffer> answer = waiting.remove(in.nextLong());
        if (answer != null) { // Null after the time-out.
            answer.complete(in.restShared());
        }
    }

    void onFailure(Buffer frame) throws IOException {
        Cursor in = new Cursor(frame);
        fail(in.nextLong(), new IOException("The peer failed: " + Buffer.buffer(in.rest())));
    }

    void failAll(String reason) {
        waiting.keySet().forEach(id -> fail(id, new PeerCalls.LinkBroken(reason)));
    }

    private void fail(long id, Exception failure) {
        CompletableFuture<ByteBuffer> answer = waiting.remove(id);
        if (answer != null) {
            answer.completeExceptionally(failure);
        }
    }
}
