package io.omnisql.node.cluster.membership;

import io.omnisql.admin.HandoverMode;
import io.omnisql.admin.JoinRequest;
import io.omnisql.admin.MembershipView;
import io.omnisql.admin.Promotion;
import io.omnisql.admin.ReconfigureRequest;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The administrative requests about members and the leader. They may be repeated, and block for a limited time. */
public interface MembershipAdmin {
    /** The current state of the node. */
    MembershipView view();

    /** Lets a node without a cluster join one as a learner. It can become a member later. */
    Reply join(JoinRequest order);

    /** Changes the members of the cluster. */
    Reply reconfigure(ReconfigureRequest order);

    /** Transfers the leadership to this member, or to the most suitable one if {@code memberId} is null. An immediate one needs no checkpoint. */
    Reply handOver(@Nullable Long memberId, HandoverMode mode);

    /** Changes the priority of a member; the members stay the same. */
    Reply prioritise(long memberId, int priority);

    /** Makes the node refuse clients and end their sessions, or accept clients again. */
    Reply drain(boolean drain);

    /** Archives the data and the identity of a node that is no longer a member. The node can then join a cluster again. */
    Reply retire();

    /** Makes this member a cluster of its own after the loss of the quorum. The uid confirms which. Refused while a quorum answers. */
    Reply recoverFromQuorumLoss(UUID typedUid);

    /** Stores the request that this standby cluster shall take writes. */
    Reply promote(Promotion wanted);
}
