package io.omnisql.node.pgwire;

import io.omnisql.node.gateway.LeaderObjects;
import io.omnisql.node.gateway.ReadAnswer;
import io.omnisql.node.gateway.ReadGrant;
import io.omnisql.node.gateway.ReadRequest;
import io.omnisql.node.gateway.SqlReader.Reading;
import io.omnisql.node.gateway.WriteCommand;
import io.omnisql.node.gateway.WriteOutcome;
import io.omnisql.node.sql.RequestId;
import io.omnisql.node.transaction.TransactionCoordinator;
import io.vertx.core.Future;
import io.vertx.core.net.NetSocket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The cluster functions that a client's session uses. The gateway provides them. */
public interface ClusterStatements {
    /** Executes statements through the log as one atomic entry. */
    CompletionStage<WriteOutcome> write(WriteCommand command);

    /** Cancels a write that this node has accepted. The outcome of the write shows whether the cancellation was in time. */
    default void cancel(RequestId write) {}

    /** Waits until a read may be executed, and returns on which node. */
    CompletionStage<ReadGrant> awaitRead(ReadRequest request);

    /** Executes reads on the leader and returns the results. */
    CompletionStage<ReadAnswer> readAtLeader(Reading reading, ReadRequest request);

    /** The coordinator of transactions on this node; null if none may run here, for example on a read replica. */
    default @Nullable TransactionCoordinator transactions() {
        return null;
    }

    /** Whether this node is the leader, so that transactions run here. */
    default boolean isLeading() {
        return true;
    }

    /** Whether this node is the leader and has applied all entries of earlier leaders. */
    default boolean isCurrentLeader() {
        return isLeading();
    }

    /** The number of the leader's node; 0 if none is known. */
    default long leader() {
        return 0;
    }

    /** Connects to the leader's SQL port for a client of this node. The connection uses the caller's event loop. */
    default Future<NetSocket> connectToLeader() {
        return Future.failedFuture("There is no other node");
    }

    /** The functions and tables for which a query needs the leader. */
    default CompletionStage<LeaderObjects> leaderObjects() {
        return CompletableFuture.completedFuture(LeaderObjects.UNKNOWN);
    }
}
