package io.omnisql.node.cluster.membership;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.Member;
import io.omnisql.admin.ReconfigureRequest;
import java.util.Optional;

/** The result of comparing a requested membership with the configuration in force. Pure. */
public sealed interface Change {
    /** The next configuration, which the caller must propose. */
    record Propose(ClusterMembership next) implements Change {}

    /** The requested configuration is in force already: the request was repeated. */
    record Done(ClusterMembership current) implements Change {}

    /** This node has not yet reached the configuration that the request expects. */
    record TooEarly(ClusterMembership current) implements Change {}

    /** Another configuration is in force than the request expects. */
    record Conflict(ClusterMembership current) implements Change {}

    /** The request is invalid in any case. */
    record Refused(String reason) implements Change {}

    /** Compares the request with {@code current} and returns the next step. */
    static Change of(ClusterMembership current, ReconfigureRequest asked) {
        if (asked.members().isEmpty()) {
            return new Refused("members: a configuration needs at least one");
        }
        for (Member member : asked.members()) {
            if (ReaderId.is(member.memberId())) {
                return new Refused("memberId " + member.memberId() + " is a read replica's, as all are from "
                        + ReaderId.FIRST + " on: it never gets a vote");
            }
        }
        long expected = asked.expectedConfigurationId();
        if (current.id() < expected) {
            return new TooEarly(current);
        }
        long nextMemberId = current.nextMemberId();
        for (Member member : asked.members()) {
            nextMemberId = Math.max(nextMemberId, member.memberId() + 1);
        }
        ClusterMembership next = Configurations.withQuorums(
                expected + 1, nextMemberId, asked.members(), asked.prepareQuorum(), asked.acceptQuorum());
        if (current.id() == expected + 1 && current.hasContentsOf(next)) {
            return new Done(current);
        }
        if (current.id() != expected) {
            return new Conflict(current);
        }
        return planned(current, next);
    }

    private static Change planned(ClusterMembership current, ClusterMembership next) {
        for (Member member : next.members()) {
            Optional<Member> known = current.member(member.memberId());
            if (known.isEmpty() && member.memberId() < current.nextMemberId()) {
                return new Refused("memberId " + member.memberId() + " was used before: the next free one is "
                        + current.nextMemberId());
            }
            if (known.isPresent() && !known.get().incarnation().equals(member.incarnation())) {
                return new Refused("memberId " + member.memberId() + " has incarnation "
                        + known.get().incarnation() + ": another data folder needs an id of its own");
            }
        }
        try {
            Configurations.forLog(next);
        } catch (IllegalArgumentException impossible) {
            return new Refused(String.valueOf(impossible.getMessage()));
        }
        return new Propose(next);
    }
}
