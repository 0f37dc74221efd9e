package io.omnisql.node.replication.engine;

import io.omnisql.base.concurrent.Idleness;
import io.omnisql.base.concurrent.Periodic;
import io.omnisql.node.postgres.guard.ReplayGuard;
import io.omnisql.node.postgres.guard.TemporaryFileGuard;
import io.omnisql.node.replication.decided.WalProgress;
import io.omnisql.postgres.server.CrashReport;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.session.cluster.FailureCauses;
import java.io.IOException;
import java.time.Duration;
import org.jboss.logging.Logger;

/** Runs the guards that keep one client's request from stopping this node's PostgreSQL. */
final class ClientGuards implements FailureCauses {
    private static final Logger LOG = Logger.getLogger(ClientGuards.class);

    /** A query must not be able to fill the reserve of the disk within it. */
    private static final Duration PERIOD = Duration.ofMillis(100);

    /** The period while no query could fill the free space within it. */
    private static final Duration IDLE_PERIOD = Duration.ofMillis(500);

    private static final long IDLE_FREE_BYTES_MIN = 3L << 30;

    private final PostgresServer server;
    private final LocalDatabase database;
    private final WalProgress progress;
    private final TemporaryFileGuard temporaryFiles;
    private final ReplayGuard replay;
    private final Idleness idleness = new Idleness();

    ClientGuards(PostgresServer server, LocalDatabase database, WalProgress progress) {
        this.server = server;
        this.database = database;
        this.progress = progress;
        this.temporaryFiles = new TemporaryFileGuard(server);
        this.replay = new ReplayGuard(server.queries());
    }

    void start(Periodic periodic) {
        periodic.start("client-guards", PERIOD, idleness, IDLE_PERIOD, this::run);
    }

    private void run() {
        try {
            if (database.hasAcceptedSessions() && server.files().usableBytes() < IDLE_FREE_BYTES_MIN) {
                idleness.end();
                temporaryFiles.run();
            }
            if (database.standby() != null) {
                replay.run(database.replayed(), progress.durable().point().end());
            }
        } catch (IOException e) {
            LOG.debugf("The clients' requests could not be checked: cause=%s", e.getMessage());
        }
    }

    @Override
    public CrashReport crashReport() {
        try {
            return server.log().crashReport();
        } catch (IOException nodeStops) {
            return new CrashReport();
        }
    }

    @Override
    public boolean takeCancellation(int processId) {
        return temporaryFiles.takeCancellation(processId);
    }
}
