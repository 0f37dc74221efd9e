package io.omnisql.node.pgwire;

import io.omnisql.node.admission.PasswordAttempts;
import io.omnisql.node.admission.UnauthenticatedConnections;
import io.omnisql.node.gateway.ClientSessions;
import io.omnisql.node.gateway.ReadLevel;
import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.gateway.WriteCommand;
import io.omnisql.node.gateway.WriteOutcome;
import io.omnisql.node.scram.ScramVerifier;
import io.omnisql.node.transaction.TransactionCoordinator;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SSLOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** The server for PostgreSQL clients. Thread-safe. */
public final class PgServer implements ClientSessions {
    private static final Logger LOG = Logger.getLogger(PgServer.class);
    private static final int CONNECT_MILLIS = 5_000;
    private static final int BACKLOG = 1_024;
    private static final int LEADER_WATCH_MILLIS = 1_000;
    /** How often the sessions get to know a new leader, once a second. At the last time they stop waiting for the old one. */
    private static final int LEADER_CALLS = 4;

    /** One session may use at most 1/{@code STATEMENTS_PART} of the memory for prepared statements. */
    private static final int STATEMENTS_PART = 4;

    private static final SqlError DRAINED =
            SqlError.withHint("57P03", "this node is being drained", "Connect to another node.");

    private final Vertx vertx;
    private final ServerParts parts;
    private final List<NetServer> servers = new CopyOnWriteArrayList<>();
    private volatile boolean isListening;
    private volatile boolean isStopping;
    private volatile boolean isDraining;
    private long leader;
    private int leaderCalls;
    private volatile long leaderTimer;
    private long othersEpochs;

    /** A message takes several times its size until it is answered. */
    private static final int LARGE_MESSAGES_PART = 2;

    /**
     * The server's configuration.
     *
     * @param port positive, because several event loops listen on the same port
     * @param postgresSocket unix socket of the node's own PostgreSQL, which accepts every role there without a password
     * @param systemRole OmniSQL's own role, which clients cannot use
     * @param defaultReadLevel read level of sessions that do not choose one
     * @param timeout maximum time that a read or a write waits for the cluster, unless a session sets its own
     * @param startupTimeout maximum time for each message of the client during authentication
     * @param connectionsMax maximum number of authenticated sessions; further clients get SQLSTATE 53300
     * @param unauthenticatedMax maximum number of connections without authentication yet; a new connection displaces one of them
     * @param messageBytesMax maximum size of a client's message
     * @param clientBytesMax maximum heap memory for the prepared statements of all clients, beyond which they get SQLSTATE 53200; and for
     *     the large messages of all clients, which wait for memory
     * @param isReader whether this node is a read replica: it refuses writes, and clients see a hot standby
     */
    public record Settings(
            String host,
            int port,
            Path postgresSocket,
            String systemRole,
            ReadLevel defaultReadLevel,
            Duration timeout,
            Duration startupTimeout,
            int connectionsMax,
            int unauthenticatedMax,
            int messageBytesMax,
            long clientBytesMax,
            boolean isReader) {

        ClientSettings defaults() {
            return new ClientSettings(defaultReadLevel, 0, Duration.ZERO, null, timeout);
        }
    }

    /**
     * Creates the server; {@link #start} makes it listen.
     *
     * @param encryption TLS for clients that request it; null disables TLS
     * @param verifiers returns the password verifier of a role; for a role that cannot log in, one that no password satisfies
     * @param unavailability the error while no client may open a session (57P03 during catch-up), else empty
     */
    public PgServer(
            Vertx vertx,
            Settings settings,
            @Nullable Encryption encryption,
            ClusterStatements cluster,
            Function<String, CompletionStage<ScramVerifier>> verifiers,
            Supplier<Optional<SqlError>> unavailability) {
        this.vertx = vertx;
        NetClient toPostgres = vertx.createNetClient(new NetClientOptions().setConnectTimeout(CONNECT_MILLIS));
        this.parts = new ServerParts(
                settings,
                encryption,
                cluster,
                () -> unavailability.get().or(() -> isDraining ? Optional.of(DRAINED) : Optional.empty()),
                toPostgres,
                verifiers,
                new SessionRegistry(settings.connectionsMax()),
                new UnauthenticatedConnections(settings.unauthenticatedMax()),
                new PasswordAttempts(),
                new KnownWriters(),
                new ClientBytes(settings.clientBytesMax(), settings.clientBytesMax() / STATEMENTS_PART),
                new LargeMessages(settings.clientBytesMax() / LARGE_MESSAGES_PART));
    }

    /**
     * Starts to listen and distributes the connections in rotation over the event loops. Completes when the server listens.
     *
     * @param loops at least one; not the loops for messages between nodes, because handshakes of clients would delay these messages
     */
    public CompletionStage<Void> start(List<Context> loops) {
        Future<Void> listening = Future.succeededFuture();
        for (Context loop : loops) {
            listening = listening.compose(ignored -> listen(loop));
        }
        return listening
                .onSuccess(ignored -> {
                    isListening = true;
                    leaderTimer = vertx.setPeriodic(LEADER_WATCH_MILLIS, tick -> watchLeader());
                    LOG.infof(
                            "SQL port open: host=%s port=%d",
                            parts.settings().host(), parts.settings().port());
                })
                .toCompletionStage();
    }

