package io.omnisql.node.cluster.transport;

import io.omnisql.omnipaxos.Message;
import java.io.IOException;
import java.util.List;

/** The purpose of a connection to a peer. The code is sent in the handshake. */
enum Channel {
    /** Messages whose order matters, and calls. */
    BULK(0),
    /** Messages that must not wait behind a large one. */
    URGENT(1),
    /**
     * The SQL session of one client. After the handshake the bytes are PostgreSQL's protocol. There is one connection for each
     * session.
     */
    SESSION(2),
    /** A session of pg_rewind with the primary. After the handshake the bytes are PostgreSQL's protocol. */
    REWIND(3);

    /** The channels that this node opens to every peer. */
    static final List<Channel> LINKS = List.of(BULK, URGENT);

    private final byte code;

    Channel(int code) {
        this.code = (byte) code;
    }

    byte code() {
        return code;
    }

    static Channel of(byte code) throws IOException {
        for (Channel channel : values()) {
            if (channel.code == code) {
                return channel;
            }
        }
        throw new IOException("unknown channel: " + code);
    }

    /** Returns the channel of a message. Heartbeats need no order; all other messages keep theirs on one connection. */
    static Channel of(Message message) {
        return switch (message) {
            case Message.HeartbeatRequest ignored -> URGENT;
            case Message.HeartbeatReply ignored -> URGENT;
            case Message.PrepareRequest ignored -> BULK;
            case Message.Prepare ignored -> BULK;
            case Message.Promise ignored -> BULK;
            case Message.AcceptSync ignored -> BULK;
            case Message.AcceptDecide ignored -> BULK;
            case Message.Accepted ignored -> BULK;
            case Message.NotAccepted ignored -> BULK;
            case Message.Decide ignored -> BULK;
            case Message.Probe ignored -> BULK;
            case Message.DecidedEntries ignored -> BULK;
            case Message.SnapshotRequired ignored -> BULK;
            case Message.TakeOver ignored -> BULK;
            case Message.LaterConfiguration ignored -> URGENT;
            case Message.FollowRequest ignored -> BULK;
            case Message.FollowedEntries ignored -> BULK;
            case Message.ForwardedProposal ignored -> BULK;
            case Message.ForwardOutcome ignored -> BULK;
            case Message.ReadIndexRequest ignored -> BULK;
            case Message.ReadIndexReply ignored -> BULK;
            case Message.ConfirmRound ignored -> BULK;
            case Message.RoundConfirmed ignored -> BULK;
        };
    }
}
