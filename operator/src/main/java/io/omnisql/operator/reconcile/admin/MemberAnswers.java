package io.omnisql.operator.reconcile.admin;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.MembershipView;
import io.omnisql.operator.plan.model.Configuration;
import io.omnisql.operator.plan.model.Member;
import io.omnisql.operator.plan.model.MemberAnswer;
import io.omnisql.operator.plan.model.MemberAnswer.State;
import java.util.Optional;
import java.util.UUID;

/** Converts between the records of the admin API and those of the planner, which depends on no library. */
final class MemberAnswers {
    private MemberAnswers() {}

    /** Empty for a read replica, which can never be a member. */
    static Optional<MemberAnswer> of(MembershipView view) {
        return state(view).map(state -> answer(view, state));
    }

    /** Throws {@link IllegalArgumentException} if a node would refuse the member. */
    static io.omnisql.admin.Member forRequest(Member member) {
        return new io.omnisql.admin.Member(
                member.memberId(), UUID.fromString(member.incarnation()), member.address(), member.priority());
    }

    private static Optional<State> state(MembershipView view) {
        return switch (view.state()) {
            case Joining -> Optional.of(State.JOINING);
            case Learner -> Optional.of(State.LEARNER);
            case Voting -> Optional.of(State.VOTING);
            case Retired -> Optional.of(State.RETIRED);
            case Reading -> Optional.empty();
        };
    }

    private static MemberAnswer answer(MembershipView view, State state) {
        return new MemberAnswer(
                view.clusterUid() == null ? null : view.clusterUid().toString(),
                view.memberId(),
                view.incarnation().toString(),
                state,
                view.address(),
                view.configuration() == null ? null : configuration(view.configuration()),
                view.leader(),
                view.acceptedIndex(),
                view.decidedIndex(),
                view.appliedIndex(),
                view.caughtUp(),
                view.bootstrapped(),
                view.configurationConfirmed(),
                view.version(),
                view.draining());
    }

    private static Configuration configuration(ClusterMembership membership) {
        var members = membership.members().stream()
                .map(each ->
                        new Member(each.memberId(), each.incarnation().toString(), each.address(), each.priority()))
                .toList();
        return new Configuration(membership.id(), membership.nextMemberId(), members);
    }
}
