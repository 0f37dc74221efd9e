package io.omnisql.node.cluster.membership;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.Member;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Checks whether a member may become a cluster of its own after a quorum loss. It must not while enough members for a quorum answer, or
 * while a member answers that holds more entries and has usable data. No node can distinguish lost members from unreachable ones; the administrator must
 * know that they are lost.
 *
 * @param request the discovery request of this node
 */
public record SurvivorCheck(DiscoveryMessage request, DiscoveryMessage.Asking asking) {
    /** Returns the reason why this node must not continue alone; empty if it may. Blocks for a limited time per member. */
    public Optional<Reply> objection(ClusterMembership current, long acceptedIndex) {
        List<DiscoveryMessage.Answer> answers = current.members().stream()
                .filter(member -> member.memberId() != request.memberId())
                .flatMap(member -> answer(member).stream())
                .toList();
        int quorum = Math.min(current.prepareQuorum(), current.acceptQuorum());
        if (1 + answers.size() >= quorum) {
            return Optional.of(Reply.conflict(
                    "quorum_answers",
                    (1 + answers.size()) + " of " + current.members().size()
                            + " members answer, which may be a quorum: nothing was changed",
                    current));
        }
        return answers.stream()
                .filter(answer -> answer.learning() != null
                        && answer.learning().caughtUp()
                        && answer.learning().acceptedIndex() > acceptedIndex)
                .findFirst()
                .map(better -> Reply.conflict(
                        "another_holds_more",
                        "member " + better.memberId() + " at " + better.address()
                                + " answers and holds more entries than this node's " + acceptedIndex
                                + ": nothing was changed",
                        current));
    }

    /** Only an answer with the member's incarnation counts: a node with an emptied disk has lost its promises. */
    private Optional<DiscoveryMessage.Answer> answer(Member member) {
        try {
            return Optional.of(request.ask(member.address(), asking))
                    .filter(answer -> answer.clusterUid().equals(request.clusterUid()))
                    .filter(answer -> answer.incarnation().equals(member.incarnation()));
        } catch (IOException unreachable) {
            return Optional.empty();
        }
    }
}
