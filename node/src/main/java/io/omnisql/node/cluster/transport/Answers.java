package io.omnisql.node.cluster.transport;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.jboss.logging.Logger;

/** Answers the {@link Calls} that arrive on one connection. Used on its event loop. */
final class Answers {
    private static final Logger LOG = Logger.getLogger(Answers.class);
    private static final int REASON_CHARS_MAX = 1_000;

    private final Vertx vertx;
    private final PeerSocket socket;
    private final TransportSettings settings;
    private int callsInFlight;

    Answers(Vertx vertx, PeerSocket socket, TransportSettings settings) {
        this.vertx = vertx;
        this.socket = socket;
        this.settings = settings;
    }

    /** Takes the payload of a call. If the handler fails, only this request does, and the connection remains. */
    void take(Buffer call, CallHandler handler) throws IOException {
        Cursor in = new Cursor(call);
        long id = in.nextLong();
        byte kind = in.nextByte();
        if (callsInFlight >= settings.callsMax()) {
            fail(id, new IOException("too many requests at once"));
            return;
        }
        callsInFlight++;
        var _ = ask(handler, kind, in.rest()).onComplete(answered -> {
            callsInFlight--;
            if (answered.succeeded()) {
                answerWith(id, answered.result());
            } else {
                fail(id, answered.cause());
            }
        });
    }

    private Future<byte[]> ask(CallHandler handler, byte kind, byte[] request) {
        try {
            return Future.fromCompletionStage(handler.answer(kind, request), vertx.getOrCreateContext());
        } catch (IOException | RuntimeException failure) {
            return Future.failedFuture(failure);
        }
    }

    private void answerWith(long id, byte[] bytes) {
        if ((long) Long.BYTES + bytes.length > settings.messageBytesMax()) {
            fail(id, new IOException("an answer of " + bytes.length + " bytes is too large"));
        } else {
            answer(FrameKind.ANSWER, id, bytes);
        }
    }

    private void fail(long id, Throwable cause) {
        String reason = String.valueOf(cause.getMessage());
        answer(
                FrameKind.FAILURE,
                id,
                reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX)).getBytes(StandardCharsets.UTF_8));
    }

    private void answer(FrameKind kind, long id, byte[] payload) {
        var frame = new FrameSender.Outgoing(kind, payload.length, () -> Calls.encodeAnswer(id, payload));
        if (!socket.sender().offer(frame)) {
            LOG.debug("An answer is dropped, the request will time out");
        }
    }
}
