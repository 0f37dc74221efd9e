package io.omnisql.node.cluster.transport;

import io.omnisql.node.cluster.transport.PeerConnection.Target;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Opens connections to a peer that each carry the session of one SQL client. After the usual handshake the bytes are PostgreSQL's
 * protocol.
 */
final class PeerSessions {
    private final TransportContext context;
    private final NetClient client;

    PeerSessions(TransportContext context, NetClient client) {
        this.context = context;
        this.client = client;
    }

    /** Opens a connection for one session. The caller must set its handlers immediately, on the same event loop. */
    Future<NetSocket> open(Target target) {
        return client.connect(target.where().address()).compose(socket -> {
            var attempt = new Attempt(target);
            var framed = new PeerSocket(context.vertx(), socket, context.settings(), attempt);
            attempt.begin(framed);
            return attempt.opened.future();
        });
    }

    /** The handshake of one connection. */
    private final class Attempt implements PeerSocket.Events {
        private final Target target;
        private final Promise<NetSocket> opened = Promise.promise();
        private @Nullable PeerSocket socket;
        private @Nullable DialledHandshake handshake;

        Attempt(Target target) {
            this.target = target;
        }

        void begin(PeerSocket framed) {
            socket = framed;
            Handshake hello = context.hello(target.addressee(), target.channel());
            handshake = new DialledHandshake(framed, context.settings().secret(), FrameKind.HELLO, hello.encode());
        }

        @Override
        public void received(FrameKind kind, Buffer payload) throws IOException {
            Buffer hello = Objects.requireNonNull(handshake).received(kind, payload);
            if (hello == null) {
                return;
            }
            String mismatch = Handshake.decode(hello).mismatch(context.self(), target.addressee());
            if (mismatch != null) {
                throw new IOException(mismatch);
            }
            opened.tryComplete(Objects.requireNonNull(socket).detach());
        }

        @Override
        public void tick() {}

        @Override
        public void drained() {}

        @Override
        public void closed(String reason) {
            opened.tryFail(new IOException(reason));
        }
    }
}
