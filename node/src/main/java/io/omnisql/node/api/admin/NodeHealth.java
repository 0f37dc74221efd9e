package io.omnisql.node.api.admin;

import io.omnisql.admin.StandbyProgress;
import io.omnisql.node.cluster.transport.PeerTransport;
import io.omnisql.node.replication.Activity;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The health checks of the node. */
final class NodeHealth {
    private static final String NO_LEADER = "the member reaches no leader with a majority";

    private final NodeView view;

    NodeHealth(NodeView view) {
        this.view = view;
    }

    /** Fails only when the replica thread has ended. A restart of the process brings back neither a quorum nor PostgreSQL. */
    Health.Check liveness() {
        boolean hasEnded =
                view.get().filter(watched -> watched.facts().loop().hasEnded()).isPresent();
        return Health.Check.of("replica", !hasEnded, Map.of());
    }

    /**
     * Whether clients should be sent to this node. A member without a leader cannot know whether the others have one, so it is not ready
     * either. It still answers local reads, and {@code waitsForLeader} says that it lacks nothing else.
     */
    Health.Check readiness() {
        Map<String, Object> data = new LinkedHashMap<>();
        addWarnings(data);
        boolean isReady = view.get()
                .map(watched -> isMemberReady(watched, data))
                .or(() -> view.gateway().map(gateway -> gateway.isReady(data, view.isDraining())))
                .orElseGet(() -> isStandbyReady(data));
        return Health.Check.of("node", isReady, data);
    }

    /** The data of a check cannot be a list, so each warning is a line. A warning leaves the node ready. */
    private void addWarnings(Map<String, Object> data) {
        String lines = view.warnings().current().stream()
                .map(warning -> warning.kind() + ": " + warning.message())
                .collect(Collectors.joining("\n"));
        if (!lines.isEmpty()) {
            data.put("warnings", lines);
        }
    }

    /** A node that has not started can be ready only as a standby cluster. */
    private boolean isStandbyReady(Map<String, Object> data) {
        data.put("started", false);
        view.startProblem().ifPresent(reason -> data.put("problem", reason));
        var standby = view.standby().orElse(null);
        if (standby == null) {
            return false;
        }
        StandbyProgress progress = standby.progress();
        Optional.ofNullable(progress.lagSeconds()).ifPresent(lag -> data.put("lagSeconds", lag));
        data.put("promotion", progress.promotion().name().toLowerCase(Locale.ROOT));
        data.put("diskSizeBytes", standby.diskSizeBytes());
        data.put("diskFreeBytes", standby.diskFreeBytes());
        return standby.answersReads() && !view.isDraining();
    }

    private boolean isMemberReady(NodeView.Watched watched, Map<String, Object> data) {
        boolean draining = view.isDraining();
        NodeFacts facts = watched.facts();
        Status status = facts.status();
        Activity activity = facts.replicator().report().activity();
        Optional<String> problem = facts.replicator().report().problem();
        boolean postgres = watched.postgres().isReady(activity, System.nanoTime()) && problem.isEmpty();
        boolean reader = facts.replicator().isReadReplica();
        boolean caughtUp = reader
                ? facts.progress().wasCaughtUp()
                : watched.caughtUp()
                        .isReached(status.decidedIndex(), facts.replicator().appliedIndex());
        boolean waits = facts.replicator().snapshots().progress().isFetching();
        boolean sqlPort = facts.sqlServer().isOpen();
        boolean member = status.role() != Status.Role.LEARNER;
        boolean waitsForPeers = postgres && member && !hasContact(watched, status);
        boolean serves = postgres && sqlPort && caughtUp && !waitsForPeers && !waits && (member || reader) && !draining;
        boolean waitsForLeader = serves && facts.replicator().lacksLeader();
        (waitsForLeader ? Optional.of(NO_LEADER) : problem).ifPresent(reason -> data.put("problem", reason));

        data.put("postgres", postgres);
        data.put("member", member);
        data.put("reader", reader);
        data.put("draining", draining);
        data.put("sqlPort", sqlPort);
        data.put("caughtUp", caughtUp);
        data.put("waitsForPeers", waitsForPeers);
        data.put("waitsForLeader", waitsForLeader);
        data.put("waitsForSnapshot", waits);
        data.put("activity", StatusReport.text(activity));
        data.put("overloaded", facts.loop().isOverloaded());
        data.put("recentElections", facts.loop().elections().recent());
        data.put("diskSizeBytes", facts.watch().files().totalBytes());
        data.put("diskFreeBytes", facts.watch().files().usableBytes());
        return serves && !waitsForLeader;
    }

    private static boolean hasContact(NodeView.Watched watched, Status status) {
        PeerTransport transport = watched.facts().transport();
        List<NodeId> others = watched.facts().peers().get();
        if (!others.stream().allMatch(transport::hasDialled)) {
            return watched.contact().isSettled(System.nanoTime());
        }
        List<NodeId> reached =
                transport.connectedPeers().stream().filter(others::contains).toList();
        int reachedBack = (int) reached.stream().filter(transport::isReachedBy).count();
        return watched.contact()
                .isMade(others.size() + 1, reached.size(), reachedBack, status.phase(), System.nanoTime());
    }
}
