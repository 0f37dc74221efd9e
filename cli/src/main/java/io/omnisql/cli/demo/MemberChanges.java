package io.omnisql.cli.demo;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.JoinRequest;
import io.omnisql.admin.Member;
import io.omnisql.admin.MembershipView;
import io.omnisql.admin.ReconfigureRequest;
import io.omnisql.cli.cluster.Reconfiguration;
import io.omnisql.cli.system.Deadline;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Adds, removes and replaces nodes of a running local cluster. */
final class MemberChanges {
    private static final Duration CALL_MAX = Duration.ofSeconds(30);

    private final LocalCluster cluster;
    private final Caller caller;

    MemberChanges(LocalCluster cluster) {
        this.cluster = cluster;
        this.caller = cluster.caller();
    }

    void add(LocalNode node) {
        if (node.isReader()) {
            throw Caller.failure(node.name() + " is a read replica: choose another number, or remove-node "
                    + node.number() + " first");
        }
        LocalNode member = cluster.member(_ -> true);
        if (configuration(member).members().stream()
                .anyMatch(each -> each.address().equals(node.peerAddress()))) {
            throw Caller.failure(node.name() + " is a member already");
        }
        admit(node, member);
    }

    void remove(LocalNode node) {
        if (!node.isReader()) {
            reconfigure(otherMember(node), node, List.of());
        }
        node.stop(caller.terminal());
        node.folder().delete();
    }

    void replace(LocalNode node) {
        LocalNode member = otherMember(node);
        if (node.isReader()) {
            empty(node, LocalNode.READER);
            cluster.start(node);
        } else {
            admit(node, member);
        }
    }

    /** Starts the node with an empty folder, and lets it vote when it has caught up. */
    private void admit(LocalNode node, LocalNode member) {
        empty(node, LocalNode.JOINED_LATER);
        cluster.launch(List.of(node));
        await(node, "state is not Joining", view -> view.state() == MembershipView.State.Joining);
        MembershipView known = member.admin().membership();
        long id = Objects.requireNonNull(known.configuration()).nextMemberId();
        try {
            node.admin()
                    .within(CALL_MAX)
                    .join(new JoinRequest(
                            Objects.requireNonNull(known.clusterUid()), id, List.of(member.peerAddress())));
        } catch (Failure refused) {
            throw Caller.failure(node.name() + " cannot join: " + refused.getMessage());
        }
        caller.say("Node " + node.number() + " catches up with the log and will become member " + id + " ...");
        MembershipView own = await(node, "caughtUp is not true", MembershipView::caughtUp);
        reconfigure(member, node, List.of(new Member(id, own.incarnation(), node.peerAddress(), 0)));
        await(node, "state is not Voting", MembershipView::votes);
        new LeaderWait(caller, cluster.folder(), List.of(node)).await();
    }

    private void empty(LocalNode node, String marker) {
        caller.installation().build("node"); // A failed build must not cost the data.
        node.stop(caller.terminal());
        node.folder().delete();
        node.folder().write(marker, "");
    }

    /** Asks a member to remove the one at the node's address, if there is one, and to add others in the same step. */
    private void reconfigure(LocalNode member, LocalNode node, List<Member> added) {
        ClusterMembership current = configuration(member);
        Stream<Member> kept =
                current.members().stream().filter(each -> !each.address().equals(node.peerAddress()));
        var request = ReconfigureRequest.withMajorities(
                current.id(), Stream.concat(kept, added.stream()).toList());
        Deadline deadline = caller.deadline();
        try {
            Reconfiguration.whenCaughtUp(member.admin().within(CALL_MAX), request, reason -> {
                if (!deadline.pause(Caller.POLL)) {
                    throw Caller.failure(reason);
                }
            });
        } catch (Failure failure) {
            String outcome = failure.exitCode() == ExitCode.UNREACHABLE ? "may have changed" : "were not changed";
            throw Caller.failure("the members " + outcome + ": " + failure.getMessage());
        }
    }

    private MembershipView await(LocalNode node, String otherwise, Predicate<MembershipView> condition) {
        Deadline deadline = caller.deadline();
        do {
            node.checkRuns(caller.terminal());
            Optional<MembershipView> view = node.membership().filter(condition);
            if (view.isPresent()) {
                return view.get();
            }
        } while (deadline.pause(Caller.POLL));
        throw Caller.failure("%s: %s after %s s; its log is %s"
                .formatted(
                        node.name(),
                        otherwise,
                        caller.readySeconds(),
                        node.process().logFile()));
    }

    private LocalNode otherMember(LocalNode node) {
        return cluster.member(other -> other.number() != node.number());
    }

    private static ClusterMembership configuration(LocalNode member) {
        return Objects.requireNonNull(member.admin().membership().configuration());
    }
}
