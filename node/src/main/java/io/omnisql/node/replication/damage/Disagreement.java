package io.omnisql.node.replication.damage;

import io.omnisql.omnipaxos.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Some members have pages that this node lacks, and no copy is provably damaged.
 *
 * @param pages this node's gaps, each with the members that fill it; not empty
 * @param members all other members at the time of the vote
 * @param voters those of them that certainly have or lack the pages
 */
record Disagreement(Map<Gap, Set<NodeId>> pages, Set<NodeId> members, Set<NodeId> voters, State state) {
    private static final String ADVICE = "compare the table at the nodes, and replace the wrong copy";

    /** How the vote has ended. Of the states of several gaps, the first in this order counts. */
    enum State {
        /** Members have not answered. This node withholds its copy. */
        OPEN,
        /** No side has a majority. This node withholds its copy, because its writes as a leader would overwrite the pages. */
        TIED,
        /**
         * A tie that this node has found as the leader. It serves until it has handed over, and votes again then. A sudden stop would need
         * a rewind, which copies the pages. And so one member always serves, also if each side lacks pages of the other.
         */
        TIED_AS_LEADER,
        /** A majority is like this node. */
        WITH_MAJORITY
    }

    /** Whether this node must not serve its copy. */
    boolean withholds() {
        return state == State.OPEN || state == State.TIED;
    }

    boolean isTie() {
        return state == State.TIED || state == State.TIED_AS_LEADER;
    }

    /** The blocks that each later check must compare again. */
    List<Blocks> blocks() {
        return pages.keySet().stream().map(Gap::blocks).distinct().toList();
    }

    /** The members that have the pages. */
    Set<NodeId> witnesses() {
        return pages.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
    }

    /** The pages of this member that a majority lacks; none while the vote is open or tied. */
    List<Blocks> surplusOf(NodeId member) {
        return pages.entrySet().stream()
                .filter(gap -> state == State.WITH_MAJORITY && gap.getValue().contains(member))
                .map(gap -> gap.getKey().blocks())
                .limit(DamageMark.SURPLUS_MAX)
                .toList();
    }

    /**
     * Whether the result still holds for a check that has seen these pages, so that it needs no checkpoint. The word of a voter that is
     * away still counts, but other members have another majority.
     */
    boolean isRepeatedBy(Map<Gap, Set<NodeId>> seen, Set<NodeId> currentMembers, Set<NodeId> answering) {
        return members.equals(currentMembers)
                && voters.containsAll(answering)
                && byFile(pages).equals(byFile(seen));
    }

    private static Set<Map.Entry<String, Set<NodeId>>> byFile(Map<Gap, Set<NodeId>> pages) {
        return pages.entrySet().stream()
                .map(gap -> Map.entry(gap.getKey().blocks().file(), gap.getValue()))
                .collect(Collectors.toSet());
    }

    /** What differs, for a person. */
    String text() {
        String file = blocks().stream()
                .map(Blocks::file)
                .min(Comparator.naturalOrder())
                .orElseThrow();
        return "the members " + witnesses().stream().map(NodeId::value).sorted().toList() + " have pages of " + file
                + switch (state) {
                    case OPEN -> " that this node lacks; the other members must run to decide which copy is damaged";
                    case TIED, TIED_AS_LEADER -> " that half of the members lack; " + ADVICE;
                    case WITH_MAJORITY -> " that a majority lacks; " + ADVICE;
                };
    }
}
