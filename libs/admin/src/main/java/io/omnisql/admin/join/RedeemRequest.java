package io.omnisql.admin.join;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.Member;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Sent with a join token by a new machine, which asks for the cluster's {@link Credentials}.
 *
 * @param attempt a random id, with which only this machine can repeat the request. With null the member only checks the request
 * @param address host:port at which peers will reach the machine
 * @param architecture of its processor, as Java's {@code os.arch}
 * @param replace id of the member whose place it takes; null if there is none
 */
public record RedeemRequest(
        @Nullable UUID attempt,
        String address,
        String architecture,
        @Nullable Long replace) {
    public RedeemRequest {
        Member.checkAddress(Objects.requireNonNull(address, "address"));
        Objects.requireNonNull(architecture, "architecture");
    }

    /** The request that uses the token up. */
    public RedeemRequest withAttempt(UUID id) {
        return new RedeemRequest(id, address, architecture, replace);
    }

    /** Why the machine cannot join this configuration through the member {@code asked}; empty if it can. */
    public Optional<String> objection(ClusterMembership current, long asked) {
        if (replace != null && current.member(replace).isEmpty()) {
            return Optional.of("no member has the id " + replace + ", see 'omnisql members'");
        }
        if (replace != null && replace == asked) {
            return Optional.of("member " + asked + " cannot replace itself: join through another member");
        }
        return remaining(current).stream()
                .filter(member -> member.address().equals(address))
                .findFirst()
                .map(member -> "member %1$d has the address %2$s. If it is lost, add --replace %1$d"
                        .formatted(member.memberId(), address));
    }

    /** The members that stay. */
    public List<Member> remaining(ClusterMembership current) {
        return current.members().stream()
                .filter(member -> !Objects.equals(replace, member.memberId()))
                .toList();
    }
}
