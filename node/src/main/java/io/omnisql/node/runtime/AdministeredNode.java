package io.omnisql.node.runtime;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.MembershipView;
import io.omnisql.admin.MembershipView.State;
import io.omnisql.node.api.admin.NodeView;
import io.omnisql.node.cluster.membership.Configurations;
import io.omnisql.node.cluster.membership.IdentityFile;
import io.omnisql.node.cluster.membership.NodeIdentity;
import io.omnisql.node.cluster.membership.Reply;
import io.omnisql.node.runtime.settings.ClusterSettings;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jboss.logging.Logger;

/** The node as the admin API sees it in every state. It refuses the requests that the state does not allow. */
record AdministeredNode(
        ClusterSettings settings, IdentityFile identityFile, NodeLifecycle lifecycle, NodeView nodeView) {
    private static final Logger LOG = Logger.getLogger(NodeMembership.class);

    /** A request that needs the running components. */
    interface Order {
        Reply carryOut(NodeRuntime.Components running) throws IOException, InterruptedException;
    }

    MembershipView view() {
        NodeIdentity identity = identityFile.get();
        NodeRuntime.Components running = lifecycle.components().orElse(null);
        NodeIdentity.Beginning beginning = identity.beginning();
        ClusterMembership first = beginning == null ? null : beginning.configuration();
        ClusterMembership membership =
                running == null ? first : running.configuration().current();
        Status status = running == null ? null : running.watch().current();
        NodeId leader = status == null ? null : status.leader();
        boolean votes = status == null || status.role() != Status.Role.LEARNER;
        Long self = identity.memberId();
        return new MembershipView(
                identity.clusterUid(),
                self,
                identity.incarnation(),
                self == null || membership == null ? State.Joining : Configurations.stateOf(membership, self, votes),
                settings.address(),
                membership,
                leader == null ? null : leader.value(),
                status == null ? 0 : status.acceptedIndex(),
                status == null ? 0 : status.decidedIndex(),
                running == null ? 0 : running.replicator().appliedIndex(),
                status == null ? 0 : status.compactedIndex(),
                running != null && running.progress().isCaughtUp(),
                running == null ? 0 : running.progress().lagEntries(),
                nodeView.isDraining(),
                identity.belongs(),
                status != null && status.isConfigurationConfirmed(),
                nodeView.version());
    }

    /** Refuses a request that only a member can execute. */
    Reply reads(String hint) {
        return Reply.conflict("read_replica", "this node is a read replica: " + hint, view().configuration());
    }

    Reply asMember(Order order) {
        return settings.isReader() ? reads("ask a member") : withComponents(order);
    }

    Reply withComponents(Order order) {
        return lifecycle
                .components()
                .map(running -> guarded(() -> order.carryOut(running)))
                .orElseGet(() -> Reply.unavailable("not_running", "this node belongs to no cluster, or is starting"));
    }

    static Reply guarded(Callable<Reply> order) {
        try {
            return order.call();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Reply.unavailable("stopping", "this node stops");
        } catch (Exception e) { // The administrator must get an answer after any failure.
            LOG.warn("A request to the admin API failed", e);
            return Reply.unavailable("failed", String.valueOf(e.getMessage()));
        }
    }
}
