package io.omnisql.node.cluster.membership;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.Member;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;

/**
 * Checks whether new members may get a vote. Each must answer at its address, have the incarnation that the request names, and have
 * caught up as a learner. A voting member that is down or lacks the log would reduce the number of failures that the cluster tolerates.
 *
 * @param request the discovery request of this node
 */
public record NewMemberCheck(DiscoveryMessage request, DiscoveryMessage.Asking asking) {
    /** Returns the reason why a new member of {@code next} must not vote; empty if all may. Blocks for a limited time per member. */
    Optional<String> objection(ClusterMembership current, ClusterMembership next) {
        return next.members().stream()
                .filter(member -> current.member(member.memberId()).isEmpty())
                .flatMap(member -> objection(member).stream())
                .findFirst();
    }

    private Optional<String> objection(Member member) {
        String who = "memberId " + member.memberId() + " cannot get a vote: ";
        try {
            return objection(member, request.ask(member.address(), asking)).map(reason -> who + reason);
        } catch (IOException unreachable) {
            return Optional.of(who + member.address() + " does not answer (" + unreachable.getMessage() + ")");
        }
    }

    private Optional<String> objection(Member member, DiscoveryMessage.Answer answer) {
        UUID cluster = request.clusterUid();
        DiscoveryMessage.Learning learning = answer.learning();
        if (answer.memberId() != member.memberId() || !answer.incarnation().equals(member.incarnation())) {
            return Optional.of("at " + member.address() + " is memberId " + answer.memberId() + " with incarnation "
                    + answer.incarnation());
        }
        if (!answer.clusterUid().equals(cluster) || learning == null || !learning.isLearner()) {
            return Optional.of("it is no learner of cluster " + cluster + ": join first");
        }
        return learning.caughtUp()
                ? Optional.empty()
                : Optional.of("it has not caught up, " + learning.lagEntries() + " entries are missing");
    }
}
