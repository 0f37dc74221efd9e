package io.omnisql.node.replication.engine;

import io.omnisql.base.concurrent.Periodic;
import io.omnisql.node.postgres.guard.StatisticsRefresh;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.session.cluster.Primary;
import java.io.IOException;
import java.time.Duration;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Runs a {@link StatisticsRefresh} in each term of this node, on a thread of its own. The term does not depend on it. */
final class NewPrimaryStatistics {
    private static final Logger LOG = Logger.getLogger(NewPrimaryStatistics.class);
    private static final Duration PERIOD = Duration.ofSeconds(2);

    /** The pause doubles after each pass that leaves work, so the last begins after more than an hour. */
    private static final int PASSES_MAX = 12;

    private final LocalDatabase database;
    private final StatisticsRefresh refresh;

    // Only the periodic thread uses these.
    private @Nullable Primary primary;
    private StatisticsRefresh.@Nullable Run run;
    private int passesLeft;
    private long nextPassNanos;

    NewPrimaryStatistics(PostgresServer server, LocalDatabase database) {
        this.database = database;
        this.refresh = new StatisticsRefresh(server.queries());
    }

    void start(Periodic periodic) {
        periodic.start("analyze", PERIOD, this::step);
    }

    private void step() {
        Primary current = database.primary();
        if (current == null || !current.equals(primary)) { // The first period belongs to the clients that reconnect.
            primary = current;
            run = null;
            passesLeft = PASSES_MAX;
            nextPassNanos = System.nanoTime();
        } else if (passesLeft > 0 && System.nanoTime() - nextPassNanos >= 0) {
            pass(current);
        }
    }

    private void pass(Primary current) {
        try {
            if (run == null) {
                run = refresh.begin(() -> current.equals(database.primary()));
            }
            if (run.advance()) {
                passesLeft = 0;
                return;
            }
        } catch (IOException e) {
            LOG.debugf("The new primary's tables cannot be analyzed now: cause=%s", e.getMessage());
        }
        nextPassNanos = System.nanoTime() + (PERIOD.toNanos() << (PASSES_MAX - passesLeft));
        if (--passesLeft == 0) {
            LOG.warn(
                    "Some tables stayed locked or have failed, so the new primary has not analyzed them. Run ANALYZE in each database");
        }
    }
}
