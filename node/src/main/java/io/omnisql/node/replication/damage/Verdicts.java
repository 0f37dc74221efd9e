package io.omnisql.node.replication.damage;

import io.omnisql.node.replication.damage.Question.Availability;
import io.omnisql.omnipaxos.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Runs checks, marks the damage that they find, and decides whether a damaged copy is the last usable one. Thread-safe. */
final class Verdicts {
    private static final Duration ANSWER_MAX = Duration.ofSeconds(1);

    private final Witness own;
    private final DamageCalls calls;
    private final DamageMark mark;
    private final Surplus surplus;

    /** The members whose last answer was that they have no usable copy. Guarded by this. */
    private final Set<NodeId> unusable = new HashSet<>();

    Verdicts(Witness own, DamageCalls calls) {
        this.own = own;
        this.calls = calls;
        this.mark = own.mark();
        this.surplus = new Surplus(own, calls);
    }

    Surplus surplus() {
        return surplus;
    }

    /** See {@link Check#run}. The result counts only if this run of PostgreSQL outlasts the check. */
    Check.Result check(Object run, Check.Depth depth, Collection<Blocks> blocks) throws IOException {
        Disagreement known = mark.disagreement();
        Check.Result result = new Check(own, calls, depth, known).run(blocks);
        own.require(run);
        if (!result.findings().isEmpty()) {
            found(result.findings());
        } else if (known == null || result.disagreement() != null || hasHeardWitnesses(known, result)) {
            mark.changeDisagreement(known, result.disagreement());
        }
        if (result.findings().isEmpty() && result.disagreement() != null) {
            surplus.report(result.disagreement());
        }
        return result;
    }

    /** Answers {@link Question.GetOpinion}. */
    Question.Opinion opinionOf(NodeId member, List<Blocks> blocks) throws IOException {
        return own.server().files().exists()
                ? surplus.opinionOf(
                        member, check(own.run(), Check.Depth.FILES, blocks).compared())
                : Question.Opinion.NO_DATA;
    }

    /** A disagreement does not end because a member that has the pages is away. */
    private boolean hasHeardWitnesses(Disagreement known, Check.Result result) {
        return own.node().otherMembers().stream()
                .filter(known.witnesses()::contains)
                .allMatch(result.compared()::contains);
    }

    /** Asks the members first, so that the last copy keeps running. */
    synchronized void found(List<Finding> findings) {
        if (!mark.isSet()) {
            unusable.clear();
            mark.setLastCopy(isLastCopy(findings));
        }
        mark.add(findings);
    }

    /** Follows the condition of the members while this copy is damaged, or withheld after a tie. Must be called regularly. */
    synchronized void review() {
        mark.store();
        if (mark.isSet()) {
            mark.setLastCopy(isLastCopy(mark.findings()));
        }
        Disagreement known = mark.disagreement();
        if (known != null && known.isTie() && hasLostWitnesses(known)) {
            mark.changeDisagreement(known, null);
        }
    }

    /** An administrator decides a tie for this copy by removing the data of the other side, which then needs a snapshot of it. */
    private boolean hasLostWitnesses(Disagreement tie) {
        return membersThatAre(Availability.NO_DATA, tie.witnesses()).containsAll(tie.witnesses());
    }

    private Set<NodeId> membersThatAre(Availability wanted, Collection<NodeId> members) {
        Map<NodeId, Availability> answers =
                calls.ask(members, new Question.GetAvailability(), Availability.class, ANSWER_MAX);
        answers.values().removeIf(answer -> answer != wanted);
        return answers.keySet();
    }

    /** Whether a check without findings would have seen the marked damage. Lost pages show only beside a member that has them. */
    boolean refutesMark(Check.Result result) {
        return mark.isSet()
                && result.findings().isEmpty()
                && result.disagreement() == null
                && (result.compared().containsAll(own.node().otherMembers())
                        || mark.findings().stream().noneMatch(this::needsComparison));
    }

    private boolean needsComparison(Finding finding) {
        try {
            return finding.isSilent() && (!Blocks.hasPages(finding.file()) || isInUse(finding.file()));
        } catch (IOException unknown) {
            return true;
        }
    }

    private boolean isInUse(String file) throws IOException {
        Catalogs catalogs = Catalogs.read(own.server(), Catalogs.folderOf(file)::equals);
        return catalogs.failure() != null || catalogs.uses(new Blocks(file, 0, 0));
    }

    /** A member that does not serve may have an intact copy. A majority goes on without it only if the damage causes no wrong results. */
    private boolean isLastCopy(List<Finding> findings) {
        List<NodeId> others = own.node().otherMembers();
        Map<NodeId, Question.Condition> answers =
                calls.ask(others, new Question.GetCondition(), Question.Condition.class, ANSWER_MAX);
        // A withheld copy neither leads nor replaces this one.
        membersThatAre(Availability.WITHHELD, answers.keySet())
                .forEach(member -> answers.put(member, Question.Condition.UNUSABLE));
        unusable.addAll(answers.keySet());
        unusable.retainAll(others);
        unusable.removeIf(
                member -> answers.getOrDefault(member, Question.Condition.UNUSABLE) != Question.Condition.UNUSABLE);
        if (!own.node().isMember() || answers.containsValue(Question.Condition.INTACT)) {
            return false;
        }
        boolean isMajority = 2 * (unusable.size() + 1) > others.size() + 1;
        return unusable.size() == others.size()
                || (isMajority && findings.stream().noneMatch(Finding::isSilent));
    }
}
