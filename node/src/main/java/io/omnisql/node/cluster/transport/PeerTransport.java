package io.omnisql.node.cluster.transport;

import io.omnisql.base.concurrent.Blocking;
import io.omnisql.node.log.replica.PeerLinks;
import io.omnisql.node.log.replica.ReplicaInbox;
import io.omnisql.omnipaxos.Message;
import io.omnisql.omnipaxos.NodeId;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The connections to the peers: the members of the current configuration, and guests, which are nodes that it does not name. Each
 * node opens two connections to each peer: one for messages whose order matters and for calls, one for heartbeats, so that a
 * heartbeat never waits behind a large message.
 *
 * <p>A message that cannot be sent is dropped. The transport calls {@link ReplicaInbox#reconnected} when either side has opened a
 * connection of the first kind, and when a send queue that had overflowed is empty again.
 */
public final class PeerTransport implements PeerLinks, PeerCalls, AutoCloseable {
    private static final Logger LOG = Logger.getLogger(PeerTransport.class);
    private static final Duration START_STOP_MAX = Duration.ofSeconds(10);
    private static final Duration GUEST_LINGER = Duration.ofSeconds(10);
    private static final int PEERS_MAX = 128;

    private final Vertx vertx;
    private final Identity self;
    private final TransportSettings settings;
    private final Traffic traffic = new Traffic();
    private final ConcurrentNavigableMap<NodeId, Lines> lines = new ConcurrentSkipListMap<>();
    private final Loops loops;
    private volatile PeerDirectory directory = new PeerDirectory(0, new TreeMap<>());
    private volatile boolean closed;
    private volatile @Nullable TransportContext context; // Null before the start.
    private volatile @Nullable PeerServer server;

    /** The connections that this node has opened to one peer. */
    private record Lines(PeerDirectory.Peer where, PeerConnection bulk, PeerConnection urgent, DialQueue dials) {
        void close(String reason) {
            bulk.close(reason);
            urgent.close(reason);
        }

        /** Heartbeats need no order, nor does the question that renews a lease. All other messages keep theirs on one connection. */
        PeerConnection of(Message message) {
            boolean isUrgent = message instanceof Message.HeartbeatRequest
                    || message instanceof Message.HeartbeatReply
                    || message instanceof Message.ConfirmRound
                    || message instanceof Message.LaterConfiguration;
            return isUrgent ? urgent : bulk;
        }
    }

    /**
     * The event loops. They are separate, because encoding a large message must not delay a heartbeat.
     *
     * @param messages sends everything except heartbeats, and receives everything from peers, so that an answer needs no other
     *     thread
     * @param heartbeats sends this node's heartbeats
     */
    public record Loops(Context messages, Context heartbeats) {}

    /** Creates a transport that neither dials nor listens before {@link #start}. */
    public PeerTransport(Vertx vertx, Loops loops, Identity self, TransportSettings settings) {
        this.vertx = vertx;
        this.loops = loops;
        this.self = self;
        this.settings = settings;
    }

    /**
     * The components that handle what peers send.
     *
     * @param inbox receives the messages of the replication protocol
     * @param calls answers the calls of peers
     * @param discovery answers nodes that have no peers yet
     * @param sessions takes the connections that carry the SQL session of a peer's client; the peer has authenticated the client
     * @param rewinds takes the connections that {@link #openRewind} opens
     * @param gateways takes the links of gateways, whose sessions go to {@code sessions}
     */
    public record Handlers(
            ReplicaInbox inbox,
            PeerCalls.Handler calls,
            DiscoveryService.Handler discovery,
            Consumer<NetSocket> sessions,
            Consumer<NetSocket> rewinds,
            Consumer<GatewayLink> gateways) {}

    /** Opens the port, or throws, and then starts to dial all members. Blocks, and may be called once only. */
    public void start(PeerDirectory first, Handlers handlers) throws IOException {
        directory = first;

        NetClientOptions options = new NetClientOptions(settings.dial())
                .setTcpNoDelay(true)
                .setTcpKeepAlive(true)
                .setReconnectAttempts(0)
                .setConnectTimeout((int) settings.silenceMax().toMillis());
        var common = new TransportContext(
                vertx,
                vertx.createNetClient(options),
                self,
                () -> directory,
                settings,
                handlers,
                new OnceLog(),
                traffic,
                new SessionSockets());
        var listening = new PeerServer(common, this);
        server = listening;
        context = common;
        Promise<NetServer> bound = Promise.promise();
        loops.messages().runOnContext(ignored -> listening.listen().onComplete(bound));
        NetServer port = Blocking.await(
                bound.future().toCompletionStage(), START_STOP_MAX, "The port for peers cannot be opened");
        LOG.infof(
                "Listening for peers: node=%s port=%d members=%s",
                self.node(), port.actualPort(), first.members().keySet());
        follow(first);
    }

    /**
     * Applies another configuration: dials its members and closes the connections to nodes that are no longer members. A former
     * member that has itself connected to this node, to learn what it lacks, remains connected as a guest.
     */
    public synchronized void follow(PeerDirectory next) {
        directory = next;
        next.members().forEach(this::open);
        lines.keySet().forEach(this::closeIfAlone);
    }

    /** Dials each guest back, because a node sends its messages only on connections that it has opened. */
    void arrived(Identity node) {
        NodeId guest = node.node();
        if (directory.members().containsKey(guest)) {
            return;
        }
        if (lines.size() >= PEERS_MAX) {
            LOG.warnf("Too many nodes are connected: node %s gets no answers", guest);
            return;
        }
        try {
            open(guest, new PeerDirectory.Peer(node.incarnation(), PeerDirectory.Peer.address(node.address())));
        } catch (IllegalArgumentException unusable) {
            LOG.warnf("Cannot dial a node, invalid address: node=%s address=%s", guest, node.address());
        }
    }

    /** The last connection from a node has ended. */
    void left(NodeId node) {
        vertx.setTimer(GUEST_LINGER.toMillis(), due -> closeIfAlone(node));
    }

    private synchronized void open(NodeId peer, PeerDirectory.Peer where) {
        Lines known = lines.get(peer);
        TransportContext common = context;

        boolean isOpen = known != null && known.where.equals(where);
        if (peer.equals(self.node()) || isOpen || closed || common == null) {
            return;
        }
        if (known != null) {
            known.close("the peer has another address");
        }
        var bulk = new PeerConnection(common, loops.messages(), peer, where, Channel.BULK);
        var urgent = new PeerConnection(common, loops.heartbeats(), peer, where, Channel.URGENT);
        lines.put(peer, new Lines(where, bulk, urgent, new DialQueue()));
        bulk.open();
        urgent.open();
    }

    private synchronized void closeIfAlone(NodeId peer) {
        if (directory.members().containsKey(peer) || isReachedBy(peer)) {
            return;
        }
        Lines gone = lines.remove(peer);
        if (gone != null) {
            gone.close("it is no longer a member");
        }
    }

    @Override
    public void send(NodeId to, Message message) {
        Lines known = lines.get(to);
        if (known != null) {
            known.of(message).send(message);
        }
    }

    @Override
    public void sendCoalesced(NodeId to, Message message) {
        Lines known = lines.get(to);
        if (known != null) {
            known.of(message).sendCoalesced(message);
        }
    }

    @Override
    public void flush() {
        lines.values().forEach(known -> known.bulk.flush());
    }

    @Override
    public CompletionStage<byte[]> call(NodeId peer, Kind kind, byte[] payload, Duration timeout) {
        return callForBuffer(peer, kind, payload, timeout).thenApply(Calls::bytes);
    }

    @Override
    public CompletionStage<ByteBuffer> callForBuffer(NodeId peer, Kind kind, byte[] payload, Duration timeout) {
        Lines known = lines.get(peer);
        if (known == null) {
            return CompletableFuture.failedStage(
                    new IOException("Node " + peer + " is not connected to node " + self.node()));
        }
        return known.bulk.call(kind, payload, timeout);
    }

    /**
     * Opens a connection for the session of one SQL client, which this node has authenticated. Call it on the event loop that will
     * serve the connection, and set the handlers as soon as the future completes. Fails until the first link to the peer is up.
     */
    public Future<NetSocket> openSession(NodeId peer) {
        return openConnection(peer, Channel.SESSION);
    }

    /** Like {@link #openSession}, for the connection of pg_rewind to the peer's PostgreSQL. */
    public Future<NetSocket> openRewind(NodeId peer) {
        return openConnection(peer, Channel.REWIND);
    }

    private Future<NetSocket> openConnection(NodeId peer, Channel channel) {
        Lines known = lines.get(peer);
        TransportContext common = context;

        if (known == null || common == null || !known.bulk.wasUp()) {
            return Future.failedFuture(new IOException("Node " + peer + " is not connected to node " + self.node()));
        }
        var addressee = new Handshake.Addressee(peer, known.where.incarnation());
        Supplier<Future<NetSocket>> dial = () -> common.client()
                .connect(known.where.address())
                .compose(socket -> common.greet(socket, addressee, channel).map(PeerSocket::detach))
                .onSuccess(socket -> common.sessions().add(peer, socket));
        return known.dials.run(vertx.getOrCreateContext(), dial);
    }

    /** The traffic since the start. */
    public Traffic traffic() {
        return traffic;
    }

    /** The members and guests to which both connections exist. */
    public List<NodeId> connectedPeers() {
        return lines.entrySet().stream()
                .filter(entry ->
                        entry.getValue().bulk.isUp() && entry.getValue().urgent.isUp())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Whether the first attempts of both connections to the peer have succeeded or failed. */
    public boolean hasDialled(NodeId peer) {
        Lines known = lines.get(peer);
        return known != null && known.bulk.hasDialled() && known.urgent.hasDialled();
    }

    /** Whether the peer has opened a connection to this node, without which it cannot send anything. */
    public boolean isReachedBy(NodeId peer) {
        PeerServer listening = server;
        return listening != null && listening.hasLinkOf(peer);
    }

    /** Closes all connections; waiting calls fail. Do not call it on an event loop. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            lines.values().forEach(each -> each.close("this node stops"));
        }
        PeerServer listening = server;
        TransportContext common = context;
        if (listening == null || common == null) {
            return;
        }
        try {
            Blocking.await(common.client().close().toCompletionStage(), START_STOP_MAX, "Connections to peers");
            Blocking.await(listening.close().toCompletionStage(), START_STOP_MAX, "Port for peers");
        } catch (IOException failure) {
            LOG.warn("The transport did not close in time", failure);
        }
    }
}
