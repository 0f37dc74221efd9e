package io.omnisql.node.runtime;

import io.omnisql.base.concurrent.Periodic;
import io.omnisql.node.api.roles.AdminSession;
import io.omnisql.node.cluster.membership.HandOver;
import io.omnisql.node.postgres.guard.UnloggedRelations;
import io.omnisql.postgres.server.Names;
import io.omnisql.session.PgServer;
import io.omnisql.session.cluster.Replication;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Makes the unlogged relations of a leader of release 0.2.0 logged, before the handover of a rolling upgrade empties them. That leader
 * cannot pause its clients, so a transaction with an older snapshot can see such a table empty.
 */
record EarlierLeader(Replication replication, HandOver handOver, PgServer sessions) {
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(30);
    private static final Duration REWRITE_MAX = Duration.ofMinutes(30);

    /** Closes {@code periodic} when a leader of a later release has answered. */
    void start(Periodic periodic) {
        if (!replication.allowsUnlogged() && !replication.isReadReplica()) {
            periodic.startWithBackoff("earlier-leader", PERIOD, PAUSE_MAX, () -> check(periodic));
        }
    }

    private void check(Periodic periodic) throws IOException {
        switch (handOver.leaderRelease()) {
            case UNKNOWN -> {}
            case GUARDS_DATA -> periodic.close();
            case EARLIER -> logRelations();
        }
    }

    private void logRelations() throws IOException {
        if (replication.standby() == null) {
            return;
        }
        var relations = new UnloggedRelations(replication.queries());
        List<UnloggedRelations.Failure> failures = relations.log(relations.databases(), (_, database, statement) -> {
            long deadline = System.nanoTime() + REWRITE_MAX.toNanos();
            try (var leader = AdminSession.open(sessions, Names.SUPERUSER, database, deadline)) {
                var _ = leader.rows(statement);
            }
        });
        if (!failures.isEmpty()) {
            throw new IOException("The next handover empties the unlogged relations of the database %s: %s"
                    .formatted(
                            failures.getFirst().database(), failures.getFirst().cause()));
        }
    }
}
