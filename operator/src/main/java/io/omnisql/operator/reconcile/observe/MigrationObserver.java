package io.omnisql.operator.reconcile.observe;

import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.plan.migration.MigrationView;
import io.omnisql.operator.plan.migration.PreparedTransactions;
import io.omnisql.operator.reconcile.admin.NodeAdminClient;
import io.omnisql.operator.reconcile.admin.NodeRefusal;

/**
 * Observes what a migration from the old engine depends on. The admin API of old nodes does not show prepared transactions, so it counts
 * them as a client, with the first role.
 */
public final class MigrationObserver {
    private static final String QUERY = "SELECT pg_catalog.count(*) FROM pg_catalog.pg_prepared_xacts";

    private final NodeAdminClient admin;

    public MigrationObserver(NodeAdminClient admin) {
        this.admin = admin;
    }

    /** The state of the migration, for the planner. */
    public MigrationView observe(OmniSqlCluster cluster, Observation observation) {
        var unasked = new MigrationView(observation.readiness(), new PreparedTransactions.None());
        // With client certificates the HTTP port is closed.
        boolean asks = !unasked.oldPods(observation.view()).isEmpty()
                && !cluster.getSpec().tls().asksClients();
        return asks ? new MigrationView(observation.readiness(), prepared(cluster, observation)) : unasked;
    }

    private PreparedTransactions prepared(OmniSqlCluster cluster, Observation observation) {
        var leader = observation.leader();
        if (leader.isEmpty()) {
            return new PreparedTransactions.Unknown("no leader is known");
        }
        try {
            String role = cluster.getSpec().postgresql().owner();
            long count =
                    admin.count(leader.get(), role, observation.credentials().ownerPassword(), QUERY);
            return count == 0 ? new PreparedTransactions.None() : new PreparedTransactions.Open(count);
        } catch (NodeRefusal refusal) {
            return new PreparedTransactions.Unknown(String.valueOf(refusal.getMessage()));
        }
    }
}
