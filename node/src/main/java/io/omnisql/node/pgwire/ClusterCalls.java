package io.omnisql.node.pgwire;

import io.omnisql.node.gateway.ClientFacts;
import io.omnisql.node.gateway.ClientSessions;
import io.omnisql.node.gateway.LeaderObjects;
import io.omnisql.node.gateway.ReadAnswer;
import io.omnisql.node.gateway.ReadGrant;
import io.omnisql.node.gateway.ReadLevel;
import io.omnisql.node.gateway.ReadRequest;
import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.gateway.SqlReader.Reading;
import io.omnisql.node.gateway.WaitingSession;
import io.omnisql.node.gateway.WriteCommand;
import io.omnisql.node.gateway.WriteCommand.WriteStatement;
import io.omnisql.node.gateway.WriteOutcome;
import io.omnisql.node.pgprotocol.SqlState;
import io.omnisql.node.sql.ReplicatedCommand;
import io.omnisql.node.sql.ReplicatedStatement;
import io.omnisql.node.sql.ReplicatedStatement.Grouping;
import io.omnisql.node.sql.RequestId;
import io.omnisql.node.transaction.TransactionCoordinator;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** One session's requests to the gateway. The answers arrive on the session's event loop, and a waiting client may cancel. */
final class ClusterCalls {
    private static final Logger LOG = Logger.getLogger(ClusterCalls.class);

    /** Maximum time that a client waits for the outcome of a write after it has cancelled the write. */
    private static final Duration GIVING_UP_MAX = Duration.ofSeconds(5);

    private final ClusterStatements cluster;
    private final Context context;
    private long lastAppliedIndex;
    private LeaderObjects leaderObjects = LeaderObjects.UNKNOWN;
    private @Nullable Writing write;
    private @Nullable Runnable cancellation;

    ClusterCalls(ClusterStatements cluster, Context context) {
        this.cluster = cluster;
        this.context = context;
    }

    /** The greatest applied index that this session has seen. */
    long lastAppliedIndex() {
        return lastAppliedIndex;
    }

    /** Whether transactions of this session must run on another node. */
    boolean isLedElsewhere() {
        return !cluster.isLeading();
    }

    /** Whether this node's PostgreSQL may lack committed objects: on a follower, and on a new leader that has not caught up. */
    boolean mayBeBehind() {
        return !cluster.isCurrentLeader();
    }

    /** The number of the leader's node; 0 if none is known. */
    long leader() {
        return cluster.leader();
    }

    Future<NetSocket> connectToLeader() {
        return cluster.connectToLeader();
    }

    /** The coordinator of transactions on this node; null if none may run here. */
    @Nullable
    TransactionCoordinator transactions() {
        return cluster.transactions();
    }

    /** The functions and tables for which a query needs the leader. */
    Future<LeaderObjects> leaderObjects() {
        return Future.fromCompletionStage(cluster.leaderObjects(), context).map(objects -> {
            leaderObjects = objects;
            return objects;
        });
    }

    /** The same without waiting, so perhaps from before the last DDL statement, but not older than an earlier result. */
    LeaderObjects knownLeaderObjects() {
        leaderObjects = cluster.leaderObjects().toCompletableFuture().getNow(leaderObjects);
        return leaderObjects;
    }

    /** The session has committed a transaction, whose changes are visible from this applied index on. */
    void sawAppliedIndex(long index) {
        lastAppliedIndex = Math.max(lastAppliedIndex, index);
    }

    /** Whether the session waits for the outcome of a write. */
    boolean isWriting() {
        return write != null;
    }

    /**
     * Cancels the request that the session waits for; returns false if there is none. A write is cancelled on the node that runs it, and
     * the client still waits for the outcome, at most for {@link #GIVING_UP_MAX}. A second call ends this wait at once.
     */
    boolean cancel() {
        Runnable running = cancellation;
        if (running == null) {
            return false;
        }
        Writing wanted = write;
        if (wanted != null && !wanted.isCancelled) {
            wanted.isCancelled = true;
            cluster.cancel(wanted.id);
            long timer = context.owner().setTimer(GIVING_UP_MAX.toMillis(), ignored -> running.run());
            LOG.debugf("Client cancelled a write, waiting for its outcome: timer=%d", timer);
        } else {
            running.run();
        }
        return true;
    }

    /** This session while it waits for one write. */
    private final class Writing implements WaitingSession {
        private final RequestId id;
        private volatile boolean isCancelled;

        Writing(RequestId id) {
            this.id = id;
        }

        @Override
        public void execute(Runnable task) {
            context.runOnContext(ignored -> task.run());
        }

        @Override
        public boolean isCancelled() {
            return isCancelled;
        }
    }

