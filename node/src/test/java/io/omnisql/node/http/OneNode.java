package io.omnisql.node.http;

import io.omnisql.node.admin.NodeFacts;
import io.omnisql.node.admin.NodeFacts.ApplierState;
import io.omnisql.node.admission.PasswordAttempts;
import io.omnisql.node.apply.CancellationVote;
import io.omnisql.node.apply.CapturedChanges;
import io.omnisql.node.apply.DatabaseBootstrap;
import io.omnisql.node.apply.PostgresApplier;
import io.omnisql.node.apply.PostgresPreparedTransactions;
import io.omnisql.node.gateway.ClientFacts;
import io.omnisql.node.gateway.DivergenceMonitor;
import io.omnisql.node.gateway.Gateway;
import io.omnisql.node.gateway.PeerCalls;
import io.omnisql.node.gateway.PendingWrites;
import io.omnisql.node.gateway.ReadLevel;
import io.omnisql.node.gateway.ReplicaAccess;
import io.omnisql.node.gateway.TransactionalWriter.Attempt;
import io.omnisql.node.gateway.WriteCommand;
import io.omnisql.node.gateway.WriteCommand.WriteStatement;
import io.omnisql.node.gateway.WriteOutcome;
import io.omnisql.node.gateway.WritePlanner.Planned;
import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.planning.SimpleWritePlanner;
import io.omnisql.node.postgres.TestPostgres;
import io.omnisql.node.read.PostgresReader;
import io.omnisql.node.replica.AppliedIndex;
import io.omnisql.node.replica.LogActivity;
import io.omnisql.node.replica.PeerTraffic;
import io.omnisql.node.replica.ReplicaLoop;
import io.omnisql.node.scram.ScramVerifier;
import io.omnisql.node.settings.Limits;
import io.omnisql.node.sql.RequestId;
import io.omnisql.node.transaction.TransactionCoordinator;
import io.omnisql.node.transaction.TransactionEntryCodec;
import io.omnisql.node.wal.WalSettings;
import io.omnisql.node.wal.WriteAheadLog;
import io.omnisql.node.write.PostgresIndexBuilds;
import io.omnisql.node.write.PostgresWriter;
import io.omnisql.node.write.SequenceRecorder;
import io.omnisql.omnipaxos.Configuration;
import io.omnisql.omnipaxos.ConfigurationState;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.OmniPaxos;
import io.omnisql.omnipaxos.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** A single-node cluster in this process, with a real PostgreSQL and a real log, for the HTTP API. */
final class OneNode implements AutoCloseable {
    static final String ROLE = "app";
    static final String PASSWORD = "secret";
    private static final NodeId SELF = new NodeId(1);
    private static final PeerTraffic NO_TRAFFIC = new PeerTraffic() {
        @Override
        public Figures with(NodeId peer) {
            return new Figures(0, 0, 0, 0, 0);
        }

        @Override
        public long refusedHandshakes() {
            return 0;
        }
    };
    private static final Duration TICK = Duration.ofMillis(5);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final TestPostgres postgres = TestPostgres.start();
    private final ExecutorService delivery = Executors.newVirtualThreadPerTaskExecutor();
    private final Limits limits = Limits.defaults();
    private final AppliedIndex applied = new AppliedIndex(limits.appliedWaitersMax());
    private final ReplicaLoop loop = new ReplicaLoop(limits.inputsMax(), 64L << 20, (reason, cause) -> {
        throw new AssertionError(reason, cause);
    });
    private final ReplicaAccess replica = new ReplicaAccess(loop, applied);
    private final PendingWrites pending = new PendingWrites(delivery);
    private final WriteAheadLog log;
    private final CapturedChanges captures;
    private final PostgresPreparedTransactions prepared;
    private final TransactionCoordinator transactions;
    private final PostgresWriter writer;
    private final SequenceRecorder sequences;
    private final PostgresApplier applier;
    private final PostgresReader reader;
    private final SimpleWritePlanner planner;
    /** Runs after a write is planned, before its entry is proposed. */
    volatile Runnable beforeProposal = () -> {};

    private final DivergenceMonitor divergence;
    private final Gateway gateway;

    private OneNode() throws IOException {
        DatabaseBootstrap.prepare(postgres.instance());
        try (PostgresSession session = session()) {
            session.execute("CREATE ROLE " + ROLE + " LOGIN CREATEROLE PASSWORD '" + PASSWORD
                    + "'; ALTER DATABASE omnisql OWNER TO " + ROLE);
        }
        log = WriteAheadLog.open(postgres.folder().resolve("log"), 1, WalSettings.defaults(), loop);
        PeerCalls unreachablePeers =
                (peer, kind, payload, timeout) -> CompletableFuture.failedFuture(new IOException("No such peer"));
        var vote = new CancellationVote(
                postgres.folder().resolve("held-slot"),
                0,
                unreachablePeers,
                List::of,
                resolution -> loop.propose(Long.MIN_VALUE, resolution),
                TIMEOUT);
        captures = CapturedChanges.start(postgres.instance(), postgres.folder());
        prepared = new PostgresPreparedTransactions(postgres.instance());
        transactions = new TransactionCoordinator(
                SELF,
                captures,
                prepared,
                new PostgresIndexBuilds(postgres.instance()),
                new TransactionEntryCodec(limits.entryBytesMax())::encode,
                ScramVerifier::textOf);
        captures.serve(transactions);
        sequences = SequenceRecorder.start(postgres.instance(), transactions);
        applier = new PostgresApplier(
                new PostgresApplier.Parts(postgres.instance(), log, applied, pending, vote, transactions), limits);
        writer = new PostgresWriter(postgres.instance(), transactions, applier::catalogVersion, limits);
        reader = new PostgresReader(postgres.instance(), applied, applier::catalogVersion, limits, TIMEOUT);
        planner = new SimpleWritePlanner(postgres.instance(), applier::catalogVersion);
        divergence = new DivergenceMonitor(applier.digests(), unreachablePeers, List::of);
        gateway = new Gateway(
                new Gateway.Parts(replica, this::plan, writer, pending, reader, unreachablePeers, divergence, null),
                new Gateway.Bounds(limits.entryBytesMax(), limits.writesInFlightMax(), limits.appliedWaitersMax()));
    }

