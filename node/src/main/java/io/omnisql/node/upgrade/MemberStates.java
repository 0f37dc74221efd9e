package io.omnisql.node.upgrade;

import io.omnisql.admin.Member;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The states of the members in one attempt, and what follows from them.
 *
 * <p>A decided write is in the logs of an accept quorum. So if a prepare quorum has stopped without one, none is or will be decided, and all
 * members can go back. That needs no coordinator, and also works without the source.
 *
 * @param states by member id, with this node's own; without the members that do not answer or have not joined
 * @param isSuperseded whether the source is in a later attempt
 */
record MemberStates(Attempt attempt, Map<Long, MemberState> states, boolean isSuperseded) {
    /** Asks the other members. The source also invites them. */
    static MemberStates ask(MemberState own, long self, Effects effects) {
        Attempt attempt = own.attempt();
        boolean invites = own.stage() == Stage.JOINED && attempt.source() == self;
        Question question = invites ? new Question(Question.Kind.JOIN, attempt) : Question.STATE;
        Map<Long, MemberState> states = new TreeMap<>(Map.of(self, own));
        for (Member member : attempt.configuration().members()) {
            if (member.memberId() != self) {
                question.ask(member, effects)
                        .map(Question.Answer::state)
                        .ifPresent(state -> states.put(member.memberId(), state));
            }
        }
        MemberState source = states.get(attempt.source());
        states.values().removeIf(state -> !state.attempt().id().equals(attempt.id()));
        return new MemberStates(
                attempt, states, source != null && source.attempt().number() > attempt.number());
    }

    Optional<MemberState> find(Predicate<MemberState> condition) {
        return states.values().stream().filter(condition).findFirst();
    }

    boolean anyHasReached(Stage stage) {
        return find(state -> state.stage().hasReached(stage)).isPresent();
    }

    /** The ids of the members that are not known to have reached this stage. */
    List<Long> before(Stage stage) {
        return attempt.configuration().members().stream()
                .map(Member::memberId)
                .filter(id -> !states.containsKey(id) || !states.get(id).stage().hasReached(stage))
                .toList();
    }

    /** Whether this member answers, and has not gone back. */
    boolean goesOn(long id) {
        MemberState state = states.get(id);
        return state != null && !state.stage().isGivenUp();
    }

    long count(Vote... votes) {
        return states.values().stream()
                .map(MemberState::vote)
                .filter(List.of(votes)::contains)
                .count();
    }

    /** Whether all members must go back. */
    boolean isGivenUp() {
        return find(state -> state.stage().isGivenUp() && state.vote() != Vote.ALONE)
                        .isPresent()
                || count(Vote.BACK, Vote.ALONE) >= quorum();
    }

    /** Whether the votes can never lead to a rollback. */
    boolean isKept() {
        return count(Vote.WRITTEN) > 0
                || anyHasReached(Stage.FINISHED)
                || count(Vote.KEEP, Vote.FINISH)
                        > attempt.configuration().members().size() - quorum();
    }

    /** Whether enough of the members that answer could vote for a rollback. */
    boolean canGoBack() {
        return !isKept() && count(Vote.NONE, Vote.BACK, Vote.ALONE) >= quorum();
    }

    /** Whether a member answers from which the source and its partner could fetch the old data. */
    boolean hasOldDataBesideSource() {
        return states.entrySet().stream()
                .filter(member ->
                        member.getKey() != attempt.source() && member.getValue().stage() != Stage.FINISHED)
                .map(member -> member.getValue().oldLog())
                .anyMatch(end -> end != null && end.hasData());
    }

    /** Whether the source, this member and a third one had all the old data when they stopped. The third then keeps the way back. */
    boolean hasSpareOldData(long self) {
        MemberState source = states.get(attempt.source());
        List<Long> complete = states.entrySet().stream()
                .filter(member -> member.getValue().stage() != Stage.FINISHED)
                .filter(member ->
                        source != null && Objects.equals(member.getValue().oldLog(), source.oldLog()))
                .map(Map.Entry::getKey)
                .toList();
        return complete.contains(self) && complete.size() > 2;
    }

    boolean haveAllAnswered() {
        return states.size() == attempt.configuration().members().size();
    }

    boolean hasQuorum() {
        return states.size() >= quorum();
    }

    boolean isFinishing() {
        return count(Vote.FINISH) > 0 || anyHasReached(Stage.FINISHED);
    }

    /** Why a member wants to go back. */
    @Nullable
    String problem() {
        return find(state -> state.problem() != null).map(MemberState::problem).orElse(null);
    }

    private int quorum() {
        return attempt.configuration().prepareQuorum();
    }
}
