package io.omnisql.node.runtime;

import io.omnisql.node.gateway.Gateway;
import io.omnisql.node.gateway.LeaderObjects;
import io.omnisql.node.gateway.ReadAnswer;
import io.omnisql.node.gateway.ReadGrant;
import io.omnisql.node.gateway.ReadRequest;
import io.omnisql.node.gateway.SqlReader.Reading;
import io.omnisql.node.gateway.WriteCommand;
import io.omnisql.node.gateway.WriteOutcome;
import io.omnisql.node.pgwire.ClusterStatements;
import io.omnisql.node.replica.ReplicaLoop;
import io.omnisql.node.sql.RequestId;
import io.omnisql.node.transaction.TransactionCoordinator;
import io.omnisql.node.transport.PeerTransport;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import io.vertx.core.Future;
import io.vertx.core.net.NetSocket;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Gives client sessions access to the node's gateway, to its transactions and to the leader. */
record NodeStatements(
        Gateway gateway, @Nullable TransactionCoordinator transactions, ReplicaLoop loop, PeerTransport transport)
        implements ClusterStatements {
    @Override
    public boolean isLeading() {
        Status status = loop.status();
        return status != null && status.isLeading();
    }

    @Override
    public boolean isCurrentLeader() {
        return gateway.isCurrentLeader();
    }

    @Override
    public long leader() {
        Status status = loop.status();
        NodeId leader = status == null ? null : status.leader();
        return leader == null ? 0 : leader.value();
    }

    @Override
    public Future<NetSocket> connectToLeader() {
        Status status = loop.status();
        NodeId leader = status == null ? null : status.leader();
        if (status == null || leader == null || leader.equals(status.node())) {
            return Future.failedFuture("no leader is known");
        }
        return transport.openSession(leader);
    }

    @Override
    public CompletionStage<WriteOutcome> write(WriteCommand command) {
        return gateway.write(command);
    }

    @Override
    public void cancel(RequestId write) {
        gateway.cancel(write);
    }

    @Override
    public CompletionStage<ReadGrant> awaitRead(ReadRequest request) {
        return gateway.awaitRead(request);
    }

    @Override
    public CompletionStage<ReadAnswer> readAtLeader(Reading reading, ReadRequest request) {
        return gateway.readAtLeader(reading, request);
    }

    @Override
    public CompletionStage<LeaderObjects> leaderObjects() {
        return gateway.leaderObjects();
    }
}
