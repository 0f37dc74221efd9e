package io.omnisql.node.api.admin;

import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Gives status, health and metrics access to the node. Empty until the node begins to start. */
@Singleton
public class NodeView {
    private final NodeMetrics metrics;
    private volatile @Nullable Watched watched;
    private volatile boolean draining;

    @Inject
    NodeView(NodeMetrics metrics) {
        this.metrics = metrics;
    }

    /** A node, and what its readiness depends on from earlier checks. */
    record Watched(NodeFacts facts, CaughtUp caughtUp, PostgresReadiness postgres) {}

    /** Reports this node in status, readiness and metrics from now on. Called again when another node replaces it in this process. */
    public void open(NodeFacts facts) {
        watched = new Watched(facts, new CaughtUp(), new PostgresReadiness());
        metrics.bind(facts);
    }

    /** The node stops: from now on it is not ready and has no status. */
    public void close() {
        watched = null;
    }

    /** The members of the cluster have changed. */
    public void membersChanged() {
        Watched seen = watched;
        if (seen != null) {
            metrics.bindPeers(seen.facts);
        }
    }

    /** Sets whether clients should use other nodes. */
    public void drain(boolean drain) {
        draining = drain;
    }

    /** Whether clients should use other nodes. */
    public boolean isDraining() {
        return draining;
    }

    Optional<Watched> get() {
        return Optional.ofNullable(watched);
    }
}