    private CompletionStage<Planned> plan(WriteCommand command) {
        return planner.plan(command).thenApply(planned -> {
            beforeProposal.run();
            return planned;
        });
    }

    /** Waits until no node runs transactions, so that simple writes are replicated as statements again. */
    void awaitStatementMode() {
        Awaitility.await().atMost(TIMEOUT).until(() -> !writer.isNeeded());
    }

    /** Returns one value, read as superuser. */
    String value(String sql) throws IOException {
        try (PostgresSession session = session()) {
            return session.single(sql);
        }
    }

    /** Executes one statement as the role {@link #ROLE}, and waits for the outcome. */
    WriteOutcome write(long number, @Nullable String idempotencyKey, String sql) {
        return gateway.write(command(number, idempotencyKey, sql))
                .toCompletableFuture()
                .join();
    }

    /** Executes a write like the leader for another node. */
    WriteOutcome writeForPeer(long number, String sql, boolean mayHaveRun) {
        return writer.write(new Attempt(command(number, null, sql), true, mayHaveRun))
                .toCompletableFuture()
                .join();
    }

    private static WriteCommand command(long number, @Nullable String idempotencyKey, String sql) {
        return new WriteCommand(
                new ClientFacts(ROLE, ROLE, new TreeMap<>()),
                new RequestId(5, 5, number),
                idempotencyKey,
                List.of(new WriteStatement(sql, List.of(), List.of())),
                System.nanoTime() + TIMEOUT.toNanos());
    }

    static OneNode start() throws IOException {
        var node = new OneNode();
        node.applier.start();
        node.gateway.start();
        node.transactions.start(node.gateway::propose, node.sequences);
        var core = new OmniPaxos(
                SELF,
                ConfigurationState.initial(Configuration.ofMajorities(1, List.of(SELF))),
                Settings.defaults(),
                node.log.recovered());
        node.loop.start(new ReplicaLoop.Parts(
                core,
                node.log,
                (to, message) -> {},
                node.applier,
                node.gateway,
                (sender, index) -> {},
                Runnable::run,
                TICK));
        return node;
    }

    SqlApiContext.Parts sql() {
        return new SqlApiContext.Parts(
                gateway,
                reader,
                postgres.instance().superuser(),
                ReadLevel.LEADER,
                TIMEOUT,
                limits.httpRequestsMax(),
                32 << 20,
                new PasswordAttempts());
    }

    NodeFacts facts() {
        return new NodeFacts(
                SELF,
                "here",
                "test",
                List::of,
                replica,
                gateway,
                pending,
                divergence,
                applier.digests(),
                log,
                NO_TRAFFIC,
                new Outside());
    }

    private final class Outside implements NodeFacts.Outside {
        @Override
        public boolean isReader() {
            return false;
        }

        @Override
        public boolean hasCaughtUp() {
            return true;
        }

        @Override
        public long lagEntries() {
            return 0;
        }

        @Override
        public boolean isPostgresReady() {
            return postgres.instance().isReady();
        }

        @Override
        public long databaseBytes() {
            return 0;
        }

        @Override
        public long postgresSessions() {
            return 0;
        }

        @Override
        public LogActivity.DiskUse logDiskUse() {
            try {
                return log.diskUse();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public LogActivity.Retained logRetained() {
            try {
                return log.retained();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public NodeFacts.SnapshotProgress snapshots() {
            return new NodeFacts.SnapshotProgress(false, 0, false, 0);
        }

        @Override
        public long tablesConfirmedSlot() {
            return 0;
        }

        @Override
        public boolean hasKeptDivergedData() {
            return false;
        }

        @Override
        public String postgresVersion() {
            return "test";
        }

        @Override
        public boolean isSqlPortOpen() {
            return true;
        }

        @Override
        public ApplierState applierState() {
            return ApplierState.RUNNING;
        }

        @Override
        public Optional<NodeFacts.Slow> slowCommand() {
            return applier.slowCommand()
                    .map(command ->
                            new NodeFacts.Slow(command.slot(), command.since().toSeconds()));
        }

        @Override
        public long durableAppliedIndex() {
            return applier.durableAppliedIndex();
        }

        @Override
        public int sqlConnections() {
            return 0;
        }
    }

    /** Opens a direct superuser session. */
    PostgresSession session() throws IOException {
        return postgres.session(DatabaseBootstrap.DATABASE);
    }

    @Override
    public void close() {
        gateway.close();
        loop.close();
        transactions.close();
        writer.close();
        sequences.close();
        captures.close();
        prepared.close();
        applier.close();
        planner.close();
        reader.close();
        log.close();
        delivery.close();
        postgres.close();
    }
}
