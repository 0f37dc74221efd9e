package io.omnisql.node.runtime;

import io.omnisql.node.pgwire.ClusterStatements;
import io.omnisql.node.replica.ReplicaLoop;
import io.omnisql.node.transport.PeerTransport;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import io.vertx.core.Future;
import io.vertx.core.net.NetSocket;

/** Connects client sessions that must run at the leader to that node. */
record LeaderSessions(ReplicaLoop loop, PeerTransport transport) implements ClusterStatements.Leader {
    @Override
    public boolean isHere() {
        Status status = loop.status();
        return status != null && status.isLeading();
    }

    @Override
    public long node() {
        Status status = loop.status();
        NodeId leader = status == null ? null : status.leader();
        return leader == null ? 0 : leader.value();
    }

    @Override
    public Future<NetSocket> connect() {
        Status status = loop.status();
        NodeId leader = status == null ? null : status.leader();
        if (status == null || leader == null || leader.equals(status.node())) {
            return Future.failedFuture("no leader is known");
        }
        return transport.openSession(leader);
    }
}
