package io.omnisql.node.replication.simulation;

import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.role.Copy;
import io.omnisql.omnipaxos.Configuration;
import io.omnisql.omnipaxos.ConfigurationState;
import io.omnisql.omnipaxos.DurableState;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.SnapshotMark;
import org.jspecify.annotations.Nullable;

/** A machine: everything on its disk, and the node's process if that runs. */
final class Node {
    final NodeId id;
    final ConfigurationState first;
    final LogDisk log;
    Copy copy = Copy.MISSING;
    LogPoint base = LogPoint.ORIGIN;

    @Nullable
    SnapshotMark baseSnapshot;

    @Nullable
    Folder folder;

    @Nullable
    NodeProcess process;

    Node(NodeId id, Configuration initial) {
        this.id = id;
        this.first = initial.replicas().contains(id)
                ? ConfigurationState.initial(initial)
                : ConfigurationState.joining(id, initial);
        this.log = new LogDisk(DurableState.empty(initial.id()));
    }

    @Override
    public String toString() {
        return "node " + id;
    }
}
