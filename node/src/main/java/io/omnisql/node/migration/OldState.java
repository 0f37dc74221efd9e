package io.omnisql.node.migration;

import io.omnisql.admin.ClusterMembership;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the old release has left at one node. Nodes exchange it as JSON.
 *
 * @param configuration the latest one that is in force in its log
 * @param votes whether it has a vote in that configuration
 * @param neededIndex from this slot on its log has no entry that changes data or members
 * @param ledRound the number of its last round, counted from 1, if it was the leader of that round; otherwise 0
 * @param appliedIndex number of entries that its PostgreSQL has applied
 * @param obstacle why its PostgreSQL cannot become the primary, and what to do; null if it can
 */
record OldState(
        long memberId,
        ClusterMembership configuration,
        boolean votes,
        long neededIndex,
        long ledRound,
        long appliedIndex,
        @Nullable String obstacle) {

    /** The node whose data the cluster continues with: the last leader of those that have applied every decided entry. */
    static Optional<OldState> source(Collection<OldState> nodes) {
        return nodes.stream()
                .filter(node -> node.votes && node.obstacle == null && node.isComplete(nodes))
                .max(Comparator.comparingLong(OldState::ledRound)
                        .thenComparingLong(OldState::appliedIndex)
                        .thenComparing(OldState::memberId, Comparator.reverseOrder()));
    }

    /**
     * Whether these nodes prove that this one has applied every decided entry. An accept quorum has each such entry, so every prepare
     * quorum contains a node that has it. No node needs to know that the entry is decided.
     */
    boolean isComplete(Collection<OldState> nodes) {
        long witnesses = nodes.stream()
                .filter(node -> node.votes && node.configuration.equals(configuration))
                .filter(node -> node.neededIndex <= appliedIndex)
                .count();
        return witnesses >= configuration.prepareQuorum();
    }
}
