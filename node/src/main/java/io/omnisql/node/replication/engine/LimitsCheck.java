package io.omnisql.node.replication.engine;

import io.omnisql.base.concurrent.Periodic;
import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.node.replication.role.RoleMachine;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.postgres.server.ReplayLimits;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.jboss.logging.Logger;

/**
 * Lowers the limits that this node's PostgreSQL has inherited from a primary. A promotion keeps them, so a restart of one node after the
 * other would never lower them. The primary restarts in place when all members are configured lower, and the standbys follow it.
 */
final class LimitsCheck {
    private static final Logger LOG = Logger.getLogger(LimitsCheck.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration LOGIN_MAX = Duration.ofSeconds(5);
    private static final Duration RESTARTPOINT_MAX = Duration.ofMinutes(5);

    private final PostgresServer server;
    private final ReplayLimits limits;
    private final PeerCalls peers;
    private final NodeLog log;
    private final LocalDatabase database;
    private final RoleMachine machine;
    private final LimitRestarts asPrimary = new LimitRestarts();
    private final LimitRestarts asStandby = new LimitRestarts();

    LimitsCheck(Replicator.Parts parts, NodeLog log, LocalDatabase database, RoleMachine machine) {
        this.server = parts.server();
        this.limits = server.limits();
        this.peers = parts.peers();
        this.log = log;
        this.database = database;
        this.machine = machine;
    }

    void start(Periodic periodic) {
        periodic.start("limits-check", PERIOD, this::run);
    }

    private void run() {
        Map<String, Integer> inherited = limits.inherited();
        try {
            if (asPrimary.isDue(inherited, System.nanoTime()) && database.primary() != null) {
                lowerPrimary(inherited);
            }
            if (asStandby.isDue(inherited, System.nanoTime())
                    && database.standby() != null
                    && limits.isLowerAtPrimary()) {
                lowerStandby();
            }
        } catch (IOException e) {
            LOG.debugf("The limits could not be checked: cause=%s", e.getMessage());
        }
    }

    private void lowerPrimary(Map<String, Integer> inherited) throws IOException {
        if (areLowerAtAllMembers(inherited) && !hasPreparedTransactions()) {
            asPrimary.began(System.nanoTime());
            LOG.infof(
                    "The primary restarts, because all members have lower limits: names=%s attemptsLeft=%d",
                    inherited.keySet(), asPrimary.attemptsLeft());
            machine.restartPrimary();
        }
    }

    /** The checkpoint of the primary's restart precedes its new values. Earlier WAL may need the former ones. */
    private void lowerStandby() throws IOException {
        try (PostgresSession session = server.session(LOGIN_MAX)) {
            session.deadline(RESTARTPOINT_MAX);
            session.execute("CHECKPOINT");
        }
        asStandby.began(System.nanoTime());
        limits.release();
    }

    private boolean hasPreparedTransactions() throws IOException {
        return server.queries().single("SELECT EXISTS (TABLE pg_prepared_xacts)", row -> row.getBoolean(1));
    }

    /** A member that is configured as high as a value in force would bring it back with its promotion. */
    private boolean areLowerAtAllMembers(Map<String, Integer> inherited) throws IOException {
        for (NodeId member : log.status().configuration().replicas()) {
            for (Map.Entry<String, Integer> limit : inherited.entrySet()) {
                if (!member.equals(log.status().node())
                        && LimitCalls.configuredAt(peers, member, limit.getKey()) >= limit.getValue()) {
                    return false;
                }
            }
        }
        return true;
    }
}
