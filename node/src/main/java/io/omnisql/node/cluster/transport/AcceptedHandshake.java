package io.omnisql.node.cluster.transport;

import io.omnisql.node.cluster.transport.MutualAuthentication.NotAuthenticatedException;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The accepting side of the handshake. It reads nothing from a dialling node that has not proven its membership in this cluster.
 * The proof is the cluster's secret; without a secret it is a certificate that names the host of a member. An object serves one
 * connection, on its event loop.
 */
final class AcceptedHandshake implements PeerSocket.Events {
    private final PeerSocket socket;
    private final @Nullable MutualAuthentication proof;
    private final @Nullable PeerCertificate certificate;
    private final PeerPort.Handlers handlers;
    private final String address;
    private final Runnable ended;
    private boolean isServed;

    /** @param ended runs when the connection ends or is handed over */
    AcceptedHandshake(
            Vertx vertx, NetSocket accepted, TransportSettings settings, PeerPort.Handlers handlers, Runnable ended) {
        this.socket = new PeerSocket(vertx, accepted, settings, this);
        this.proof = settings.proof(MutualAuthentication.Side.ACCEPTING);
        this.certificate = PeerCertificate.shownOn(accepted);
        this.handlers = handlers;
        this.address = String.valueOf(accepted.remoteAddress().host());
        this.ended = ended;
    }

    PeerSocket socket() {
        return socket;
    }

    /** The IP address of the dialling node. */
    String address() {
        return address;
    }

    @Override
    public void received(FrameKind kind, Buffer payload) throws IOException {
        switch (kind) {
            case CHALLENGE -> answerChallenge(payload);
            case DISCOVERY -> serveDiscovery(verified(kind, payload).getBytes());
            case HELLO -> handlers.hellos().received(this, verified(kind, payload));
            case GATEWAY -> handlers.gateways().received(this, verified(kind, payload));
            default -> throw new Handshake.UnknownProtocolException("no hello");
        }
    }

    private void serveDiscovery(byte[] request) throws IOException {
        isServed = true;
        Future.fromCompletionStage(handlers.discovery().answerLater(request), Vertx.currentContext())
                .onSuccess(this::answerDiscovery)
                .onFailure(failure -> socket.close(String.valueOf(failure.getMessage())));
    }

    private void answerDiscovery(byte[] response) {
        try {
            answer(FrameKind.DISCOVERY, Buffer.buffer(response));
        } catch (NotAuthenticatedException e) {
            socket.close(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the payload of the dialling node's first frame; throws when the node does not belong to this cluster. */
    private Buffer verified(FrameKind kind, Buffer payload) throws NotAuthenticatedException {
        if (proof != null) {
            return proof.open(kind.code(), payload);
        }
        if (certificate == null || !certificate.namesOneOf(handlers.hosts().get())) {
            throw new NotAuthenticatedException("its certificate names no member of this cluster, but "
                    + (certificate == null ? "nothing" : certificate.hosts()));
        }
        return payload;
    }

    private void answerChallenge(Buffer nonce) throws NotAuthenticatedException {
        if (proof == null) {
            throw new NotAuthenticatedException(
                    "it proves itself by a secret, and this node has none (omnisql.peer.secret-file)");
        }
        proof.challenged(nonce);
        socket.writeNow(FrameKind.CHALLENGE, proof.nonce());
    }

    /** Answers the hello of a verified node. The caller then takes over the socket. */
    void accept(Handshake own) throws NotAuthenticatedException {
        ended.run();
        answer(FrameKind.HELLO, own.encode());
    }

    /** Like {@link #accept(Handshake)}, for a gateway. */
    void accept(GatewayHello hello) throws NotAuthenticatedException {
        ended.run();
        answer(FrameKind.GATEWAY, hello.encode());
    }

    /** Closes the connection of a verified node, which tries again. This is not reported as a refusal. */
    void postpone() {
        isServed = true;
        socket.close("this node does not accept peers yet");
    }

    private void answer(FrameKind kind, Buffer payload) throws NotAuthenticatedException {
        socket.writeNow(kind, proof == null ? payload : proof.seal(kind.code(), payload));
    }

    /** Whether the dialling node may be the one at this host. Without encryption there is no certificate, so it always may. */
    boolean mayBeAt(String host) {
        return certificate == null || certificate.names(host);
    }

    @Override
    public void closed(String reason) {
        ended.run();
        if (!isServed) {
            handlers.refused().accept(address, reason);
        }
    }
}
