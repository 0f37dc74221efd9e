package io.omnisql.node.cluster.transport;

import io.omnisql.node.runtime.EventLoops;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.testkit.FreePorts;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Transports on free loopback ports. */
final class TestNodes implements AutoCloseable {
    static final UUID CLUSTER = new UUID(7, 7);

    static final ClusterSecret SECRET = new ClusterSecret("the secret that only the nodes of this test know");

    static final DiscoveryService.Handler ECHO = request -> request;

    /** The answer to a request for progress, which passes the {@link ReleaseCheck}: an index and a time. */
    static final byte[] PROGRESS = new byte[2 * Long.BYTES];

    final Vertx vertx = Vertx.vertx();
    final SortedMap<NodeId, SocketAddress> addresses = new TreeMap<>();
    private final List<PeerTransport> transports = new ArrayList<>();

    TestNodes(int count) {
        for (int node = 1; node <= count; node++) {
            addresses.put(new NodeId(node), SocketAddress.inetSocketAddress(FreePorts.next(), "127.0.0.1"));
        }
    }

    int port(long node) {
        SocketAddress address = addresses.get(new NodeId(node));
        return Objects.requireNonNull(address).port();
    }

    /** Returns the incarnation of the node's data folder. */
    static UUID incarnation(long node) {
        return new UUID(1, node);
    }

    static Identity identity(long node) {
        return new Identity(CLUSTER, new NodeId(node), incarnation(node), "127.0.0.1:1");
    }

    /** Returns the identity with the listening address. */
    Identity reachable(long node) {
        return new Identity(CLUSTER, new NodeId(node), incarnation(node), "127.0.0.1:" + port(node));
    }

    /** A configuration of these members. */
    PeerDirectory directory(long configurationId, long... members) {
        var peers = new TreeMap<NodeId, PeerDirectory.Peer>();
        for (long member : members) {
            var node = new NodeId(member);
            peers.put(node, new PeerDirectory.Peer(incarnation(member), Objects.requireNonNull(addresses.get(node))));
        }
        return new PeerDirectory(configurationId, peers);
    }

    PeerDirectory all() {
        return directory(1, addresses.keySet().stream().mapToLong(NodeId::value).toArray());
    }

    /** Returns settings with small limits, short pauses and the common secret. */
    TransportSettings settings(long node) {
        return settings(node, SECRET);
    }

    /** Returns settings with another secret or none. */
    TransportSettings settings(long node, @Nullable ClusterSecret secret) {
        return settings(node, secret, Duration.ofSeconds(15));
    }

    /** Returns settings for a test that waits until a silent connection is closed. */
    TransportSettings impatientSettings(long node) {
        return settings(node, SECRET, Duration.ofSeconds(2));
    }

    private TransportSettings settings(long node, @Nullable ClusterSecret secret, Duration silenceMax) {
        return new TransportSettings(
                new NetServerOptions().setHost("127.0.0.1").setPort(port(node)),
                new NetClientOptions(),
                2 << 20,
                64 << 20,
                64 << 20,
                8,
                Duration.ofMillis(100),
                silenceMax,
                Duration.ofMillis(10),
                Duration.ofMillis(100),
                secret);
    }

    PeerTransport start(long node, RecordingInbox inbox) throws IOException {
        return start(
                identity(node),
                settings(node),
                inbox,
                (from, kind, payload) -> CompletableFuture.completedStage(payload));
    }

    PeerTransport start(Identity identity, TransportSettings settings, RecordingInbox inbox, PeerCalls.Handler handler)
            throws IOException {
        return start(identity, settings, all(), handlers(inbox, handler, ECHO));
    }

    PeerTransport start(
            Identity identity, TransportSettings settings, PeerDirectory directory, PeerTransport.Handlers handlers)
            throws IOException {
        EventLoops loops = EventLoops.begin(vertx, 1);
        PeerTransport transport = new PeerTransport(
                vertx, new PeerTransport.Loops(loops.messages(), loops.heartbeats()), identity, settings);
        transports.add(transport);
        transport.start(directory, handlers);
        return transport;
    }

    /** Handlers of a node that accepts no sessions. */
    static PeerTransport.Handlers handlers(
            RecordingInbox inbox, PeerCalls.Handler calls, DiscoveryService.Handler discovery) {
        return new PeerTransport.Handlers(inbox, calls, discovery, NetSocket::close, NetSocket::close, _ -> {});
    }

    /** One side of the proof that the port for peers uses. */
    static MutualAuthentication proof(ClusterSecret secret, MutualAuthentication.Side side) {
        return Objects.requireNonNull(
                TransportSettings.of("127.0.0.1", 1, secret).proof(side));
    }

    static void awaitConnected(PeerTransport transport, long... peers) {
        for (long peer : peers) {
            RecordingInbox.await(() -> transport.connectedPeers().contains(new NodeId(peer)));
        }
    }

    @Override
    public void close() {
        transports.forEach(PeerTransport::close);
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }
}
