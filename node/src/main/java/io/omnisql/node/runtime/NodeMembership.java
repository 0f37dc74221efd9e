package io.omnisql.node.runtime;

import io.omnisql.node.api.roles.RoleChanges;
import io.omnisql.node.cluster.membership.Change;
import io.omnisql.node.cluster.membership.ClusterMembership;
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
import io.omnisql.node.cluster.membership.Reply;
import io.omnisql.node.cluster.membership.RoleRequest;
import io.omnisql.node.cluster.membership.SchemaRequest;
import io.omnisql.node.cluster.membership.SurvivorCheck;
import io.omnisql.node.postgres.Names;
import io.omnisql.node.replication.snapshot.Snapshots;
import io.omnisql.node.runtime.recovery.QuorumLossRecovery;
import io.omnisql.node.runtime.settings.ClusterSettings;
import io.omnisql.omnipaxos.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Executes the requests of the admin API in every state of the node. */
final class NodeMembership implements MembershipAdmin {
    private static final Logger LOG = Logger.getLogger(NodeMembership.class);
    private static final Duration DRAIN_MAX = Duration.ofSeconds(20);
    private static final Duration TRIM_MAX = Duration.ofSeconds(5);
    private static final String ASK_A_MEMBER = "ask a member";

    private final ClusterSettings settings;
    private final IdentityFile identityFile;
    private final Lifecycle lifecycle;
    private final FirstRole firstRole;
    private final String version;

    /** The lifecycle operations that the admin API needs. */
    interface Lifecycle {
        /** The running components; empty while the node starts, stops or waits for a cluster. */
        Optional<NodeRuntime.Components> components();

        /** Sends discovery requests to nodes that are not peers. */
        DiscoveryMessage.Asking asking();

        /** Makes the node unready, or ready again. */
        void drain(boolean drain);

        /** Waits until load balancers have seen that the node is not ready, as when the node stops. */
        void awaitStopDelay() throws InterruptedException;

        /** Whether an administrator has made the node unready. */
        boolean isDraining();

        /** Stops all components, archives the data and waits for a cluster again. */
        void retire() throws IOException;

        /** Stops all components, turns this node into a new cluster and starts them again. */
        QuorumLossRecovery.Outcome recoverFromQuorumLoss(long configurationId) throws IOException;
    }

    NodeMembership(
            ClusterSettings settings,
            IdentityFile identityFile,
            Lifecycle lifecycle,
            FirstRole firstRole,
            String version) {
        this.settings = settings;
        this.identityFile = identityFile;
        this.lifecycle = lifecycle;
        this.firstRole = firstRole;
        this.version = version;
    }

    @Override
    public MembershipView view() {
        NodeIdentity identity = identityFile.get();
        Optional<NodeRuntime.Components> components = lifecycle.components();
        Status status = components.map(running -> running.loop().status()).orElse(null);
        ClusterMembership membership = components
                .map(running -> running.membership().configuration().current())
                .orElseGet(() -> identity.beginning() == null
                        ? null
                        : identity.beginning().configuration());
        return new MembershipView(
                identity.clusterUid(),
                identity.memberId(),
                identity.incarnation(),
                state(identity, membership, status),
                settings.address(),
                membership,
                status == null || status.leader() == null
                        ? null
                        : status.leader().value(),
                status == null ? 0 : status.acceptedIndex(),
                status == null ? 0 : status.decidedIndex(),
                components.map(running -> running.replicator().appliedIndex()).orElse(0L),
                status == null ? 0 : status.compactedIndex(),
                components
                        .map(running -> running.membership().progress().isCaughtUp())
                        .orElse(false),
                components
                        .map(running -> running.membership().progress().lagEntries())
                        .orElse(0L),
                lifecycle.isDraining(),
                identity.belongs(),
                status != null && status.isConfigurationConfirmed(),
                version);
    }

    private static State state(NodeIdentity identity, @Nullable ClusterMembership membership, @Nullable Status status) {
        if (identity.memberId() == null || membership == null) {
            return State.Joining;
        }
        boolean votes = status == null || status.role() != Status.Role.LEARNER;
        return State.of(membership, identity.memberId(), votes);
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
                    .ask(address, lifecycle.asking());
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
        if (settings.isReader()) {
            return reads(ASK_A_MEMBER);
        }
        return withComponents(components ->
                guarded(() -> components.membership().reconfiguration().order(order, newMemberCheck())));
    }

    private NewMemberCheck newMemberCheck() {
        return new NewMemberCheck(discoveryMessage(), lifecycle.asking());
    }

