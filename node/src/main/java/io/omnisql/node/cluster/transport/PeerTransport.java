package io.omnisql.node.cluster.transport;

import static java.util.Objects.requireNonNull;

import io.omnisql.node.log.replica.PeerLinks;
import io.omnisql.node.log.replica.PeerTraffic;
import io.omnisql.node.log.replica.ReplicaInbox;
import io.omnisql.omnipaxos.Message;
import io.omnisql.omnipaxos.NodeId;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The connections to the peers: the members of the current configuration, and guests, which are nodes that it does not name. Each
 * node opens two connections to each peer: one for messages whose order matters and for calls, one for heartbeats, so that a
 * heartbeat never waits behind a large message.
 *
 * <p>A message that cannot be sent is dropped. The transport calls {@link ReplicaInbox#reconnected} when either side has opened a
 * connection of the first kind, when a send queue that had overflowed is empty again, and when a {@link LinkFilter} passes messages
 * again.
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
    private volatile PeerDirectory directory = PeerDirectory.empty();
    private volatile LinkFilter filter = LinkFilter.NONE;
    private volatile boolean closed;
    private @Nullable TransportContext context; // Null before the start.
    private volatile @Nullable PeerServer server;
    private @Nullable NetClient client;

    /** The connections that this node has opened to one peer. */
    private record Lines(PeerDirectory.Peer where, Map<Channel, PeerConnection> channels) {
        void close(String reason) {
            channels.values().forEach(connection -> connection.close(reason));
        }

        PeerConnection channel(Channel channel) {
            return requireNonNull(channels.get(channel));
        }
    }

    /**
     * The event loops. They are separate, because encoding a large message must not delay a heartbeat.
     *
     * @param messages sends everything except heartbeats, and receives everything from peers, so that an answer needs no other
     *     thread
     * @param heartbeats sends this node's heartbeats
     */
    public record Loops(Context messages, Context heartbeats) {
        Context of(Channel channel) {
            return switch (channel) {
                case BULK -> messages;
                case URGENT -> heartbeats;
                case SESSION, REWIND ->
                    throw new IllegalArgumentException("A session has the event loop of its client");
            };
        }
    }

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
     */
    public record Handlers(
            ReplicaInbox inbox,
            PeerCalls.Handler calls,
            DiscoveryService.Handler discovery,
            Consumer<NetSocket> sessions,
            Consumer<NetSocket> rewinds) {
        /** For a node that does not accept SQL sessions from peers. */
        public Handlers(ReplicaInbox inbox, PeerCalls.Handler calls, DiscoveryService.Handler discovery) {
            this(inbox, calls, discovery, NetSocket::close, NetSocket::close);
        }
    }

    /**
     * Opens the port, then starts to dial all members. Returns when the port is open. Do not call it on an event loop; call it once
     * only.
     *
     * @throws IOException when the address cannot be bound
     */
    public void start(PeerDirectory first, Handlers handlers) throws IOException {
        directory = first;
        var common = new TransportContext(
                vertx,
                self,
                () -> directory,
                settings,
                handlers.inbox(),
                () -> filter,
                new OnceLog(),
                traffic,
                new SessionSockets());
        NetClientOptions options = new NetClientOptions(settings.dial())
                .setTcpNoDelay(true)
                .setTcpKeepAlive(true)
                .setReconnectAttempts(0)
                .setConnectTimeout((int) settings.silenceMax().toMillis());
        client = vertx.createNetClient(options);
        PeerServer listening = new PeerServer(
                common,
                new PeerServer.Answers(
                        handlers.calls(),
                        handlers.discovery(),
                        new DialledBack(),
                        handlers.sessions(),
                        handlers.rewinds()));
        server = listening;
        synchronized (this) {
            context = common;
        }
        Promise<NetServer> bound = Promise.promise();
        loops.messages().runOnContext(ignored -> listening.listen().onComplete(bound));
        await(bound.future());
        LOG.infof(
                "Listening for peers: node=%s port=%d members=%s",
                self.node(), listening.port(), first.members().keySet());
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
    private final class DialledBack implements PeerServer.Guests {
        @Override
        public void arrived(NodeId guest, Identity identity) {
            if (directory.members().containsKey(guest)) {
                return;
            }
            if (lines.size() >= PEERS_MAX) {
                LOG.warnf("Too many nodes are connected: node %s gets no answers", guest);
                return;
            }
            try {
                open(
                        guest,
                        new PeerDirectory.Peer(identity.incarnation(), PeerDirectory.Peer.address(identity.address())));
            } catch (IllegalArgumentException unusable) {
                LOG.warnf("Cannot dial a node, invalid address: node=%s address=%s", guest, identity.address());
            }
        }

        @Override
        public void left(NodeId node) {
            vertx.setTimer(GUEST_LINGER.toMillis(), due -> closeIfAlone(node));
        }
    }

    private synchronized void open(NodeId peer, PeerDirectory.Peer where) {
        Lines known = lines.get(peer);
        TransportContext common = context;
        NetClient dialling = client;
        boolean isOpen = known != null && known.where.equals(where);
        if (peer.equals(self.node()) || isOpen || closed || common == null || dialling == null) {
            return;
        }
        if (known != null) {
            known.close("the peer has another address");
        }
        var channels = new EnumMap<Channel, PeerConnection>(Channel.class);
        for (Channel channel : Channel.LINKS) {
            var target = new PeerConnection.Target(peer, where, channel);
            channels.put(channel, new PeerConnection(common, dialling, loops.of(channel), target));
        }
        lines.put(peer, new Lines(where, channels));
        channels.values().forEach(PeerConnection::open);
    }

    private synchronized void closeIfAlone(NodeId peer) {
        PeerServer listening = server;
        boolean isGuest = listening != null && listening.hasLinkOf(peer);
        if (directory.members().containsKey(peer) || isGuest) {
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
            known.channel(Channel.of(message)).send(message);
        }
    }

    @Override
    public void sendCoalesced(NodeId to, Message message) {
        Lines known = lines.get(to);
        if (known != null) {
            known.channel(Channel.of(message)).sendCoalesced(message);
        }
    }

    @Override
    public void flush() {
        lines.values().forEach(known -> known.channel(Channel.BULK).flush());
    }

    @Override
    public CompletionStage<byte[]> call(NodeId peer, Kind kind, byte[] payload, Duration timeout) {
        Lines known = lines.get(peer);
        if (known == null) {
            return CompletableFuture.failedStage(
                    new IOException("Node " + peer + " is not connected to node " + self.node()));
        }
        PeerConnection connection = known.channel(Channel.BULK);
        return connection.calls().call(kind, payload, timeout, connection::offer);
    }

    /**
     * Opens a connection for the session of one SQL client, which this node has authenticated. Call it on the event loop that will
     * serve the connection, and set the handlers as soon as the future completes.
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
        NetClient dialling = client;
        if (known == null || common == null || dialling == null) {
            return Future.failedFuture(new IOException("Node " + peer + " is not connected to node " + self.node()));
        }
        return new PeerSessions(common, dialling)
                .open(new PeerConnection.Target(peer, known.where, channel))
                .onSuccess(socket -> common.sessions().add(peer, socket));
    }

    /** The traffic since the start. */
    public PeerTraffic traffic() {
        return traffic;
    }

    /** The members and guests to which both connections exist. */
    public List<NodeId> connectedPeers() {
        return lines.entrySet().stream()
                .filter(entry -> entry.getValue().channels().values().stream().allMatch(PeerConnection::isUp))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Sets a filter that simulates network faults; {@link LinkFilter#NONE} removes it. */
    public void filter(LinkFilter links) {
        filter = links;
        LOG.infof("Filter for peer connections changed: node=%s", self.node());
    }

    /** Closes all connections; waiting calls fail. Do not call it on an event loop. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            lines.values().forEach(each -> each.close("this node stops"));
        }
        PeerServer listening = server;
        try {
            if (client != null) {
                await(client.close());
            }
            if (listening != null) {
                await(listening.close());
            }
        } catch (IOException failure) {
            LOG.warn("The transport did not close in time", failure);
        }
    }

    private static <T extends @Nullable Object> T await(Future<T> future) throws IOException {
        try {
            return future.toCompletionStage().toCompletableFuture().get(START_STOP_MAX.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException failure) {
            throw new IOException(failure.getCause());
        } catch (TimeoutException late) {
            throw new IOException("Not done within " + START_STOP_MAX.toSeconds() + " s", late);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException("Interrupted", interrupted);
        }
    }
}
