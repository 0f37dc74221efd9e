package io.omnisql.cli.machine;

import io.omnisql.admin.MembershipView;
import io.omnisql.admin.client.AdminClient;

/** How far the node has come on its way to a ready member. */
sealed interface Step {
    /** The node has reached the state that the caller waits for. */
    record Done(MembershipView member) implements Step {}

    /** The node works on something that takes longer with more data. */
    record Working(String activity) implements Step {}

    /** The node waits for something that should happen soon. */
    record Waiting(String reason) implements Step {}

    /** The last step, for a node that votes or is about to. */
    static Step readiness(AdminClient node) {
        MembershipView view = node.membership();
        return view.votes() && node.readiness().ready()
                ? new Done(view)
                : new Waiting("Waiting until the node is ready");
    }
}
