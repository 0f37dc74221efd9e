package io.omnisql.node.replication.damage;

import io.omnisql.omnipaxos.NodeId;
import io.omnisql.session.cluster.Term;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The other members in one check. A member that misses an answer takes no further part. For one thread. */
final class Comparison {
    private static final Duration ANSWER_MAX = Duration.ofSeconds(5);
    private static final Duration STANDBY_CHECKPOINT_MAX = Duration.ofSeconds(30);
    private static final int FILES_PER_CALL = 50_000;
    private static final int GAPS_PER_CALL = 256;

    private final Witness own;
    private final DamageCalls calls;
    private final Set<NodeId> members;
    private long checkpointIndex;
    private boolean mayHaveSurplus;

    Comparison(Witness own, DamageCalls calls) {
        this.own = own;
        this.calls = calls;
        this.members = new HashSet<>(own.node().otherMembers());
    }

    /** The members that have answered every question so far. */
    Set<NodeId> members() {
        return Set.copyOf(members);
    }

    /**
     * The files that are larger at another member, with their largest size in bytes.
     *
     * @param seeksSurplus whether to find out {@link #mayHaveSurplus} too
     */
    Map<String, Long> largerFiles(int ownFileCount, boolean seeksSurplus) throws IOException {
        Map<String, Long> larger = new HashMap<>();
        int parts = ownFileCount / FILES_PER_CALL + 1;
        for (int part = 0; part < parts; part++) {
            Map<String, Long> largest = new HashMap<>();
            Collection<Question.Sizes> answers = ask(
                            new Question.GetSizes(part, parts), Question.Sizes.class, ANSWER_MAX)
                    .values();
            answers.forEach(sizes -> sizes.bytes().forEach((file, size) -> largest.merge(file, size, Math::max)));
            mayHaveSurplus |= seeksSurplus && exceedsMajority(own.sizes(part, parts), answers);
            for (Map.Entry<String, Long> file : largest.entrySet()) {
                if (own.files().size(file.getKey()) < file.getValue()) {
                    larger.put(file.getKey(), file.getValue());
                }
            }
        }
        return larger;
    }

    private boolean exceedsMajority(Question.Sizes here, Collection<Question.Sizes> answers) {
        int majority = (own.node().otherMembers().size() + 1) / 2 + 1;
        return here.bytes().entrySet().stream()
                .filter(file -> Blocks.isMainFork(file.getKey()))
                .anyMatch(file -> answers.stream()
                                .filter(there -> there.bytes().getOrDefault(file.getKey(), 0L) < file.getValue())
                                .count()
                        >= majority);
    }

    /** Whether a file is larger here than at a majority. That is usually harmless, and only their checks can tell. */
    boolean mayHaveSurplus() {
        return mayHaveSurplus;
    }

    /** The known {@link Surplus} of these members. */
    Map<NodeId, Question.Pages> surplusOf(Set<NodeId> witnesses) {
        return calls.ask(witnesses, new Question.GetSurplus(), Question.Pages.class, ANSWER_MAX);
    }

    /** The gaps that a member fills although it has replayed as far as this node, each with all such members. */
    Map<Gap, Set<NodeId>> filled(List<Gap> gaps) {
        long index = Math.max(checkpointIndex, own.node().progress().applied().index());
        Map<Gap, Set<NodeId>> filled = new HashMap<>();
        for (int from = 0; from < gaps.size(); from += GAPS_PER_CALL) {
            var question =
                    new Question.FindPages(index, gaps.subList(from, Math.min(gaps.size(), from + GAPS_PER_CALL)));
            ask(question, Question.Filled.class, Witness.REPLAY_MAX.plus(ANSWER_MAX))
                    .forEach((member, answer) -> answer.gaps()
                            .forEach(gap -> filled.computeIfAbsent(gap, _ -> new HashSet<>())
                                    .add(member)));
        }
        return filled;
    }

    /** Whether each member could take this node's place. */
    Map<NodeId, Question.Condition> conditions() {
        return ask(new Question.GetCondition(), Question.Condition.class, ANSWER_MAX);
    }

    /** Has the primary run a checkpoint, and waits until this node has written its pages for it. */
    void checkpoint() throws IOException {
        Term term = own.node().progress().decided().point().term();
        boolean isPrimary = own.node().primary() != null;
        Question.Written written = null;
        if (isPrimary) {
            written = own.checkpoint(0);
        } else if (term != null && members.contains(term.node())) {
            written = calls.ask(
                            List.of(term.node()),
                            new Question.Checkpoint(0),
                            Question.Written.class,
                            Witness.CHECKPOINT_MAX)
                    .get(term.node());
        }
        if (written == null || !written.byPrimary()) {
            throw new IOException("The leader has not run a checkpoint");
        }
        checkpointIndex = written.index();
        if (!isPrimary) {
            var _ = own.checkpoint(checkpointIndex);
        }
    }

    /** Like {@link #checkpoint}, and the other standbys write their pages too. Returns those that have not in time. */
    Set<NodeId> checkpointEverywhere() throws IOException {
        checkpoint();
        List<NodeId> standbys =
                members.stream().filter(member -> !isLeader(member)).toList();
        Set<NodeId> done = calls.ask(
                        standbys,
                        new Question.Checkpoint(checkpointIndex),
                        Question.Written.class,
                        STANDBY_CHECKPOINT_MAX)
                .keySet();
        return standbys.stream().filter(standby -> !done.contains(standby)).collect(Collectors.toSet());
    }

    /** Whether the decided term is that of this member. */
    boolean isLeader(NodeId member) {
        Term term = own.node().progress().decided().point().term();
        return term != null && member.equals(term.node());
    }

    private <T> Map<NodeId, T> ask(Question question, Class<T> type, Duration timeout) {
        Map<NodeId, T> answers = calls.ask(members, question, type, timeout);
        members.retainAll(answers.keySet());
        return answers;
    }
}
