package io.omnisql.node.cluster.membership;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.omnisql.omnipaxos.Configuration;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Quorum;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A configuration with its members' addresses, incarnations and priorities. The log stores these in the configuration's metadata, one
 * line per member in ascending order of ids.
 *
 * @param id of the configuration
 * @param nextMemberId the lowest id that was never used; all higher ones are unused too
 * @param members in ascending order of ids
 */
public record ClusterMembership(long id, long nextMemberId, List<Member> members, int prepareQuorum, int acceptQuorum) {
    private static final String FORMAT = "1";
    private static final int LINE_PARTS = 3;

    public ClusterMembership {
        members = members.stream()
                .sorted(Comparator.comparingLong(Member::memberId))
                .toList();
    }

    /** Reads the members from a configuration of the log. Throws {@link IllegalArgumentException} if its metadata have another format. */
    public static ClusterMembership of(Configuration configuration) {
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
    public Configuration configuration() {
        var lines = new StringBuilder(FORMAT).append(' ').append(nextMemberId);
        var ids = new TreeSet<NodeId>();
        var addresses = new TreeSet<String>();
        for (Member member : members) {
            lines.append('\n').append(member.incarnation()).append(' ').append(member.priority());
            lines.append(' ').append(member.address());
            if (!ids.add(new NodeId(member.memberId())) || !addresses.add(member.address())) {
                throw new IllegalArgumentException(
                        "members: id " + member.memberId() + " or address " + member.address() + " is there twice");
            }
        }
        return new Configuration(id, List.copyOf(ids), new Quorum(prepareQuorum, acceptQuorum), lines.toString());
    }

    /** The member with this id; empty if there is none. */
    public Optional<Member> member(long memberId) {
        return members.stream().filter(each -> each.memberId() == memberId).findFirst();
    }

    /** Whether the data folder with this incarnation is the member with this id. */
    public boolean names(long memberId, UUID incarnation) {
        return member(memberId)
                .filter(member -> member.incarnation().equals(incarnation))
                .isPresent();
    }

    /** Missing quorums become majorities. */
    static ClusterMembership of(
            long id, long nextMemberId, List<Member> members, @Nullable Integer prepare, @Nullable Integer accept) {
        Quorum majority = Quorum.majority(members.size());
        return new ClusterMembership(
                id,
                nextMemberId,
                members,
                prepare == null ? majority.prepare() : prepare,
                accept == null ? majority.accept() : accept);
    }

    /** Whether members and quorums are equal; ignores the configuration ids. */
    @JsonIgnore
    boolean hasContentsOf(ClusterMembership other) {
        return members.equals(other.members)
                && prepareQuorum == other.prepareQuorum
                && acceptQuorum == other.acceptQuorum;
    }
}
