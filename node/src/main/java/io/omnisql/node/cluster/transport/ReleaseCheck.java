package io.omnisql.node.cluster.transport;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;

/**
 * The last step before a dialled link is used: it refuses a peer whose release is too old. The hellos of those releases equal the current
 * one, but their answer to a request for progress has no time. Used on the link's event loop.
 */
final class ReleaseCheck implements PeerSocket.Events {
    private static final String TOO_OLD =
            "the peer runs a release before 0.2.0; stop all nodes, and start all with the newer release";

    /** The id of the request and the decided index. */
    private static final int OLD_ANSWER_BYTES = 2 * Long.BYTES;

    private final PeerSocket socket;
    private final Promise<PeerSocket> passed = Promise.promise();

    private ReleaseCheck(PeerSocket socket) {
        this.socket = socket;
    }

    /** Returns the socket, whose hellos were exchanged, before its next frame is read. Otherwise it closes the socket, and fails. */
    static Future<PeerSocket> run(PeerSocket socket) {
        var check = new ReleaseCheck(socket);
        socket.continueHandshake(check);
        socket.writeNow(FrameKind.CALL, Calls.encode(0, PeerCalls.Kind.PROGRESS.code(), new byte[0]));
        return check.passed.future();
    }

    @Override
    public void received(FrameKind kind, Buffer payload) throws IOException {
        if (kind != FrameKind.ANSWER) {
            throw new IOException("unexpected frame in the handshake: " + kind);
        }
        if (payload.length() == OLD_ANSWER_BYTES) {
            socket.refuse(TOO_OLD);
        } else {
            passed.complete(socket);
        }
    }

    @Override
    public void closed(String reason) {
        passed.tryFail(new IOException(reason));
    }
}