    /**
     * Executes a write through the log.
     *
     * @param there the client's session on the leader; null if it may have to be opened first. Then the outcome may be "not done" with
     *     {@link ReplicatedCommand#TRANSACTIONS_RUN} or {@link ReplicatedCommand#NEEDS_TRANSACTION}
     */
    Future<WriteOutcome> write(
            RequestId id,
            ClientFacts facts,
            ClientSettings settings,
            List<WriteStatement> all,
            ClientSessions.@Nullable Key there) {
        var writing = new Writing(id);
        write = writing;
        var command =
                new WriteCommand(facts, id, settings.idempotencyKey(), all, deadline(settings), writing, there, false);
        return this.<WriteOutcome>awaited(
                        () -> cluster.write(command),
                        new WriteOutcome.Unknown(SqlError.withHint(
                                SqlState.STATEMENT_COMPLETION_UNKNOWN,
                                "canceling the wait for a write due to user request: it may still take effect",
                                "Read to see, or send it again with the same omnisql.idempotency_key.")),
                        new WriteOutcome.Unknown(SqlError.of(
                                SqlState.STATEMENT_COMPLETION_UNKNOWN,
                                "this node failed while the write was on its way: it may have taken effect")))
                .onSuccess(this::remember);
    }

    private void remember(WriteOutcome outcome) {
        write = null;
        if (outcome instanceof WriteOutcome.Applied applied) {
            lastAppliedIndex = Math.max(lastAppliedIndex, applied.result().appliedIndex());
        }
    }

    /**
     * Waits until a read may be executed.
     *
     * @param isHere whether this node itself must execute it
     */
    Future<ReadGrant> awaitRead(ReadLevel level, ClientSettings settings, boolean isHere) {
        // The client may get the outcome of a write before the write is visible here. Its later reads must see the
        // write.
        long notBefore = Math.max(settings.notBefore(), lastAppliedIndex);
        var request = new ReadRequest(level, notBefore, settings.maxStaleness(), deadline(settings), isHere);
        return this.<ReadGrant>awaited(
                        () -> cluster.awaitRead(request),
                        new ReadGrant.Refused(canceled()),
                        new ReadGrant.Refused(broken()))
                .onSuccess(grant -> {
                    if (grant instanceof ReadGrant.Local local) {
                        lastAppliedIndex = Math.max(lastAppliedIndex, local.appliedIndex());
                    }
                });
    }

    /**
     * Waits for {@code omnisql.not_before} before the answer to SHOW omnisql.applied_index. The staleness bound does not apply, because
     * SHOW reads no data.
     */
    Future<ReadGrant> awaitAppliedIndex(ClientSettings settings) {
        return awaitRead(ReadLevel.LOCAL, settings.withMaxStaleness(Duration.ZERO), true);
    }

    Future<ReadAnswer> readAtLeader(ClientFacts facts, ClientSettings settings, List<WriteStatement> statements) {
        List<ReplicatedStatement> portable = statements.stream()
                .map(statement -> new ReplicatedStatement(
                        statement.sql(), Grouping.SHARED, statement.parameters(), statement.resultFormats()))
                .toList();
        var reading = new Reading(facts.sessionUser(), facts.role(), facts.settings(), portable);
        var request = new ReadRequest(
                ReadLevel.LEADER, settings.notBefore(), settings.maxStaleness(), deadline(settings), false);
        return awaited(
                () -> cluster.readAtLeader(reading, request),
                new ReadAnswer.Refused(canceled()),
                new ReadAnswer.Refused(broken()));
    }

    private static long deadline(ClientSettings settings) {
        return System.nanoTime() + settings.timeout().toNanos();
    }

    private static SqlError canceled() {
        return SqlError.of(SqlState.QUERY_CANCELED, "canceling statement due to user request");
    }

    private static SqlError broken() {
        return SqlError.of(SqlState.INTERNAL_ERROR, "this node failed before it could execute the read");
    }

    private void onContext(Runnable task) {
        if (context.equals(Vertx.currentContext())) {
            task.run();
        } else {
            context.runOnContext(ignored -> task.run());
        }
    }

    private interface Request<T> {
        CompletionStage<T> begin();
    }

    private <T> Future<T> awaited(Request<T> request, T whenCanceled, T whenBroken) {
        CompletableFuture<T> answer;
        try {
            answer = request.begin().toCompletableFuture();
        } catch (RuntimeException e) {
            LOG.error("A client's request to the gateway failed", e);
            return Future.succeededFuture(whenBroken);
        }
        if (answer.isDone() && !answer.isCompletedExceptionally()) {
            return Future.succeededFuture(answer.resultNow());
        }
        Promise<T> promise = Promise.promise();
        cancellation = () -> promise.tryComplete(whenCanceled);
        var _ = answer.whenComplete((value, failure) -> onContext(() -> {
            if (failure != null) {
                LOG.error("A client's request to the gateway failed", failure);
            }
            promise.tryComplete(failure == null ? value : whenBroken);
        }));
        return promise.future().onComplete(ignored -> cancellation = null);
    }
}
