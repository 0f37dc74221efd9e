package io.omnisql.node.cluster.transport;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The objects that all connections of one transport share. */
record TransportContext(
        Vertx vertx,
        NetClient client,
        Identity self,
        Supplier<PeerDirectory> directory,
        TransportSettings settings,
        PeerTransport.Handlers handlers,
        OnceLog refusals,
        Traffic traffic,
        SessionSockets sessions) {

    /** This node's hello for a connection. */
    Handshake hello(Handshake.Addressee to, Channel channel) {
        return new Handshake(self, directory.get().configurationId(), to, channel);
    }

    /** Exchanges hellos on a connection that this node has dialled. Fails, and closes it, unless the intended peer answers. */
    Future<PeerSocket> greet(NetSocket connected, Handshake.Addressee to, Channel channel) {
        var handshake = new DialledHandshake(
                vertx, connected, settings, FrameKind.HELLO, hello(to, channel).encode());
        PeerSocket socket = handshake.socket();
        return handshake.answer().compose(answer -> {
            String mismatch = mismatch(answer, to);
            if (mismatch == null) {
                return Future.succeededFuture(socket);
            }
            if (channel.isLink()) {
                socket.refuse(mismatch);
            } else {
                socket.close(mismatch); // The other side expects PostgreSQL's protocol by now.
            }
            return Future.failedFuture(new IOException(mismatch));
        });
    }

    private @Nullable String mismatch(Buffer answer, Handshake.Addressee dialled) {
        try {
            return Handshake.decode(answer).mismatch(self, dialled);
        } catch (IOException malformed) {
            return String.valueOf(malformed.getMessage());
        }
    }
}
