package io.omnisql.node.api.admin;

import io.omnisql.node.replication.ReplicationState;
import io.omnisql.omnipaxos.Status;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.Optional;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.health.Readiness;
import org.jspecify.annotations.Nullable;

/**
 * Whether clients should be sent to this node. A missing quorum does not make a node unready: local reads still work, and the loss of all
 * nodes at once would help nobody.
 */
@Readiness
@Singleton
public class NodeReadiness implements HealthCheck {
    private final NodeView view;

    @Inject
    NodeReadiness(NodeView view) {
        this.view = view;
    }

    @Override
    public HealthCheckResponse call() {
        var response = HealthCheckResponse.named("node");
        return view.get()
                .map(watched -> report(watched, view.isDraining(), response))
                .orElseGet(() -> response.down().withData("started", false).build());
    }

    private static HealthCheckResponse report(
            NodeView.Watched watched, boolean draining, HealthCheckResponseBuilder response) {
        NodeFacts facts = watched.facts();
        Status status = facts.loop().status();
        ReplicationState.Activity activity = facts.state().activity();
        Optional<String> problem = facts.state().problem();
        boolean postgres = watched.postgres().isReady(activity, System.nanoTime()) && problem.isEmpty();
        boolean reader = facts.replication().isReadReplica();
        boolean caughtUp = reader ? facts.outside().hasCaughtUp() : isCaughtUp(watched, status);
        boolean waits = facts.outside().snapshots().isFetching();
        boolean sqlPort = facts.sqlServer().isOpen();
        boolean member = status != null && status.role() != Status.Role.LEARNER;
        problem.ifPresent(reason -> response.withData("problem", reason));
        return response.withData("postgres", postgres)
                .withData("member", member)
                .withData("reader", reader)
                .withData("draining", draining)
                .withData("sqlPort", sqlPort)
                .withData("caughtUp", caughtUp)
                .withData("applies", problem.isEmpty())
                .withData("waitsForSnapshot", waits)
                .withData("agreesWithPeers", true) // Nodes are physical copies. Scripts may still read this name.
                .withData("activity", StatusReport.text(activity))
                .status(postgres && sqlPort && caughtUp && !waits && (member || reader) && !draining)
                .build();
    }

    private static boolean isCaughtUp(NodeView.Watched watched, @Nullable Status status) {
        return status != null
                && watched.caughtUp()
                        .isReached(
                                status.decidedIndex(),
                                watched.facts().replication().appliedIndex());
    }
}
