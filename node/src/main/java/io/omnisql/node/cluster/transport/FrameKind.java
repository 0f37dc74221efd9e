package io.omnisql.node.cluster.transport;

import java.io.IOException;

/** The kind of a frame. The code is sent; the codes of the handshake never change. */
enum FrameKind {
    /** Handshake: the sender's identity. The first frame of each side, or the second one with a secret. */
    HELLO(0),
    /** Handshake: refuses the connection and gives the reason as text. The last frame of a connection. */
    REFUSAL(1),
    /** Asks the peer for a {@link #PONG}, to check the connection. */
    PING(2),
    /** Answers a {@link #PING}. */
    PONG(3),
    /** A message of the replication protocol. */
    MESSAGE(4),
    /** A request: its id, its kind, its payload. */
    CALL(5),
    /** A response: the request's id, the payload. */
    ANSWER(6),
    /** A failed request: the request's id, the reason as text. */
    FAILURE(7),
    /** Replaces {@link #HELLO} for a node that has no peers yet: a {@link DiscoveryService} request, or its response. */
    DISCOVERY(8),
    /** Handshake with a secret: a random nonce. The first frame of each side. */
    CHALLENGE(9),
    /** Replaces {@link #HELLO} for a gateway: a {@link GatewayHello}. */
    GATEWAY(10);

    private static final FrameKind[] KINDS = values();

    private final int code;

    FrameKind(int code) {
        this.code = code;
    }

    int code() {
        return code;
    }

    static FrameKind of(int code) throws IOException {
        return Cursor.decode(KINDS, FrameKind::code, code, "kind of frame");
    }
}
