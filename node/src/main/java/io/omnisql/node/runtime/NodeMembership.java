package io.omnisql.node.runtime;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.DrainState;
import io.omnisql.admin.HandoverMode;
import io.omnisql.admin.JoinRequest;
import io.omnisql.admin.Member;
import io.omnisql.admin.MembershipView;
import io.omnisql.admin.MembershipView.State;
import io.omnisql.admin.Promotion;
import io.omnisql.admin.ReconfigureRequest;
import io.omnisql.node.cluster.membership.DiscoveryMessage;
import io.omnisql.node.cluster.membership.HandOver;
import io.omnisql.node.cluster.membership.MembershipAdmin;
import io.omnisql.node.cluster.membership.NewMemberCheck;
import io.omnisql.node.cluster.membership.NodeIdentity;
import io.omnisql.node.cluster.membership.ReaderId;
import io.omnisql.node.cluster.membership.Reconfiguration;
import io.omnisql.node.cluster.membership.Reply;
import io.omnisql.node.cluster.membership.SurvivorCheck;
import io.omnisql.node.restore.StandbyState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Executes the requests of the admin API about members and the leader. */
record NodeMembership(AdministeredNode node) implements MembershipAdmin {
    private static final Duration DRAIN_MAX = Duration.ofSeconds(20);

    @Override
    public MembershipView view() {
        return node.view();
    }

    @Override
    public synchronized Reply join(JoinRequest order) {
        NodeIdentity identity = node.identityFile().get();
        if (node.settings().isReader()) {
            return node.reads("it joins by itself, through the members that omnisql.reader.members names");
        }
        if (ReaderId.is(order.memberId())) {
            return Reply.badRequest("memberId: ids from " + ReaderId.FIRST + " on are those of read replicas");
        }
        if (identity.belongs()) {
            boolean isRepeated = order.clusterUid().equals(identity.clusterUid())
                    && Long.valueOf(order.memberId()).equals(identity.memberId());
            return isRepeated
                    ? new Reply.Done(view())
                    : Reply.conflict(
                            "other_identity",
                            "this node is member " + identity.memberId() + " of cluster " + identity.clusterUid(),
                            view().configuration());
        }
        return AdministeredNode.guarded(() -> joinNow(order, identity));
    }

    private Reply joinNow(JoinRequest order, NodeIdentity identity) throws IOException {
        ClusterMembership newest = null;
        List<String> problems = new ArrayList<>();
        for (String address : order.members()) {
            ClusterMembership answered = ask(order, identity, address, problems);
            newest = answered != null && (newest == null || answered.id() > newest.id()) ? answered : newest;
        }
        if (newest == null) {
            return Reply.unavailable("no_member", "no node of the cluster answered: " + String.join("; ", problems));
        }
        if (order.memberId() < newest.nextMemberId()) {
            return Reply.conflict(
                    "member_id_used",
                    "memberId " + order.memberId() + " was used before: the next free one is " + newest.nextMemberId(),
                    newest);
        }
        node.identityFile().join(order.clusterUid(), order.memberId(), newest);
        return new Reply.Done(view());
    }

    private @Nullable ClusterMembership ask(
            JoinRequest order, NodeIdentity identity, String address, List<String> problems) {
        try {
            Member.checkAddress(address);
            DiscoveryMessage.Answer answer = new DiscoveryMessage(order.clusterUid(), 0, identity.incarnation(), null)
                    .ask(address, node.lifecycle()::ask);
            if (answer.clusterUid().equals(order.clusterUid()) && answer.configuration() != null) {
                return answer.configuration();
            }
            problems.add(address + " belongs to cluster " + answer.clusterUid());
        } catch (IOException | IllegalArgumentException e) {
            problems.add(address + ": " + e.getMessage());
        }
        return null;
    }

    @Override
    public Reply reconfigure(ReconfigureRequest order) {
        return node.asMember(running -> reconfigure(running, order));
    }

    private Reply reconfigure(NodeRuntime.Components running, ReconfigureRequest order) throws InterruptedException {
        return new Reconfiguration(running.loop(), running.watch())
                .order(order, new NewMemberCheck(discoveryMessage(), node.lifecycle()::ask));
    }

