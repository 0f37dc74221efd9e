package io.omnisql.node.cluster.transport;

import io.omnisql.omnipaxos.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Requests between nodes, such as for read indexes and snapshots. The transport does not interpret the payloads. */
public interface PeerCalls {

    /**
     * Sends a request to a peer. Fails with {@link IOException} when there is no link, with {@link LinkBroken} when the link breaks before
     * the answer arrives, and with {@link java.util.concurrent.TimeoutException} after {@code timeout}. The payload size and the number of
     * pending calls are bounded.
     */
    CompletionStage<byte[]> call(NodeId peer, Kind kind, byte[] payload, Duration timeout);

    /** Like {@link #call}, but the transport need not copy the answer. */
    default CompletionStage<ByteBuffer> callForBuffer(NodeId peer, Kind kind, byte[] payload, Duration timeout) {
        return call(peer, kind, payload, timeout).thenApply(ByteBuffer::wrap);
    }

    /** The link broke after the request was sent. The peer may have executed it. */
    final class LinkBroken extends IOException {
        private static final long serialVersionUID = 1;

        public LinkBroken(String reason) {
            super(reason);
        }
    }

    /** The kind of a request. The code is sent. */
    enum Kind {
        SNAPSHOT_OPEN(2),
        SNAPSHOT_READ(3),
        HAND_OVER(4),
        PROGRESS(5),
        READ_INDEX(6),
        STANDBY_REPORT(7),
        ANCHOR_OPEN(8),
        ANCHOR_READ(9);

        private final byte code;

        Kind(int code) {
            this.code = (byte) code;
        }

        byte code() {
            return code;
        }

        static Kind of(byte code) throws IOException {
            return Cursor.decode(values(), Kind::code, code, "kind of request");
        }
    }

    /** The first byte of a {@link Kind#PROGRESS} request that is meant for a feature. The code is sent. */
    enum Marker {
        CONSOLE_REPORT(1),
        BACKUP(2),
        DAMAGE(3),
        CLAIMS('C'),
        INSIGHTS('I'),
        LIMIT('L'),
        PREWARM('P'),
        ALL_SESSIONS('S'),
        OWN_SESSIONS('s');

        private final byte code;

        Marker(int code) {
            this.code = (byte) code;
        }

        /** The byte on the wire. */
        public byte code() {
            return code;
        }

        /** Returns this marker followed by the body. */
        public byte[] prefix(byte[] body) {
            return ByteBuffer.allocate(1 + body.length).put(code).put(body).array();
        }
    }

    /** Answers requests of peers. Called on an event loop, so it must not block. A stage that fails makes the peer's call fail. */
    interface Handler {
        /** Returns the answer to one request. */
        CompletionStage<byte[]> handle(NodeId from, Kind kind, byte[] payload);
    }
}
