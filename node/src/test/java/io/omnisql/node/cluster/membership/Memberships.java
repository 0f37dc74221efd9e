package io.omnisql.node.cluster.membership;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.Member;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;

/** Members for tests. */
final class Memberships {
    private Memberships() {}

    static UUID incarnation(long memberId) {
        return new UUID(5, memberId);
    }

    static Member member(long memberId) {
        return new Member(memberId, incarnation(memberId), "node-" + memberId + ".example:7000", 0);
    }

    static List<Member> members(long... memberIds) {
        return LongStream.of(memberIds).mapToObj(Memberships::member).toList();
    }

    static ClusterMembership of(long id, long nextMemberId, long... memberIds) {
        return Configurations.withQuorums(id, nextMemberId, members(memberIds), null, null);
    }
}
