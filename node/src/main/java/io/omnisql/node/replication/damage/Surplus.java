package io.omnisql.node.replication.damage;

import io.omnisql.node.replication.damage.Question.Opinion;
import io.omnisql.omnipaxos.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Pages that a member has and a majority lacks. Only the members that lack them can tell, by their usual {@link Check}, so they report
 * them to that member. It keeps its copy but withholds it, and asks them until the difference has ended. Thread-safe.
 */
record Surplus(Witness own, DamageCalls calls) {
    /** The pause between two calls of {@link #review}, each of which costs every other member a check. */
    static final Duration REVIEW_PERIOD = Duration.ofSeconds(15);

    private static final Duration REPORT_MAX = Duration.ofSeconds(5);
    private static final Duration OPINION_MAX = Witness.CHECKPOINT_MAX.plusMinutes(1);

    /** Informs the members that this result of a check outvotes. The next check repeats that. */
    void report(Disagreement found) {
        for (NodeId member : found.witnesses()) {
            List<Blocks> blocks = found.surplusOf(member);
            if (!blocks.isEmpty()) {
                var _ = calls.ask(
                        List.of(member), new Question.ReportSurplus(blocks), Question.Pages.class, REPORT_MAX);
            }
        }
    }

    /** Asks all members while this node has surplus pages. That needs no running PostgreSQL. */
    void review() {
        if (!own.mark().surplus().isEmpty()) {
            consult(own.node().otherMembers());
        }
    }

    /** Has these members compare their copies with this one now, and marks or clears the surplus. */
    void consult(Collection<NodeId> members) {
        List<Blocks> known = own.mark().surplus();
        Map<NodeId, Opinion> opinions = calls.ask(members, new Question.GetOpinion(known), Opinion.class, OPINION_MAX);
        opinions.values().forEach(opinion -> own.mark().addSurplus(opinion.surplus()));
        if (hasEnded(opinions.values(), own.node().otherMembers().size())) {
            own.mark().clearSurplus(known);
        }
    }

    /** Whether no member objects, and either a majority has the same pages or no other member has data at all. */
    static boolean hasEnded(Collection<Opinion> opinions, int otherMembers) {
        long same = opinions.stream().filter(Opinion.SAME::equals).count();
        long withoutData = opinions.stream().filter(Opinion.NO_DATA::equals).count();
        return same + withoutData == opinions.size()
                && (2 * (same + 1) > otherMembers + 1 || opinions.size() == otherMembers);
    }

    /** This node's opinion of a member's copy, after a check that has compared it with these members. Throws if it has none. */
    Opinion opinionOf(NodeId member, Set<NodeId> compared) throws IOException {
        Disagreement known = own.mark().disagreement();
        if (known != null && known.witnesses().contains(member)) {
            return new Opinion(Opinion.Kind.LACKS_PAGES, known.surplusOf(member));
        }
        if (own.mark().isSet() || !compared.contains(member)) {
            throw new IOException("This node's copy is damaged, or was not compared with that of the member");
        }
        return Opinion.SAME;
    }
}
