package io.omnisql.operator.reconcile;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.omnisql.operator.reconcile.admin.NodeAdminClient;
import io.omnisql.operator.reconcile.kubernetes.ClientRetries;

/** The components that only the reconciler of clusters uses. */
public final class ClusterParts {
    final StepPlanner planner;
    final StepExecutor executor;
    final StatusReporter reporter;

    private ClusterParts(KubernetesClient client, NodeAdminClient admin, ReconcilerParts shared) {
        this.planner = new StepPlanner(client, admin, shared.observer(), shared.images());
        this.executor = new StepExecutor(ClientRetries.limited(client), admin, shared);
        this.reporter = new StatusReporter(ClientRetries.limited(client), shared);
    }

    /** Creates the components. */
    public static ClusterParts of(KubernetesClient client, NodeAdminClient admin, ReconcilerParts shared) {
        return new ClusterParts(client, admin, shared);
    }
}
