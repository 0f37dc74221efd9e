package io.omnisql.node.runtime;

import io.omnisql.node.repair.TableComparison;
import io.omnisql.node.transaction.TransactionCoordinator;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Takes a node out of service whose tables differ from those of the majority, and replaces its data. The snapshot must cover all
 * transactions that this node has executed: if they do not fit the data of the others, only this node has their effects.
 */
final class OutvotedNode implements TableComparison.Repair {
    private final Supplier<NodeRuntime.Components> components;
    private final TransactionCoordinator transactions;
    private boolean hasRequestedSnapshot;

    OutvotedNode(Supplier<NodeRuntime.Components> components, TransactionCoordinator transactions) {
        this.components = components;
        this.transactions = transactions;
    }

    @Override
    public void proceed(List<NodeId> majority) {
        NodeRuntime.Components node = components.get();
        node.sqlServer().drain(true);
        NodeId executor = transactions.epoch().executor();
        Status status = Objects.requireNonNull(node.replica().loop().status());
        if (status.isLeading() || status.node().equals(executor)) {
            node.replica().loop().transferLeadership(null);
            hasRequestedSnapshot = false;
        } else if (!hasRequestedSnapshot) {
            node.snapshots().replaceOutvotedData(majority, status.decidedIndex());
            hasRequestedSnapshot = true;
        }
    }
}
