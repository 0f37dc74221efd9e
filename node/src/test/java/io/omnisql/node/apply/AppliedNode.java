package io.omnisql.node.apply;

import io.omnisql.node.gateway.AppliedResult;
import io.omnisql.node.gateway.PeerCalls;
import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.postgres.TestPostgres;
import io.omnisql.node.replica.AppliedIndex;
import io.omnisql.node.settings.Limits;
import io.omnisql.node.transaction.ChangeCapture;
import io.omnisql.node.transaction.CollectedChanges;
import io.omnisql.node.transaction.NoPreparedTransactions;
import io.omnisql.node.transaction.TransactionCoordinator;
import io.omnisql.node.transaction.TransactionEntryCodec;
import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * An applier with a real PostgreSQL and an in-memory log. The database has a table {@code t} and a role {@code app}.
 */
public final class AppliedNode implements AutoCloseable {
    public final TestPostgres postgres;
    final ListedLog log;
    public final AppliedIndex appliedIndex = new AppliedIndex(1_000);
    final CollectedResults results = new CollectedResults();
    /** The other members. The test defines their answers. */
    volatile List<NodeId> others = List.of();

    volatile PeerCalls peers =
            (peer, kind, payload, timeout) -> CompletableFuture.failedFuture(new IOException("No such peer"));
    private final Limits limits;
    private PostgresApplier applier;

    private AppliedNode(TestPostgres postgres, ListedLog log, Limits limits) throws IOException {
        this.postgres = postgres;
        this.log = log;
        this.limits = limits;
        this.applier = newApplier();
    }

    public static AppliedNode start() throws IOException {
        return start(Limits.defaults());
    }

    public static AppliedNode start(Limits limits) throws IOException {
        return start(limits, Map.of());
    }

    /** Starts a node with additional PostgreSQL settings. */
    public static AppliedNode start(Limits limits, Map<String, String> extra) throws IOException {
        TestPostgres postgres = TestPostgres.start(extra);
        DatabaseBootstrap.prepare(postgres.instance());
        try (PostgresSession session = postgres.session(DatabaseBootstrap.DATABASE)) {
            session.execute("CREATE ROLE app LOGIN CREATEROLE; ALTER DATABASE omnisql OWNER TO app");
        }
        var node = new AppliedNode(postgres, new ListedLog(), limits);
        node.apply(Commands.id(-1).ddl("CREATE TABLE t (k int PRIMARY KEY, v text)"));
        return node;
    }

    static Limits limits(int groupMax, long window, long queueBytes) {
        return limits(groupMax, window, queueBytes, Limits.defaults().keyWindowSlots());
    }

    static Limits limits(int groupMax, long window, long queueBytes, long keyWindow) {
        Limits d = Limits.defaults();
        return new Limits(
                d.entryBytesMax(),
                d.frameBytesMax(),
                d.clientMessageBytesMax(),
                d.resultBytesMax(),
                d.clientConnectionsMax(),
                d.unauthenticatedConnectionsMax(),
                d.httpRequestsMax(),
                d.writesInFlightMax(),
                d.inputsMax(),
                d.appliedWaitersMax(),
                d.peerQueueBytesMax(),
                queueBytes,
                groupMax,
                window,
                keyWindow);
    }

    public PostgresApplier applier() {
        return applier;
    }

    /** Restarts the applier with the same PostgreSQL and log. */
    void restart() throws IOException {
        restart(0);
    }

    /**
     * Restarts the applier and passes it only entries from that slot on. It has to read earlier entries from its log.
     */
    void restart(int from) throws IOException {
        applier.close();
        applier = newApplier();
        List<Entry> all = log.all();
        applier.decided(from, all.subList(from, all.size()));
    }

    /** Decides an entry without waiting. */
    synchronized void decided(Entry entry) {
        applier.decided(log.add(entry), List.of(entry));
    }

    /** Decides commands without waiting. */
    public synchronized void decide(Commands... commands) {
        Entry[] entries = Arrays.stream(commands).map(Commands::entry).toArray(Entry[]::new);
        long from = log.size();
        for (Entry entry : entries) {
            log.add(entry);
        }
        applier.decided(from, List.of(entries));
    }

    /** Decides commands and returns the result of the last one. */
    public AppliedResult apply(Commands... commands) throws IOException {
        CompletableFuture<AppliedResult> last = results.expect(commands[commands.length - 1].requestId());
        decide(commands);
        try {
            return CollectedResults.get(last);
        } catch (Exception e) {
            throw new IOException("Not applied: " + applier.status(), e);
        }
    }

    public void awaitAll() throws Exception {
        var _ = appliedIndex.await(log.size()).get(60, TimeUnit.SECONDS);
    }

    /** Returns one value, read as superuser. */
    public String value(String sql) throws IOException {
        try (PostgresSession session = postgres.session("omnisql")) {
            return session.single(sql);
        }
    }

    long digest() throws IOException {
        return Long.parseLong(value("SELECT rolling_digest FROM omnisql.applied"));
    }

    public static String text(AppliedResult result) {
        return new String(result.results().getLast().wire(), java.nio.charset.StandardCharsets.UTF_8);
    }

    static String sqlState(AppliedResult result) {
        return String.valueOf(result.results().getLast().sqlState());
    }

    public PostgresSession session(String user, Map<String, String> options) throws IOException {
        return PostgresSession.open(
                postgres.instance().socketAddress(), user, "omnisql", options, Duration.ofSeconds(10));
    }

    private boolean proposed(Entry.Command resolution) {
        decided(resolution);
        return true;
    }

    @Override
    public void close() {
        applier.close();
        postgres.close();
    }

    /** Returns a coordinator without transactions, because the test creates the entries. */
    private static TransactionCoordinator noTransactions() {
        var noCapture = new ChangeCapture() {
            @Override
            public byte[] token() {
                return new byte[0];
            }

            @Override
            public boolean isReady() {
                return true;
            }

            @Override
            public CompletionStage<Void> catchUp() {
                return CompletableFuture.completedFuture(null);
            }

            @Override
            public CompletionStage<CollectedChanges> await(long fence) {
                return CompletableFuture.failedFuture(new IllegalStateException("No transaction runs here"));
            }
        };
        return new TransactionCoordinator(
                new NodeId(1),
                noCapture,
                new NoPreparedTransactions(),
                pid -> {
                    throw new AssertionError("No session builds an index");
                },
                new TransactionEntryCodec(1 << 20)::encode,
                password -> password);
    }

    private PostgresApplier newApplier() throws IOException {
        var vote = new CancellationVote(
                postgres.folder().resolve("held-slot"),
                log.size(),
                (peer, kind, payload, timeout) -> peers.call(peer, kind, payload, timeout),
                () -> others,
                this::proposed,
                Duration.ofHours(1));
        var fresh = new PostgresApplier(
                new PostgresApplier.Parts(postgres.instance(), log, appliedIndex, results, vote, noTransactions()),
                limits);
        fresh.start();
        return fresh;
    }
}
