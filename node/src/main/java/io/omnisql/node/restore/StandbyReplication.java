package io.omnisql.node.restore;

import io.omnisql.node.postgres.guard.TemporaryFileGuard;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.jdbc.QueryPool;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.server.CrashReport;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.session.cluster.FailureCauses;
import io.omnisql.session.cluster.Primary;
import io.omnisql.session.cluster.ReadGrant;
import io.omnisql.session.cluster.ReadRequest;
import io.omnisql.session.cluster.Replication;
import io.omnisql.session.cluster.Standby;
import io.omnisql.session.cluster.Term;
import io.omnisql.session.cluster.WatchedWrite;
import io.vertx.core.Future;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** A standby cluster as client sessions see it: a read replica that has no leader and no log. */
final class StandbyReplication implements Replication, FailureCauses {
    private static final String NO_PRIMARY = "A standby cluster has no primary and no peers";
    private static final SqlError NOT_CURRENT = SqlError.withHint(
            SqlState.FEATURE_NOT_SUPPORTED,
            "a standby cluster cannot guarantee how recent its data are",
            "Set omnisql.read_level to local, without not_before and max_staleness, or read at the source cluster.");

    private final NodeId self;
    private final PostgresServer server;
    private final TemporaryFileGuard temporaryFiles;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile @Nullable Standby standby;

    private record Run(UUID run, UnixDomainSocketAddress socketAddress) implements Standby {}

    StandbyReplication(NodeId self, PostgresServer server, TemporaryFileGuard temporaryFiles) {
        this.self = self;
        this.server = server;
        this.temporaryFiles = temporaryFiles;
    }

    /** Says whether PostgreSQL accepts sessions. Only for the thread that controls it. */
    void setOpen(boolean isOpen) {
        if (isOpen != (standby != null)) {
            standby = isOpen ? new Run(UUID.randomUUID(), server.socketAddress()) : null;
            listeners.forEach(Runnable::run);
        }
    }

    @Override
    public CompletionStage<ReadGrant> awaitRead(ReadRequest request) {
        boolean needsSource = request.level() == ReadLevel.LINEARIZABLE
                || request.notBefore() > 0
                || !request.maxStaleness().isZero();
        return CompletableFuture.completedFuture(
                needsSource ? new ReadGrant.Refused(NOT_CURRENT) : new ReadGrant.Local(0));
    }

    @Override
    public NodeId self() {
        return self;
    }

    @Override
    public boolean isReadReplica() {
        return true;
    }

    @Override
    public @Nullable Term term() {
        return null;
    }

    @Override
    public @Nullable Primary primary() {
        return null;
    }

    @Override
    public @Nullable Standby standby() {
        return standby;
    }

    @Override
    public boolean isForwarding() {
        return false;
    }

    @Override
    public QueryPool queries() {
        return server.queries();
    }

    @Override
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    @Override
    public Future<NetSocket> connect(NodeId peer) {
        return Future.failedFuture(NO_PRIMARY);
    }

    @Override
    public long appliedIndex() {
        return 0;
    }

    @Override
    public long catalogVersion() {
        return CATALOG_CHANGING; // The node does not look into the WAL that it streams.
    }

    @Override
    public WatchedWrite watch(Term term) {
        throw new IllegalStateException(NO_PRIMARY);
    }

    @Override
    public CompletionStage<Void> prepareSlots() {
        return CompletableFuture.failedFuture(new IOException(NO_PRIMARY));
    }

    @Override
    public CompletionStage<Void> recordSlots() {
        return CompletableFuture.failedFuture(new IOException(NO_PRIMARY));
    }

    @Override
    public Optional<SqlError> unavailability() {
        return Optional.empty();
    }

    @Override
    public FailureCauses failureCauses() {
        return this;
    }

    @Override
    public CrashReport crashReport() {
        try {
            return server.log().crashReport();
        } catch (IOException nodeStops) {
            return new CrashReport();
        }
    }

    @Override
    public boolean takeCancellation(int processId) {
        return temporaryFiles.takeCancellation(processId);
    }
}
