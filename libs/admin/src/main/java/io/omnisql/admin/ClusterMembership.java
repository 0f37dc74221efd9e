package io.omnisql.admin;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * A configuration with its members' addresses, incarnations and priorities. Nodes also store it as JSON and send it to their
 * peers, so its components must not change.
 *
 * @param id of the configuration
 * @param nextMemberId the lowest id that was never used; all higher ones are unused too
 * @param members in ascending order of ids
 */
public record ClusterMembership(long id, long nextMemberId, List<Member> members, int prepareQuorum, int acceptQuorum) {
    public ClusterMembership {
        members = members.stream()
                .sorted(Comparator.comparingLong(Member::memberId))
                .toList();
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

    /** Whether members and quorums are equal; ignores the configuration ids. */
    public boolean hasContentsOf(ClusterMembership other) {
        return members.equals(other.members)
                && prepareQuorum == other.prepareQuorum
                && acceptQuorum == other.acceptQuorum;
    }
}
