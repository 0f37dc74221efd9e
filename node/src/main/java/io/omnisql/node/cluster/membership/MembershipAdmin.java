package io.omnisql.node.cluster.membership;

import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The administrative requests to a node, usually from the operator. They may be repeated, and block for a limited time. */
public interface MembershipAdmin {
    /** The current state of the node. */
    MembershipView view();

    /** Lets a node without a cluster join one as a learner. It can become a member later. */
    Reply join(Join order);

    /** Changes the members of the cluster. */
    Reply reconfigure(Change.Request order);

    /** Transfers the leadership to this member, or to the most suitable one if {@code memberId} is null. */
    Reply handOver(@Nullable Long memberId);

    /** Changes the priority of a member; the members stay the same. */
    Reply prioritise(long memberId, int priority);

    /** Takes a snapshot of this node for its peers. */
    Reply takeSnapshot();

    /** Trims all log entries that this node has executed durably. */
    Reply trim();

    /** Makes the node refuse clients and end their sessions, or accept clients again. */
    Reply drain(boolean drain);

    /** Archives the data and the identity of a node that is no longer a member. The node can then join a cluster again. */
    Reply retire();

    /** Makes this member a cluster of its own after the loss of the quorum. The uid confirms which. Refused while a quorum answers. */
    Reply recoverFromQuorumLoss(UUID typedUid);

    /** Always refuses, because no write holds up the log. Kept for programs that call it; pg_cancel_backend cancels a statement. */
    Reply cancelWrite(long slot, boolean anyway);

    /** Creates, changes or drops a database role. */
    Reply changeRole(RoleRequest wanted);

    /** Creates a schema, changes its owner or drops it if it is empty, with the rights of the cluster's first role. */
    Reply changeSchema(SchemaRequest wanted);

    /** Creates a database, changes its owner and its extensions, or drops it. */
    Reply changeDatabase(DatabaseRequest wanted);

    /** Lets clients log in as a superuser, or ends that. */
    Reply changeSuperuser(SuperuserRequest wanted);

    /** The cluster to join, an id that was never used before, and addresses of its nodes, of which one must answer. */
    record Join(UUID clusterUid, long memberId, List<String> members) {
        public Join {
            Objects.requireNonNull(clusterUid, "clusterUid");
            members = List.copyOf(Objects.requireNonNull(members, "members"));
        }
    }
}
