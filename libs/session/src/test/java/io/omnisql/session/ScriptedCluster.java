package io.omnisql.session;

import static io.omnisql.session.PgServer.Settings.FREQUENT_LOGINS;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.omnisql.admin.SessionList;
import io.omnisql.admin.SessionQuery;
import io.omnisql.base.hba.HbaRules;
import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.jdbc.QueryPool;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.login.RouterSecret;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.server.ClientLog;
import io.omnisql.postgres.server.CrashReport;
import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.server.Superuser;
import io.omnisql.session.cluster.FailureCauses;
import io.omnisql.session.cluster.Primary;
import io.omnisql.session.cluster.ReadGrant;
import io.omnisql.session.cluster.ReadRequest;
import io.omnisql.session.cluster.Replication;
import io.omnisql.session.cluster.Standby;
import io.omnisql.session.cluster.Term;
import io.omnisql.session.cluster.WatchedWrite;
import io.omnisql.session.cluster.WatchedWrite.Outcome;
import io.omnisql.session.grace.TermHistory;
import io.omnisql.testkit.FreePorts;
import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.TestCluster;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The front ends of a leader (node 1) and a follower (node 2) on one real PostgreSQL. The test plays the part of the replication, so it
 * can hold the cluster in states that real nodes pass through too quickly.
 */
final class ScriptedCluster implements AutoCloseable {
    static final int CLIENTS_MAX = 12;
    private static final long MEMORY_BYTES = 128 << 20;

    /** What the leader answers to {@link Primary#mayAnswer}. */
    volatile boolean mayAnswer = true;

    /** The leader holds its lease while this has completed. */
    volatile CompletableFuture<Void> lease = completedFuture(null);

    /** Counts for the sessions that begin later. */
    volatile boolean hasTablespaces;

    /** Whether the follower can open new connections to the leader. */
    volatile boolean isLeaderReachable = true;

    volatile boolean isReadReplica;
    volatile CompletableFuture<Void> barrier = completedFuture(null);
    final AtomicInteger barriers = new AtomicInteger();
    final AtomicInteger barriersWithIds = new AtomicInteger();
    final AtomicInteger listings = new AtomicInteger();
    final AtomicInteger catalogVersion = new AtomicInteger();
    volatile long leadersIndex = 1;

    /** A drop is decided when this has completed. */
    volatile CompletableFuture<Void> dropDecision = completedFuture(null);

    volatile LongSupplier decidedPosition = () -> 0;
    volatile CompletableFuture<Void> capacity = completedFuture(null);
    /** The grant for linearizable reads at the leader. */
    volatile CompletableFuture<ReadGrant> confirmation = completedFuture(new ReadGrant.Local(1));

    /** The number of watched writes, which is the id of the last one. */
    final AtomicLong watches = new AtomicLong();

    final Set<String> openWatches = ConcurrentHashMap.newKeySet();

