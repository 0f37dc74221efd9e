package io.omnisql.node.replication.engine;

import io.omnisql.node.replication.damage.CheckedNode;
import io.omnisql.node.replication.decided.WalCursor;
import io.omnisql.node.replication.decided.WalProgress;
import io.omnisql.node.replication.primary.RunningPrimary;
import io.omnisql.node.replication.role.Copy;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import io.omnisql.session.cluster.Standby;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** This node as the checks for damage see it. */
record NodeUnderCheck(Replicator.Parts parts, NodeLog log, LocalDatabase database) implements CheckedNode {
    @Override
    public @Nullable Object run() {
        Standby standby = database.standby();
        return standby != null ? standby : database.canServeSnapshot() ? database.running() : null;
    }

    @Override
    public @Nullable RunningPrimary primary() {
        return database.running();
    }

    @Override
    public @Nullable Object waitingRewind() {
        RewindTunnel tunnel = database.lastRewind();
        return tunnel != null && tunnel.awaitsSource() ? tunnel : null;
    }

    @Override
    public WalCursor readWal(long position) {
        return new WalCursor(log.progress(), parts.log()::read, position);
    }

    @Override
    public Copy copy() {
        return database.copy();
    }

    @Override
    public WalProgress progress() {
        return log.progress();
    }

    @Override
    public List<NodeId> otherMembers() {
        Supplier<List<NodeId>> ofReadReplica = parts.askedMembers();
        return ofReadReplica != null
                ? ofReadReplica.get()
                : log.status().configuration().replicas().stream()
                        .filter(member -> !member.equals(parts.self()))
                        .toList();
    }

    @Override
    public boolean isMember() {
        return log.status().role() != Status.Role.LEARNER;
    }
}