    /** Vert.x binds a server to the event loop on which it starts to listen. */
    private Future<Void> listen(Context loop) {
        NetServer server = vertx.createNetServer(options()).connectHandler(this::accept);
        servers.add(server);
        Promise<NetServer> bound = Promise.promise();
        loop.runOnContext(ignored ->
                server.listen(parts.settings().port(), parts.settings().host()).onComplete(bound));
        return bound.future().mapEmpty();
    }

    private NetServerOptions options() {
        var options = new NetServerOptions().setAcceptBacklog(BACKLOG);
        Encryption encryption = parts.encryption();
        if (encryption != null) { // Not setSsl: a connection starts unencrypted.
            SSLOptions certificates = encryption.certificates();
            options.setKeyCertOptions(certificates.getKeyCertOptions())
                    .setTrustOptions(certificates.getTrustOptions())
                    .setClientAuth(encryption.clients())
                    .setEnabledSecureTransportProtocols(certificates.getEnabledSecureTransportProtocols());
            certificates.getEnabledCipherSuites().forEach(options::addEnabledCipherSuite);
        }
        return options;
    }

    private void accept(NetSocket socket) {
        boolean isGone = socket.remoteAddress() == null; // Reset before it was accepted.
        if (isStopping || isGone) {
            socket.close();
            return;
        }
        new PgSession(parts, socket, vertx.getOrCreateContext(), false).begin();
    }

    /** Accepts the connection of a client that another node of the cluster has authenticated. Call this on the connection's event loop. */
    public void acceptRelayed(NetSocket socket) {
        if (isStopping) {
            socket.close();
            return;
        }
        new PgSession(parts, socket, vertx.getOrCreateContext(), true).begin();
    }

    /** Whether clients are accepted. */
    public boolean isOpen() {
        return isListening && !isStopping;
    }

    /** Sessions that are open or being opened. */
    public int sessions() {
        return parts.registry().size();
    }

    /** The failed password attempts of clients. */
    public PasswordAttempts passwordAttempts() {
        return parts.passwordAttempts();
    }

    /** Total size of the large messages that clients are sending, in bytes. */
    long largeMessageBytes() {
        return parts.largeMessages().bytes();
    }

    /** Starts or stops draining. A node that is being drained refuses new sessions and ends open sessions after their transaction. */
    public void drain(boolean drain) {
        isDraining = drain;
        forEachSession(session -> session.drain(drain));
    }

    /** Waits until no session is open, at most for {@code patience}. Blocks. */
    public void awaitNoSessions(Duration patience) {
        var over = new CompletableFuture<Void>();
        long poll = vertx.setPeriodic(20, ignored -> {
            if (sessions() == 0) {
                over.complete(null);
            }
        });
        var _ = over.completeOnTimeout(null, patience.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        vertx.cancelTimer(poll);
    }

    /**
     * Stops the server: accepts no new clients, ends idle sessions at once and the others after their statement, at the latest after
     * {@code grace}. Blocks.
     */
    public void stop(Duration grace) {
        isStopping = true;
        vertx.cancelTimer(leaderTimer);
        forEachSession(PgSession::stop);
        awaitNoSessions(grace);
        // Closing a server closes its connections.
        servers.forEach(server -> {
            var _ = server.close();
        });
        var _ = parts.toPostgres().close();
    }

    /** Notifies the sessions of a new leader. Only the timer calls it. */
    private void watchLeader() {
        long now = parts.cluster().leader();
        if (now != 0 && now != leader) {
            leaderCalls = leader == 0 ? 0 : LEADER_CALLS;
            leader = now;
        }
        if (leaderCalls > 0) {
            leaderCalls--;
            boolean isLast = leaderCalls == 0;
            long newest = leader;
            forEachSession(session -> session.leaderChanged(newest, isLast));
        }
        TransactionCoordinator transactions = parts.cluster().transactions();
        long epochs = transactions == null ? 0 : transactions.othersEpochs();
        if (epochs != othersEpochs) {
            othersEpochs = epochs;
            forEachSession(session -> session.othersRanTransactions(epochs));
        }
    }

    // ---- writes of clients that are connected to other nodes

    @Override
    public CompletionStage<Optional<WriteOutcome>> write(WriteCommand command) {
        PgSession session = command.sessionAtLeader() == null ? null : relayed(command.sessionAtLeader());
        return session == null
                ? CompletableFuture.completedFuture(Optional.empty())
                : new PeerClientWrite(session, command).run();
    }

    @Override
    public void cancel(Key key) {
        PgSession session = relayed(key);
        if (session != null) {
            session.context().runOnContext(ignored -> session.cancel());
        }
    }

    private @Nullable PgSession relayed(Key key) {
        return parts.registry().find(key.processId(), key.secretBytes());
    }

    private void forEachSession(Consumer<PgSession> message) {
        parts.registry().all().forEach(session -> session.context().runOnContext(ignored -> message.accept(session)));
    }
}
