package io.omnisql.node.replication.engine;

import io.omnisql.base.concurrent.Idleness;
import io.omnisql.base.concurrent.Periodic;
import io.omnisql.base.health.Warning;
import io.omnisql.node.postgres.guard.SubscriptionGuard;
import io.omnisql.node.postgres.guard.WorkerGuard;
import io.omnisql.node.replication.primary.RunningPrimary;
import io.omnisql.node.replication.slots.LogicalSlots;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.session.cluster.Primary;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Runs the guards of clients' subscriptions and replication slots as the role of this node's PostgreSQL requires. */
final class LogicalReplicationGuards {
    private static final Logger LOG = Logger.getLogger(LogicalReplicationGuards.class);

    /** Short, because a failover disables a subscription that is younger. */
    private static final Duration PERIOD = Duration.ofMillis(200);

    /** New subscriptions and barriers write WAL, and so end the idleness. */
    private static final Duration IDLE_PERIOD = Duration.ofSeconds(2);

    private static final Duration SLOT_PERIOD = Duration.ofSeconds(1);

    /** A slot keeps no more WAL while none is written. */
    private static final Duration IDLE_SLOT_PERIOD = Duration.ofSeconds(10);

    private final PostgresServer server;
    private final LocalDatabase database;
    private final WorkerGuard workers;

    /** That of the last primary. */
    private volatile SubscriptionGuard subscriptions;

    /** Only the thread that controls PostgreSQL uses it. */
    private @Nullable RunningPrimary checked;

    LogicalReplicationGuards(PostgresServer server, LocalDatabase database) {
        this.server = server;
        this.database = database;
        this.workers = new WorkerGuard(server);
        this.subscriptions = new SubscriptionGuard(server);
    }

    void start(Periodic periodic, Idleness idleness) {
        periodic.start("subscription-guard", PERIOD, idleness, IDLE_PERIOD, this::secureSubscriptions);
        periodic.start("slot-guard", SLOT_PERIOD, idleness, IDLE_SLOT_PERIOD, this::dropHarmfulSlots);
        periodic.start("subscription-workers", PERIOD, idleness, IDLE_PERIOD, this::restartWorkers);
    }

    /** The primary streams its WAL. If it is a new one, it has admitted no client yet. */
    void streamStarted() {
        RunningPrimary primary = database.running();
        if (Objects.equals(primary, checked)) {
            return;
        }
        checked = primary;
        subscriptions = new SubscriptionGuard(server);
        try {
            // A promotion has changed when the workers of subscriptions restart.
            server.queries().execute("SELECT pg_reload_conf()");
            subscriptions.disableUnsecured();
        } catch (IOException e) {
            LOG.warnf("The new primary's subscriptions could not be checked, retrying: cause=%s", e.getMessage());
        }
    }

    /** What needs a person. Does not block. */
    List<Warning> warnings() {
        List<Warning> ofSubscriptions = database.primary() == null ? List.of() : subscriptions.warnings();
        return Stream.concat(database.slots().warnings().stream(), ofSubscriptions.stream())
                .toList();
    }

    /** See {@link LogicalSlots#awaitEnd}. */
    void awaitEnd() throws InterruptedException {
        database.slots().awaitEnd();
    }

    private void secureSubscriptions() {
        try {
            if (database.primary() != null) {
                subscriptions.secure();
            }
        } catch (IOException e) {
            LOG.debugf("Subscriptions could not be checked: cause=%s", e.getMessage());
        }
    }

    /** Has a thread of its own, so that a locked subscription does not let a slot fill the disk. */
    private void dropHarmfulSlots() {
        try {
            // A starting primary restores its slots first.
            if (database.hasAcceptedSessions() && (database.running() != null || database.standby() != null)) {
                database.slots().dropHarmful();
            }
        } catch (IOException e) {
            LOG.debugf("Slots could not be checked: cause=%s", e.getMessage());
        }
    }

    /** Has a thread of its own, so that nothing prolongs the one period in which workers restart. */
    private void restartWorkers() {
        try {
            workers.forbidRestarts();
            Primary primary = database.primary();
            if (primary != null) {
                workers.allowRestarts(primary::barrier);
            }
        } catch (IOException e) {
            LOG.debugf("The workers of subscriptions are not restarted now: cause=%s", e.getMessage());
        }
    }
}
