package io.omnisql.cli.report;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.MembershipView;
import io.omnisql.cli.cluster.Survey;
import io.omnisql.cli.output.Table;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The voting members. Scripts read it as JSON, so the names must not change.
 *
 * @param leader its member id; null if none is known
 */
public record MemberList(
        @Nullable UUID clusterUid,
        @Nullable Long leader,
        long configurationId,
        long nextMemberId,
        int prepareQuorum,
        int acceptQuorum,
        List<Entry> members) {

    /**
     * One member.
     *
     * @param node the name of its node; null if that was not asked, or does not answer
     */
    public record Entry(long memberId, @Nullable String node, String address, int priority, UUID incarnation) {}

    /** The members of this configuration, with the uid and the leader that one node knows. */
    public static MemberList of(Survey survey, MembershipView known, ClusterMembership configuration) {
        List<Entry> members = configuration.members().stream()
                .map(member -> new Entry(
                        member.memberId(),
                        survey.withId(member.memberId())
                                .map(each -> each.node().name())
                                .orElse(null),
                        member.address(),
                        member.priority(),
                        member.incarnation()))
                .toList();
        return new MemberList(
                known.clusterUid(),
                known.leader(),
                configuration.id(),
                configuration.nextMemberId(),
                configuration.prepareQuorum(),
                configuration.acceptQuorum(),
                members);
    }

    /** The table for people. */
    public String text() {
        var table = new Table("MEMBER", "NODE", "ROLE", "ADDRESS", "PRIORITY");
        for (Entry member : members) {
            String role = Objects.equals(leader, member.memberId()) ? "leader" : "follower";
            table.add(member.memberId(), member.node(), role, member.address(), member.priority());
        }
        return "%s\n\nCluster uid %s, next member id %d. A write needs %d members, an election %d."
                .formatted(table, clusterUid, nextMemberId, acceptQuorum, prepareQuorum);
    }
}