    /** The outcome of all watched writes. */
    volatile CompletableFuture<WatchedWrite.Outcome> outcome = completedFuture(new WatchedWrite.Outcome.RolledBack());

    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(2));
    private final NetClient peers = vertx.createNetClient();
    private final Set<NetSocket> links = ConcurrentHashMap.newKeySet();
    private final UnixDomainSocketAddress socket;
    private final long memoryBytes;
    private final QueryPool queries;
    private final List<Node> nodes;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final AtomicInteger terms = new AtomicInteger();
    private final TermHistory history = new TermHistory();
    private volatile @Nullable Primary primary;
    private volatile @Nullable Term known;
    private volatile @Nullable Standby standby;

    ScriptedCluster(PlainPostgres postgres, @Nullable Encryption encryption) throws SQLException {
        this(postgres, encryption, null);
    }

    ScriptedCluster(PlainPostgres postgres, @Nullable Encryption encryption, @Nullable RouterSecret secret)
            throws SQLException {
        this(postgres, encryption, secret, 100, FREQUENT_LOGINS, MEMORY_BYTES);
    }

    /** A cluster whose clients share this many backends at each node. */
    static ScriptedCluster withBackends(PlainPostgres postgres, int backendsMax) throws SQLException {
        return new ScriptedCluster(postgres, null, null, backendsMax, FREQUENT_LOGINS, MEMORY_BYTES);
    }

    /** A cluster with free places that takes any login for a frequent one, however slow the machine is. */
    static ScriptedCluster withFrequentLogins(PlainPostgres postgres) throws SQLException {
        return new ScriptedCluster(postgres, null, null, 10, 1, MEMORY_BYTES);
    }

    /** A cluster whose nodes have this much memory for clients. */
    static ScriptedCluster withMemory(PlainPostgres postgres, long bytes) throws SQLException {
        return new ScriptedCluster(postgres, null, null, 100, FREQUENT_LOGINS, bytes);
    }

    private ScriptedCluster(
            PlainPostgres postgres,
            @Nullable Encryption encryption,
            @Nullable RouterSecret secret,
            int backendsMax,
            int frequentLogins,
            long memoryBytes)
            throws SQLException {
        this.memoryBytes = memoryBytes;
        try (Connection superuser = postgres.connectAsSuperuser("postgres")) {
            String folder =
                    TestCluster.query(superuser, "SHOW unix_socket_directories").getFirst();
            socket = UnixDomainSocketAddress.of(folder + "/.s.PGSQL." + postgres.port());
            queries = new QueryPool(socket.getPath(), Names.SUPERUSER, Names.MAINTENANCE_DATABASE, Superuser.SETTINGS);
        } catch (IOException e) {
            throw new SQLException(e);
        }
        nodes = List.of(
                new Node(1, encryption, secret, backendsMax, frequentLogins),
                new Node(2, encryption, secret, backendsMax, frequentLogins));
        nodes.forEach(node -> node.server.countSessionsWith(() -> {
            listings.incrementAndGet();
            return sessions(SessionQuery.ALL);
        }));
        server(1).findSessionsWith(this::sessions);
        server(1).awaitClaimsWith(term -> server(2).claimsEnded(term.id()));
        restartStandby();
        beginTerm();
    }

    private CompletionStage<SessionList> sessions(SessionQuery query) {
        return server(1)
                .listSessions("1", query)
                .thenCombine(
                        server(2).listSessions("2", query),
                        (first, second) -> new SessionList(
                                Stream.concat(first.stream(), second.stream()).toList(), List.of()));
    }

    /** A PostgreSQL that has the node's own role. */
    static PlainPostgres startPostgres() throws IOException, SQLException {
        var postgres = new PlainPostgres();
        try (Connection superuser = postgres.connectAsSuperuser("postgres")) {
            TestCluster.execute(superuser, "CREATE ROLE " + Names.SUPERUSER + " SUPERUSER LOGIN");
        }
        return postgres;
    }

    int port(int node) {
        return nodes.get(node - 1).port;
    }

    PgServer server(int node) {
        return nodes.get(node - 1).server;
    }

    Primary primary() {
        return Objects.requireNonNull(primary);
    }

    WireClient open(int node, String... settings) throws IOException {
        return WireClient.open(port(node), TestCluster.ROLE, TestCluster.DATABASE, settings);
    }

    /** A JDBC connection to the leader. Parameters have the form {@code name=value}. */
    Connection jdbc(String... parameters) throws SQLException {
        String url = "jdbc:postgresql://127.0.0.1:" + port(1) + "/" + TestCluster.DATABASE
                + "?sslResponseTimeout=30000&" + String.join("&", parameters);
        return DriverManager.getConnection(url, TestCluster.ROLE, TestCluster.PASSWORD);
    }

    /** Ends the term. Both nodes know that there is no leader. */
    void endTerm() {
        primary = null;
        known = null;
        changed();
    }

    /** Ends the term. Both nodes still name it. */
    void endTermUnnoticed() {
        primary = null;
        changed();
    }

    /** Ends the term, and begins another one that both nodes know. */
    void beginTerm() {
        beginTermUnnoticed();
        announceTerm();
    }

    /** Ends the term, and begins another one. The follower still names the earlier term. */
    void beginTermUnnoticed() {
        history.opened(terms.incrementAndGet());
        primary = new ScriptedPrimary(new Term(new NodeId(1), terms.get()));
        changed();
    }

    /** Ends the sessions of the term as a planned change does, and then the term. */
    void handOver() {
        var _ = server(1)
                .settle(primary(), new CompletableFuture<>(), Duration.ZERO)
                .toCompletableFuture()
                .join();
        server(1).dismiss(primary()).toCompletableFuture().join();
        endTerm();
    }

    /** The log gets a commit. */
    void logCommit() {
        long index = leadersIndex + 1;
        leadersIndex = index;
        history.committed(index);
    }

    /** Closes the follower's connections to the leader, whose term goes on. */
    void breakLinks() {
        links.forEach(link -> {
            var _ = link.close();
        });
        links.clear();
    }

    /** Replaces the follower's standby. */
    void restartStandby() {
        standby = new ScriptedStandby(socket, UUID.randomUUID());
        changed();
    }

    private record ScriptedStandby(UnixDomainSocketAddress socketAddress, UUID run) implements Standby {}

    void announceTerm() {
        known = primary().term();
        changed();
    }

    /** Returns when the sessions know. Otherwise one could still commit at a primary whose outcomes the test has already scripted. */
    private void changed() {
        listeners.forEach(Runnable::run);
        for (Node node : nodes) {
            var handled = new CompletableFuture<Void>();
            node.loop.runOnContext(_ -> handled.complete(null));
            handled.join();
        }
    }

    @Override
    public void close() {
        queries.close();
        nodes.forEach(node -> node.server.stop(Duration.ZERO));
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    private final class ScriptedPrimary implements Primary {
        private final Term term;

        ScriptedPrimary(Term term) {
            this.term = term;
        }

        @Override
        public Term term() {
            return term;
        }

        @Override
        public PostgresVersion version() {
            return PostgresPrograms.VERSION;
        }

        @Override
        public boolean hasTablespaces() {
            return hasTablespaces;
        }

        @Override
        public UnixDomainSocketAddress socketAddress() {
            return socket;
        }

        @Override
        public boolean mayAnswer() {
            return mayAnswer && equals(primary);
        }

        @Override
        public void keepLease() {}

        @Override
        public boolean holdsLease() {
            return lease.isDone();
        }

        @Override
        public CompletionStage<Void> awaitLease(Duration timeout) {
            return lease.copy().orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
        }

        @Override
        public CompletionStage<Void> barrier() {
            barriers.incrementAndGet();
            return equals(primary) ? barrier : CompletableFuture.failedFuture(new IOException("The term has ended"));
        }

        @Override
        public CompletionStage<Void> barrierWithIds() {
            barriersWithIds.incrementAndGet();
            return barrier();
        }

        @Override
        public CompletionStage<Void> barrierWithDrop(int processId) {
            return equals(primary)
                    ? dropDecision.thenRun(() ->
                            history.dropped(ByteBuffer.allocate(Integer.BYTES).putInt(0, processId), leadersIndex + 1))
                    : CompletableFuture.failedFuture(new IOException("The term has ended"));
        }

        @Override
        public long decidedPosition() {
            return decidedPosition.getAsLong();
        }

        @Override
        public void throttleBeyond(long position) {
            throw new AssertionError("Sessions do not throttle the WAL");
        }

        @Override
        public CompletionStage<Void> awaitCapacity() {
            return capacity;
        }
    }

    private final class Node implements Replication, FailureCauses {
        private final int id;
        private final int port = FreePorts.next();
        private final Context loop = vertx.getOrCreateContext();
        private final int peerPort;
        private final PgServer server;

        Node(
                int id,
                @Nullable Encryption encryption,
                @Nullable RouterSecret secret,
                int backendsMax,
                int frequentLogins) {
            this.id = id;
            var settings = new PgServer.Settings(
                    "127.0.0.1",
                    port,
                    ReadLevel.LEADER,
                    Duration.ofSeconds(20),
                    CLIENTS_MAX,
                    backendsMax,
                    frequentLogins,
                    4,
                    memoryBytes,
                    secret,
                    () -> HbaRules.DEFAULT);
            server = new PgServer(vertx, settings, encryption, this, new ClientLog());
            server.start(List.of(loop)).toCompletableFuture().join();
            peerPort = vertx.createNetServer()
                    .connectHandler(server::acceptRelayed)
                    .listen(0, "127.0.0.1")
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join()
                    .actualPort();
        }

        @Override
        public NodeId self() {
            return new NodeId(id);
        }

        @Override
        public boolean isReadReplica() {
            return isReadReplica;
        }

        @Override
        public @Nullable Term term() {
            return known;
        }

        @Override
        public @Nullable Primary primary() {
            return id == 1 ? primary : null;
        }

        @Override
        public @Nullable Standby standby() {
            return id == 1 ? null : standby;
        }

        @Override
        public QueryPool queries() {
            return queries;
        }

        @Override
        public boolean isForwarding() {
            return false;
        }

        @Override
        public void onChange(Runnable listener) {
            listeners.add(listener);
        }

        @Override
        public Future<NetSocket> connect(NodeId peer) {
            return isLeaderReachable
                    ? peers.connect(nodes.get((int) peer.value() - 1).peerPort, "127.0.0.1")
                            .onSuccess(links::add)
                    : Future.failedFuture("The link is cut");
        }

        @Override
        public CompletionStage<ReadGrant> awaitRead(ReadRequest request) {
            var late = new ReadGrant.Refused(SqlError.of("57P03", "not confirmed in time"));
            long leftNanos = request.deadlineNanos() - System.nanoTime();
            return id == 1 && request.level() == ReadLevel.LINEARIZABLE
                    ? confirmation.copy().completeOnTimeout(late, leftNanos, TimeUnit.NANOSECONDS)
                    : completedFuture(new ReadGrant.Local(1));
        }

        @Override
        public long appliedIndex() {
            return id == 1 ? leadersIndex : 1;
        }

        @Override
        public long catalogVersion() {
            return catalogVersion.get();
        }

        @Override
        public WatchedWrite watch(Term term) {
            String id = "%032d".formatted(watches.incrementAndGet());
            openWatches.add(id);
            return new WatchedWrite() {
                @Override
                public String id() {
                    return id;
                }

                @Override
                public CompletionStage<Outcome> outcome() {
                    return outcome;
                }

                @Override
                public void close() {
                    openWatches.remove(id);
                }
            };
        }

        @Override
        public TermHistory terms() {
            return history;
        }

        @Override
        public FailureCauses failureCauses() {
            return this;
        }

        @Override
        public CrashReport crashReport() {
            return new CrashReport();
        }

        @Override
        public boolean takeCancellation(int processId) {
            return false;
        }

        @Override
        public CompletionStage<Void> prepareSlots() {
            return CompletableFuture.completedStage(null);
        }

        @Override
        public CompletionStage<Void> recordSlots() {
            return CompletableFuture.completedStage(null);
        }

        @Override
        public Optional<SqlError> unavailability() {
            return Optional.empty();
        }
    }
}
