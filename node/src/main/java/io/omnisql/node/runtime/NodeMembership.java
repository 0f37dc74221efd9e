package io.omnisql.node.runtime;

import io.omnisql.node.api.admin.NodeView;
import io.omnisql.node.api.roles.CatalogChanges;
import io.omnisql.node.cluster.membership.Change;
import io.omnisql.node.cluster.membership.ClusterMembership;
import io.omnisql.node.cluster.membership.DatabaseRequest;
import io.omnisql.node.cluster.membership.DiscoveryMessage;
import io.omnisql.node.cluster.membership.HandOver;
import io.omnisql.node.cluster.membership.IdentityFile;
import io.omnisql.node.cluster.membership.Member;
import io.omnisql.node.cluster.membership.MembershipAdmin;
import io.omnisql.node.cluster.membership.MembershipView;
import io.omnisql.node.cluster.membership.MembershipView.State;
import io.omnisql.node.cluster.membership.NewMemberCheck;
import io.omnisql.node.cluster.membership.NodeIdentity;
import io.omnisql.node.cluster.membership.ReaderId;
import io.omnisql.node.cluster.membership.Reconfiguration;
import io.omnisql.node.cluster.membership.Reply;
import io.omnisql.node.cluster.membership.RoleRequest;
import io.omnisql.node.cluster.membership.SchemaRequest;
import io.omnisql.node.cluster.membership.SuperuserRequest;
import io.omnisql.node.cluster.membership.SurvivorCheck;
import io.omnisql.node.replication.snapshot.Snapshots;
import io.omnisql.node.runtime.settings.ClusterSettings;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Executes the requests of the admin API in every state of the node. */
record NodeMembership(
        ClusterSettings settings,
        IdentityFile identityFile,
        NodeLifecycle lifecycle,
        NodeView nodeView,
        String firstRole)
        implements MembershipAdmin {
    private static final Logger LOG = Logger.getLogger(NodeMembership.class);
    private static final Duration DRAIN_MAX = Duration.ofSeconds(20);
    private static final Duration TRIM_MAX = Duration.ofSeconds(5);

    /** A request that needs the running components. */
    private interface Order {
        Reply carryOut(NodeRuntime.Components running) throws IOException, InterruptedException;
    }

    @Override
    public MembershipView view() {
        NodeIdentity identity = identityFile.get();
        NodeRuntime.Components running = lifecycle.components().orElse(null);
        NodeIdentity.Beginning beginning = identity.beginning();
        ClusterMembership first = beginning == null ? null : beginning.configuration();
        ClusterMembership membership =
                running == null ? first : running.configuration().current();
        Status status = running == null ? null : running.watch().current();
        NodeId leader = status == null ? null : status.leader();
        boolean votes = status == null || status.role() != Status.Role.LEARNER;
        Long self = identity.memberId();
        return new MembershipView(
                identity.clusterUid(),
                self,
                identity.incarnation(),
                self == null || membership == null ? State.Joining : State.of(membership, self, votes),
                settings.address(),
                membership,
                leader == null ? null : leader.value(),
                status == null ? 0 : status.acceptedIndex(),
                status == null ? 0 : status.decidedIndex(),
                running == null ? 0 : running.replicator().appliedIndex(),
                status == null ? 0 : status.compactedIndex(),
                running != null && running.progress().isCaughtUp(),
                running == null ? 0 : running.progress().lagEntries(),
                nodeView.isDraining(),
                identity.belongs(),
                status != null && status.isConfigurationConfirmed(),
                nodeView.version());
    }

    @Override
    public synchronized Reply join(Join order) {
        NodeIdentity identity = identityFile.get();
        if (settings.isReader()) {
            return reads("it joins by itself, through the members that omnisql.reader.members names");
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
        return guarded(() -> joinNow(order, identity));
    }

    private Reply joinNow(Join order, NodeIdentity identity) throws IOException {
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
        identityFile.join(order.clusterUid(), order.memberId(), newest);
        return new Reply.Done(view());
    }

    private @Nullable ClusterMembership ask(Join order, NodeIdentity identity, String address, List<String> problems) {
        try {
            Member.checkAddress(address);
            DiscoveryMessage.Answer answer = new DiscoveryMessage(order.clusterUid(), 0, identity.incarnation(), null)
                    .ask(address, lifecycle::ask);
            if (answer.clusterUid().equals(order.clusterUid()) && answer.configuration() != null) {
                return answer.configuration();
            }
            problems.add(address + " belongs to cluster " + answer.clusterUid());
        } catch (IOException | IllegalArgumentException e) {
            problems.add(address + ": " + e.getMessage());
        }
        return null;
    }

    /** Refuses a request that only a member can execute. */
    private Reply reads(String hint) {
        return Reply.conflict("read_replica", "this node is a read replica: " + hint, view().configuration());
    }

    @Override
    public Reply reconfigure(Change.Request order) {
        return asMember(running -> reconfigure(running, order));
    }

    private Reply reconfigure(NodeRuntime.Components running, Change.Request order) throws InterruptedException {
        return new Reconfiguration(running.loop(), running.watch())
                .order(order, new NewMemberCheck(discoveryMessage(), lifecycle::ask));
    }

    private DiscoveryMessage discoveryMessage() {
        NodeIdentity.Belonging own = identityFile.get().belonging();
        return new DiscoveryMessage(own.clusterUid(), own.self().value(), own.incarnation(), null);
    }

    @Override
    public Reply handOver(@Nullable Long memberId) {
        return asMember(running -> running.handOver().order(memberId, HandOver.TIMEOUT));
    }

    @Override
    public Reply prioritise(long memberId, int priority) {
        return asMember(running -> {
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
                    new Change.Request(current.id(), members, current.prepareQuorum(), current.acceptQuorum()));
        });
    }

    @Override
    public Reply takeSnapshot() {
        return withComponents(running -> {
            try {
                running.replicator().snapshots().take();
                Snapshots.Progress progress = running.replicator().snapshots().progress();
                return new Reply.Done(Map.of(
                        "appliedIndex", running.replicator().appliedIndex(),
                        "taking", progress.isTaking(),
                        "bytes", progress.servedBytes()));
            } catch (IOException refused) {
                return Reply.unavailable("no_snapshot", String.valueOf(refused.getMessage()));
            }
        });
    }

    @Override
    public Reply trim() {
        return withComponents(running -> {
            long goal = running.storeApplied(0);
            boolean _ = running.loop().trim(goal);
            var _ = running.watch().await(status -> status.compactedIndex() >= goal, TRIM_MAX);

            return new Reply.Done(Map.of(
                    "goal", goal, "trimmedIndex", running.watch().current().compactedIndex()));
        });
    }

    @Override
    public Reply drain(boolean drain) {
        nodeView.drain(drain);
        return withComponents(running -> {
            if (drain) {
                lifecycle.awaitStopDelay();
            }
            running.sqlServer().drain(drain);
            if (drain) {
                running.handOver().transferLeadership(HandOver.TIMEOUT);
                running.sqlServer().awaitNoSessions(DRAIN_MAX);
            }
            return new Reply.Done(
                    Map.of("draining", drain, "sessions", running.sqlServer().sessions()));
        });
    }

    @Override
    public synchronized Reply retire() {
        MembershipView view = view();
        return switch (view.state()) {
            case Joining -> new Reply.Done(view);
            case Voting -> Reply.conflict("votes", "this node is a member: reconfigure first", view.configuration());
            case Learner, Reading, Retired -> // A read replica joins again immediately.
                guarded(() -> {
                    lifecycle.retire();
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
        return withComponents(running -> {
            if (!running.replicator().report().canLead()) {
                return Reply.conflict(
                        "no_usable_data",
                        "this node's PostgreSQL has no usable data: nothing was changed; choose another member",
                        current);
            }
            var survivorCheck = new SurvivorCheck(discoveryMessage(), lifecycle::ask);
            Optional<Reply> objection = survivorCheck.objection(current, view.acceptedIndex());
            return objection.isPresent()
                    ? objection.get()
                    : new Reply.Done(lifecycle.recoverFromQuorumLoss(current.id()));
        });
    }

    @Override
    public Reply cancelWrite(long slot, boolean anyway) {
        return withComponents(running -> Reply.conflict(
                "not_slow",
                "slot " + slot
                        + " does not take a long time here, no command does; cancel a statement with pg_cancel_backend",
                running.configuration().current()));
    }

    @Override
    public Reply changeRole(RoleRequest wanted) {
        return asMember(running -> new CatalogChanges(running.sqlServer(), firstRole).apply(wanted));
    }

    @Override
    public Reply changeSchema(SchemaRequest wanted) {
        return asMember(running -> new CatalogChanges(running.sqlServer(), firstRole).apply(wanted));
    }

    @Override
    public Reply changeDatabase(DatabaseRequest wanted) {
        return asMember(running -> new CatalogChanges(running.sqlServer(), firstRole).apply(wanted));
    }

    @Override
    public Reply changeSuperuser(SuperuserRequest wanted) {
        return asMember(running -> new CatalogChanges(running.sqlServer(), firstRole).apply(wanted));
    }

    private Reply asMember(Order order) {
        return settings.isReader() ? reads("ask a member") : withComponents(order);
    }

    private Reply withComponents(Order order) {
        return lifecycle
                .components()
                .map(running -> guarded(() -> order.carryOut(running)))
                .orElseGet(() -> Reply.unavailable("not_running", "this node belongs to no cluster, or is starting"));
    }

    private static Reply guarded(Callable<Reply> order) {
        try {
            return order.call();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Reply.unavailable("stopping", "this node stops");
        } catch (Exception e) { // The administrator must get an answer after any failure.
            LOG.warn("A request to the admin API failed", e);
            return Reply.unavailable("failed", String.valueOf(e.getMessage()));
        }
    }
}