    private DiscoveryMessage discoveryMessage() {
        NodeIdentity.Belonging own = node.identityFile().get().belonging();
        return new DiscoveryMessage(own.clusterUid(), own.self().value(), own.incarnation(), null);
    }

    @Override
    public Reply handOver(@Nullable Long memberId, HandoverMode mode) {
        return node.asMember(running -> running.handOver().order(memberId, mode, HandOver.TIMEOUT));
    }

    @Override
    public Reply prioritise(long memberId, int priority) {
        return node.asMember(running -> {
            ClusterMembership current = running.configuration().current();
            Optional<Member> known = current.member(memberId);
            if (known.isEmpty()) {
                return Reply.badRequest("memberId: " + memberId + " is no member");
            }
            if (known.get().priority() == priority) {
                return new Reply.Done(Map.of("configuration", current));
            }
            List<Member> members = current.members().stream()
                    .map(member -> member.memberId() == memberId
                            ? new Member(memberId, member.incarnation(), member.address(), priority)
                            : member)
                    .toList();
            return reconfigure(
                    running,
                    new ReconfigureRequest(current.id(), members, current.prepareQuorum(), current.acceptQuorum()));
        });
    }

    @Override
    public Reply drain(boolean drain) {
        node.nodeView().drain(drain);
        return node.withComponents(running -> {
            if (drain) {
                node.lifecycle().awaitStopDelay();
                Optional<Reply> refusal = node.lifecycle()
                        .drain(
                                running,
                                HandoverMode.PATIENT,
                                /* timeout= */ DRAIN_MAX,
                                /* handOverMax= */ HandOver.TIMEOUT);
                if (refusal.isPresent()) {
                    return refusal.get();
                }
            } else {
                running.sqlServer().drain(false);
            }
            Reply done =
                    new Reply.Done(new DrainState(drain, running.sqlServer().sessions()));
            return drain ? running.handOver().refusal().orElse(done) : done;
        });
    }

    @Override
    public synchronized Reply retire() {
        MembershipView view = view();
        return switch (view.state()) {
            case Joining -> new Reply.Done(view);
            case Voting -> Reply.conflict("votes", "this node is a member: reconfigure first", view.configuration());
            case Learner, Reading, Retired -> // A read replica joins again immediately.
                AdministeredNode.guarded(() -> {
                    node.lifecycle().retire();
                    return new Reply.Done(view());
                });
        };
    }

    @Override
    public synchronized Reply recoverFromQuorumLoss(UUID typedUid) {
        MembershipView view = view();
        ClusterMembership current = view.configuration();
        if (!typedUid.equals(view.clusterUid())) {
            return Reply.conflict(
                    "other_cluster",
                    typedUid + " is not the uid of this node's cluster, " + view.clusterUid() + ": nothing was changed",
                    current);
        }
        if (view.state() != State.Voting || current == null) {
            return Reply.conflict("no_member", "this node is no member, but " + view.state(), current);
        }
        return node.withComponents(running -> {
            if (!running.replicator().report().canLead()) {
                return Reply.conflict(
                        "no_usable_data",
                        "this node's PostgreSQL has no usable data: nothing was changed; choose another member",
                        current);
            }
            var survivorCheck = new SurvivorCheck(discoveryMessage(), node.lifecycle()::ask);
            Optional<Reply> objection = survivorCheck.objection(current, view.acceptedIndex());
            return objection.isPresent()
                    ? objection.get()
                    : new Reply.Done(node.lifecycle().recoverFromQuorumLoss(current.id()));
        });
    }

    @Override
    public Reply promote(Promotion wanted) {
        Optional<StandbyState> standby = node.nodeView().standby();
        if (standby.isEmpty()) {
            return Reply.conflict("no_standby", "this node is no standby cluster, or is promoted already", null);
        }
        return AdministeredNode.guarded(() -> {
            standby.get().request(wanted);
            return new Reply.Done(view());
        });
    }
}
