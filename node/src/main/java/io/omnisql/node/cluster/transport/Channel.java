package io.omnisql.node.cluster.transport;

import java.io.IOException;

/** The purpose of a connection to a peer. The code is sent in the handshake. */
enum Channel {
    /** Messages whose order matters, and calls. */
    BULK(0),
    /** Messages that must not wait behind a large one. */
    URGENT(1),
    /** The SQL session of one client. After the handshake the bytes are PostgreSQL's protocol. */
    SESSION(2),
    /** A session of pg_rewind with the primary. After the handshake the bytes are PostgreSQL's protocol. */
    REWIND(3);

    private final byte code;

    Channel(int code) {
        this.code = (byte) code;
    }

    byte code() {
        return code;
    }

    static Channel of(byte code) throws IOException {
        return Cursor.decode(values(), Channel::code, code, "channel");
    }

    /** Whether the connection carries frames after the handshake. Each node keeps both links open to every peer. */
    boolean isLink() {
        return this == BULK || this == URGENT;
    }
}
