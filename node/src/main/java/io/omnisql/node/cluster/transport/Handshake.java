package io.omnisql.node.cluster.transport;

import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.omnipaxos.NodeId;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The first frame of each side of a connection. The magic number and the version identify the protocol.
 *
 * @param self the sender
 * @param configurationId the sender's configuration; it may differ from the receiver's, because a node that lags must still be
 *     served
 * @param to the node that the sender wants to reach
 * @param channel the purpose of the connection
 */
record Handshake(Identity self, long configurationId, Addressee to, Channel channel) {
    /** Maximum length of a hello and of a refusal. */
    static final int BYTES_MAX = 1024;

    private static final long MAGIC = 0x4F4D4E4950454552L; // "OMNIPEER"
    private static final short VERSION = 3;

    /** The WAL of one architecture cannot be replayed on another. */
    private static final String ARCHITECTURE = System.getProperty("os.arch");

    /** A node and the incarnation of its data folder, as the sender knows them. */
    record Addressee(NodeId node, UUID incarnation) {
        static Addressee of(Identity identity) {
            return new Addressee(identity.node(), identity.incarnation());
        }
    }

    Buffer encode() {
        byte[] address = self.address().getBytes(StandardCharsets.UTF_8);
        Buffer out = Buffer.buffer().appendLong(MAGIC).appendShort(VERSION);
        String platform = platform(self.postgres());
        out.appendInt(platform.length()).appendString(platform);
        append(self.clusterUid(), out);
        out.appendLong(self.node().value());
        append(self.incarnation(), out);
        out.appendInt(address.length).appendBytes(address).appendLong(configurationId);
        out.appendLong(to.node.value());
        append(to.incarnation, out);
        return out.appendByte(channel.code());
    }

    /** The architecture alone stands for the default version. */
    private static String platform(PostgresVersion postgres) {
        return postgres == PostgresVersion.DEFAULT ? ARCHITECTURE : ARCHITECTURE + " with PostgreSQL " + postgres;
    }

    private static PostgresVersion postgresOf(String platform) throws IOException {
        return Stream.of(PostgresVersion.values())
                .filter(each -> platform(each).equals(platform))
                .findFirst()
                .orElseThrow(() -> new IOException("processor architecture " + platform + " is not " + ARCHITECTURE
                        + "; all nodes need the same"));
    }

    private static void append(UUID id, Buffer out) {
        out.appendLong(id.getMostSignificantBits()).appendLong(id.getLeastSignificantBits());
    }

    /** Throws {@link UnknownProtocolException} if an answer is useless, {@link IOException} for another version or malformed bytes. */
    static Handshake decode(Buffer bytes) throws IOException {
        Cursor in = new Cursor(bytes);
        if (bytes.length() < Long.BYTES || in.nextLong() != MAGIC) {
            throw new UnknownProtocolException("no peer: it does not use this protocol");
        }
        short version = in.nextShort();
        if (version != VERSION) {
            // Both nodes log this text.
            throw new IOException("protocol version " + version + " is of "
                    + (version > VERSION ? "a newer" : "an earlier") + " release than version " + VERSION
                    + "; stop all nodes, and start all with the newer release");
        }
        PostgresVersion postgres = postgresOf(in.nextText());
        try {
            var self = new Identity(nextId(in), new NodeId(in.nextLong()), nextId(in), in.nextText(), postgres);
            long configurationId = in.nextLong();
            var to = new Addressee(new NodeId(in.nextLong()), nextId(in));
            var hello = new Handshake(self, configurationId, to, Channel.of(in.nextByte()));
            in.requireEnd();
            return hello;
        } catch (IllegalArgumentException malformed) {
            throw new IOException("a malformed hello: " + malformed.getMessage(), malformed);
        }
    }

    private static UUID nextId(Cursor in) throws IOException {
        return new UUID(in.nextLong(), in.nextLong());
    }

    /**
     * Returns why the dialled node {@code own} refuses the sender of this hello; null when it accepts the connection. It also
     * accepts a node that its configuration does not name, such as a learner or a node that lags, if this node itself is a member.
     * If the sender's configuration is later, this node cannot check the membership and accepts the connection.
     */
    @Nullable
    String mismatch(Identity own, PeerDirectory directory) {
        String misdirected = misdirected(own);
        if (misdirected != null) {
            return misdirected;
        }
        NodeId node = self.node();
        PeerDirectory.Peer known = directory.members().get(node);
        if (known != null && !known.incarnation().equals(self.incarnation())) {
            return "node " + node + " has incarnation " + known.incarnation() + " here, not " + self.incarnation();
        }
        if (node.equals(own.node())) {
            return "node " + node + " is no peer of node " + own.node();
        }
        boolean isAhead = configurationId > directory.configurationId();
        if (known == null && !isAhead && !directory.members().containsKey(own.node())) {
            return "node " + node + " is a member to neither side";
        }
        return null;
    }

    /** Returns why this hello is not a valid answer of {@code dialled} to {@code own}; null when it is valid. */
    @Nullable
    String mismatch(Identity own, Addressee dialled) {
        String misdirected = misdirected(own);
        if (misdirected != null) {
            return misdirected;
        }
        Addressee answering = Addressee.of(self);
        return answering.equals(dialled) ? null : "node " + dialled + " was dialled, " + answering + " answers";
    }

    private @Nullable String misdirected(Identity own) {
        if (!self.clusterUid().equals(own.clusterUid())) {
            return "cluster " + self.clusterUid() + " is not " + own.clusterUid();
        }
        if (self.postgres() != own.postgres()) {
            return "node " + self.node() + " runs PostgreSQL " + self.postgres() + " and node " + own.node() + " runs "
                    + own.postgres() + "; all nodes need the same " + PostgresVersion.KEY;
        }
        if (!to.node.equals(own.node())) {
            return "node " + to.node + " was meant, this is node " + own.node();
        }
        if (!to.incarnation.equals(own.incarnation())) {
            return "node " + to.node + " with incarnation " + to.incarnation + " was meant, this one has "
                    + own.incarnation();
        }
        return null;
    }

    /** The other side does not use this protocol. */
    static final class UnknownProtocolException extends IOException {
        private static final long serialVersionUID = 1L;

        UnknownProtocolException(String message) {
            super(message);
        }
    }
}
