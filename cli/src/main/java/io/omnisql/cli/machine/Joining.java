package io.omnisql.cli.machine;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.JoinRequest;
import io.omnisql.admin.Member;
import io.omnisql.admin.MembershipView;
import io.omnisql.admin.ReconfigureRequest;
import io.omnisql.admin.client.AdminClient;
import io.omnisql.admin.join.RedeemRequest;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;

/** Turns an empty node into a voting member. Each step follows from what the node and the member report, so it can begin anywhere. */
record Joining(AdminClient node, AdminClient member, RedeemRequest request) {
    Step step() {
        MembershipView own = node.membership();
        MembershipView cluster = member.membership();
        ClusterMembership current = cluster.configuration();
        UUID uid = cluster.clusterUid();
        if (current == null || uid == null || !cluster.votes()) {
            return new Step.Waiting("The node at " + cluster.address() + " is not a voting member");
        }
        Long id = own.memberId();
        if (id != null && current.names(id, own.incarnation())) {
            return Step.readiness(node);
        }
        request.objection(current, Objects.requireNonNull(cluster.memberId())).ifPresent(reason -> {
            throw new Failure(ExitCode.FAILED, "cannot_join", "This machine cannot join: " + reason);
        });
        List<Member> others = request.remaining(current);
        if (id == null) {
            long reserved = member.post("member-ids", Map.of()).path("memberId").asLong();
            node.join(new JoinRequest(
                    uid, reserved, others.stream().map(Member::address).toList()));
            return new Step.Working("Joining as member " + reserved);
        }
        if (id < current.nextMemberId()) {
            node.retire();
            return new Step.Working("Another machine has joined first, so this one needs a new member id");
        }
        if (!own.caughtUp()) {
            boolean hasContact = own.decidedIndex() > 0 || own.lagEntries() > 0;
            return hasContact
                    ? new Step.Working("Copying the database")
                    : new Step.Waiting("Waiting for the members to connect to " + own.address());
        }
        var added = new Member(id, own.incarnation(), own.address(), 0);
        member.reconfigure(ReconfigureRequest.withMajorities(
                current.id(), Stream.concat(others.stream(), Stream.of(added)).toList()));
        return Step.readiness(node);
    }
}