    private DiscoveryMessage discoveryMessage() {
        NodeIdentity.Belonging own = identityFile.get().belonging();
        return new DiscoveryMessage(own.clusterUid(), own.self().value(), own.incarnation(), null);
    }

    @Override
    public Reply handOver(@Nullable Long memberId) {
        if (settings.isReader()) {
            return reads(ASK_A_MEMBER);
        }
        return withComponents(
                components -> guarded(() -> components.membership().handOver().order(memberId, HandOver.TIMEOUT)));
    }

    @Override
    public Reply prioritise(long memberId, int priority) {
        if (settings.isReader()) {
            return reads(ASK_A_MEMBER);
        }
        return withComponents(components -> guarded(() -> {
            ClusterMembership current = components.membership().configuration().current();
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
            return components
                    .membership()
                    .reconfiguration()
                    .order(
                            new Change.Request(current.id(), members, current.prepareQuorum(), current.acceptQuorum()),
                            newMemberCheck());
        }));
    }

    @Override
    public Reply takeSnapshot() {
        return withComponents(components -> guarded(() -> {
            try {
                Snapshots.Progress progress = take(components.replicator().snapshots());
                return new Reply.Done(Map.of(
                        "appliedIndex", components.replicator().appliedIndex(),
                        "taking", progress.isTaking(),
                        "bytes", progress.servedBytes()));
            } catch (IOException refused) {
                return Reply.unavailable("no_snapshot", String.valueOf(refused.getMessage()));
            }
        }));
    }

    private static Snapshots.Progress take(Snapshots snapshots) throws IOException {
        snapshots.take();
        return snapshots.progress();
    }

    @Override
    public Reply trim() {
        return withComponents(components -> guarded(() -> {
            long goal = components.replicator().storeApplied();
            boolean _ = components.loop().trim(goal);
            Optional<Status> trimmed =
                    components.membership().watch().await(status -> status.compactedIndex() >= goal, TRIM_MAX);
            Status now = components.loop().status();
            return new Reply.Done(Map.of(
                    "goal",
                    goal,
                    "trimmedIndex",
                    trimmed.or(() -> Optional.ofNullable(now))
                            .map(Status::compactedIndex)
                            .orElse(0L)));
        }));
    }

    @Override
    public Reply drain(boolean drain) {
        lifecycle.drain(drain);
        return withComponents(components -> guarded(() -> {
            if (drain) {
                lifecycle.awaitStopDelay();
            }
            components.sqlServer().drain(drain);
            if (drain) {
                components.membership().handOver().transferLeadership(HandOver.TIMEOUT);
                components.sqlServer().awaitNoSessions(DRAIN_MAX);
            }
            return new Reply.Done(
                    Map.of("draining", drain, "sessions", components.sqlServer().sessions()));
        }));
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
        return withComponents(components -> guarded(() -> {
            if (!components.replicator().canLead()) {
                return Reply.conflict(
                        "no_usable_data",
                        "this node's PostgreSQL has no usable data: nothing was changed; choose another member",
                        current);
            }
            var survivorCheck = new SurvivorCheck(discoveryMessage(), lifecycle.asking());
            Optional<Reply> objection = survivorCheck.objection(current, view.acceptedIndex());
            return objection.isPresent()
                    ? objection.get()
                    : new Reply.Done(lifecycle.recoverFromQuorumLoss(current.id()));
        }));
    }

    /** Writes run only on the primary, where pg_cancel_backend ends them. No entry of the log can take long. */
    @Override
    public Reply cancelWrite(long slot, boolean anyway) {
        return withComponents(components -> Reply.conflict(
                "not_slow",
                "slot " + slot
                        + " does not take a long time here, no command does; cancel a statement with pg_cancel_backend",
                components.membership().configuration().current()));
    }

    @Override
    public Reply changeRole(RoleRequest wanted) {
        if (settings.isReader()) {
            return reads(ASK_A_MEMBER);
        }
        return withComponents(
                components -> guarded(() -> new RoleChanges(components.sqlServer(), firstRole.name()).apply(wanted)));
    }

    @Override
    public Reply changeSchema(SchemaRequest wanted) {
        if (settings.isReader()) {
            return reads(ASK_A_MEMBER);
        }
        return withComponents(components ->
                guarded(() -> new RoleChanges(components.sqlServer(), firstRole.name()).apply(wanted, Names.DATABASE)));
    }

    private Reply withComponents(Function<NodeRuntime.Components, Reply> order) {
        return lifecycle
                .components()
                .map(order)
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
