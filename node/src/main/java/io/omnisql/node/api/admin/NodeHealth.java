package io.omnisql.node.api.admin;

import io.omnisql.admin.StandbyProgress;
import io.omnisql.node.cluster.transport.PeerTransport;
import io.omnisql.node.replication.Activity;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.health.Liveness;
import org.eclipse.microprofile.health.Readiness;

/** The health checks of the node. */
@Singleton
public class NodeHealth {
    private static final String NO_LEADER = "the member reaches no leader with a majority";

    private final NodeView view;

    @Inject
    NodeHealth(NodeView view) {
        this.view = view;
    }

    /** Fails only when the replica thread has ended. A restart of the process brings back neither a quorum nor PostgreSQL. */
    @Produces
    @Liveness
    HealthCheck liveness() {
        return () -> HealthCheckResponse.named("replica")
                .status(view.get()
                        .filter(watched -> watched.facts().loop().hasEnded())
                        .isEmpty())
                .build();
    }

    /**
     * Whether clients should be sent to this node. A member without a leader cannot know whether the others have one, so it is not ready
     * either. It still answers local reads, and {@code waitsForLeader} says that it lacks nothing else.
     */
    @Produces
    @Readiness
    HealthCheck readiness() {
        return () -> view.get()
                .map(this::report)
                .or(() -> view.gateway().map(gateway -> gateway.readiness(withWarnings(), view.isDraining())))
                .orElseGet(this::notStarted);
    }

    /** The data of a check cannot be a list, so each warning is a line. A warning leaves the node ready. */
    private HealthCheckResponseBuilder withWarnings() {
        var response = HealthCheckResponse.named("node");
        String lines = view.warnings().current().stream()
                .map(warning -> warning.kind() + ": " + warning.message())
                .collect(Collectors.joining("\n"));
        return lines.isEmpty() ? response : response.withData("warnings", lines);
    }

    private HealthCheckResponse notStarted() {
        var response = withWarnings().down().withData("started", false);
        view.startProblem().ifPresent(reason -> response.withData("problem", reason));
        view.standby().ifPresent(standby -> {
            StandbyProgress progress = standby.progress();
            Optional.ofNullable(progress.lagSeconds()).ifPresent(lag -> response.withData("lagSeconds", lag));
            response.withData("promotion", progress.promotion().name().toLowerCase(Locale.ROOT))
                    .withData("diskSizeBytes", standby.diskSizeBytes())
                    .withData("diskFreeBytes", standby.diskFreeBytes())
                    .status(standby.answersReads() && !view.isDraining());
        });
        return response.build();
    }

    private HealthCheckResponse report(NodeView.Watched watched) {
        var response = withWarnings();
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
        (waitsForLeader ? Optional.of(NO_LEADER) : problem).ifPresent(reason -> response.withData("problem", reason));
        return response.withData("postgres", postgres)
                .withData("member", member)
                .withData("reader", reader)
                .withData("draining", draining)
                .withData("sqlPort", sqlPort)
                .withData("caughtUp", caughtUp)
                .withData("waitsForPeers", waitsForPeers)
                .withData("waitsForLeader", waitsForLeader)
                .withData("waitsForSnapshot", waits)
                .withData("activity", StatusReport.text(activity))
                .withData("overloaded", facts.loop().isOverloaded())
                .withData("recentElections", facts.loop().elections().recent())
                .withData("diskSizeBytes", facts.watch().files().totalBytes())
                .withData("diskFreeBytes", facts.watch().files().usableBytes())
                .status(serves && !waitsForLeader)
                .build();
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
