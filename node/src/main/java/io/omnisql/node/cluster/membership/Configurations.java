package io.omnisql.node.cluster.membership;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.Member;
import io.omnisql.admin.MembershipView.State;
import io.omnisql.omnipaxos.Configuration;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Quorum;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Converts between a {@link ClusterMembership} and a configuration of the log. The log stores addresses, incarnations and priorities in
 * the configuration's metadata, one line per member in ascending order of ids.
 */
public final class Configurations {
    private static final String FORMAT = "1";
    private static final int LINE_PARTS = 3;

    private Configurations() {}

    /** Reads the members from a configuration of the log. Throws {@link IllegalArgumentException} if its metadata have another format. */
    public static ClusterMembership membership(Configuration configuration) {
        List<NodeId> replicas = configuration.replicas();
        String[] lines = configuration.metadata().split("\n", -1);
        String[] head = lines[0].split(" ", -1);
        if (!head[0].equals(FORMAT) || head.length != 2 || lines.length != replicas.size() + 1) {
            throw new IllegalArgumentException("The metadata of configuration " + configuration.id()
                    + " are of a format that this program does not know");
        }
        List<Member> members = new ArrayList<>();
        for (int i = 0; i < replicas.size(); i++) {
            members.add(member(replicas.get(i), lines[i + 1]));
        }
        Quorum quorum = configuration.quorum();
        return new ClusterMembership(
                configuration.id(), Long.parseLong(head[1]), members, quorum.prepare(), quorum.accept());
    }

    private static Member member(NodeId replica, String line) {
        String[] parts = line.split(" ", LINE_PARTS);
        return new Member(replica.value(), UUID.fromString(parts[0]), parts[2], Integer.parseInt(parts[1]));
    }

    /** The form that the log stores. Throws {@link IllegalArgumentException} for duplicates, disjoint quorums or too much metadata. */
    public static Configuration forLog(ClusterMembership membership) {
        var lines = new StringBuilder(FORMAT).append(' ').append(membership.nextMemberId());
        var ids = new TreeSet<NodeId>();
        var addresses = new TreeSet<String>();
        for (Member member : membership.members()) {
            lines.append('\n').append(member.incarnation()).append(' ').append(member.priority());
            lines.append(' ').append(member.address());
            if (!ids.add(new NodeId(member.memberId())) || !addresses.add(member.address())) {
                throw new IllegalArgumentException(
                        "members: id " + member.memberId() + " or address " + member.address() + " is there twice");
            }
        }
        return new Configuration(
                membership.id(),
                List.copyOf(ids),
                new Quorum(membership.prepareQuorum(), membership.acceptQuorum()),
                lines.toString());
    }

    /** The role of a node in a configuration. A member that has lost its promises does not vote and counts as a learner. */
    public static State stateOf(ClusterMembership current, long memberId, boolean votes) {
        if (ReaderId.is(memberId)) {
            return State.Reading;
        }
        if (current.member(memberId).isPresent()) {
            return votes ? State.Voting : State.Learner;
        }
        return memberId < current.nextMemberId() ? State.Retired : State.Learner;
    }

    /** Missing quorums become majorities. */
    static ClusterMembership withQuorums(
            long id, long nextMemberId, List<Member> members, @Nullable Integer prepare, @Nullable Integer accept) {
        Quorum majority = Quorum.majority(members.size());
        return new ClusterMembership(
                id,
                nextMemberId,
                members,
                prepare == null ? majority.prepare() : prepare,
                accept == null ? majority.accept() : accept);
    }
}
