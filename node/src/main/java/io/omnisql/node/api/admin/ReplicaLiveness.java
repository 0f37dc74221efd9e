package io.omnisql.node.api.admin;

import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Liveness;

/**
 * Fails only when the replica thread has ended, because only then can a restart of the process help. A restart brings back neither a
 * quorum nor PostgreSQL.
 */
@Liveness
@Singleton
public class ReplicaLiveness implements HealthCheck {
    private final NodeView view;

    @Inject
    ReplicaLiveness(NodeView view) {
        this.view = view;
    }

    @Override
    public HealthCheckResponse call() {
        boolean hasEnded =
                view.get().map(watched -> watched.facts().loop().hasEnded()).orElse(false);
        return HealthCheckResponse.named("replica").status(!hasEnded).build();
    }
}
