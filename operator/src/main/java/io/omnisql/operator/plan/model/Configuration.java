package io.omnisql.operator.plan.model;

import java.util.List;

/** A decided configuration: a set of voters. Each change of the voters creates a new configuration with a higher ID. */
public record Configuration(long id, long nextMemberId, List<Member> members) {
    /** Keeps a copy. */
    public Configuration {
        members = List.copyOf(members);
    }

    /** Number of voters that form a quorum. */
    public int majority() {
        return members.size() / 2 + 1;
    }

    /** The highest pod ordinal of a voter; -1 without voters. */
    public int highestOrdinal() {
        return members.stream().mapToInt(Member::ordinal).max().orElse(-1);
    }
}
