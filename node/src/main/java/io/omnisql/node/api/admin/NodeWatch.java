package io.omnisql.node.api.admin;

import io.omnisql.base.concurrent.Periodic;
import io.omnisql.base.concurrent.Timers;
import io.omnisql.node.log.replica.LogActivity;
import io.omnisql.node.log.replica.LogActivity.DiskUse;
import io.omnisql.node.log.replica.LogActivity.Retained;
import io.omnisql.node.replication.engine.Replicator;
import io.omnisql.postgres.jdbc.Queries;
import io.omnisql.postgres.server.DataFolder;
import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import java.time.Duration;
import org.jboss.logging.Logger;

/** Measures PostgreSQL and the log every few seconds. Status and metrics read the results and never wait. */
public final class NodeWatch {
    private static final Logger LOG = Logger.getLogger(NodeWatch.class);
    private static final Duration PERIOD = Duration.ofSeconds(2);
    private static final Duration PERIOD_WITHOUT_POSTGRES = Duration.ofMillis(200);
    private static final String QUERY = """
            SELECT current_setting('server_version'), (SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'client backend'),
                   max(age(datfrozenxid)), max(mxid_age(datminmxid))
              FROM pg_database WHERE datconnlimit <> -2""";

    private final Queries postgres;
    private final DataFolder files;
    private final Replicator replication;
    private final LogActivity log;
    private final DatabaseSize size = new DatabaseSize(System::nanoTime);
    private long dueNanos = System.nanoTime();
    private volatile Answer answer = new Answer("unknown", 0, 0, 0, 0);
    private volatile DiskUse diskUse = new DiskUse(0, 0);
    private volatile Retained retained = new Retained(0, 0);

    /** The size of the clients' databases on this disk, the client backends including the node's own, and the ages of the oldest ids. */
    record Answer(String version, long databaseBytes, long sessions, long transactionIdAge, long multixactIdAge) {}

    /** Measures nothing before {@link #start}. */
    public NodeWatch(PostgresServer postgres, Replicator replication, LogActivity log) {
        this.postgres = postgres.queries();
        this.files = postgres.files();
        this.replication = replication;
        this.log = log;
    }

    /** PostgreSQL's latest answer. */
    Answer answer() {
        return answer;
    }

    DataFolder files() {
        return files;
    }

    DiskUse diskUse() {
        return diskUse;
    }

    Retained retained() {
        return retained;
    }

    /** Measures from now on, until {@code periodic} is closed. */
    public void start(Periodic periodic) {
        periodic.start("node-watch", PERIOD_WITHOUT_POSTGRES, replication.idleness(), PERIOD, this::measure);
    }

    private void measure() {
        if (System.nanoTime() - dueNanos < 0) {
            return;
        }
        try {
            diskUse = log.diskUse();
            retained = log.retained();
            if (replication.primary() != null || replication.standby() != null) {
                dueNanos = System.nanoTime() + Timers.about(PERIOD).toNanos();
                long bytes = size.bytes(postgres, replication.appliedIndex());
                answer = postgres.single(
                        QUERY,
                        row -> new Answer(row.getString(1), bytes, row.getLong(2), row.getLong(3), row.getLong(4)));
            }
        } catch (IOException e) { // Replication reports a PostgreSQL that fails.
            LOG.debugf("The figures of the status stay as they are: cause=%s", e.getMessage());
        }
    }
}
