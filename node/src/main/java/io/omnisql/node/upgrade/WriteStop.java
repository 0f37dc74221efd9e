package io.omnisql.node.upgrade;

import io.omnisql.backup.leader.Refusal;
import io.omnisql.base.concurrent.Blocking;
import io.omnisql.node.backup.BackupRequest;
import io.omnisql.node.backup.Backups;
import io.omnisql.postgres.jdbc.JdbcSession;
import io.omnisql.postgres.server.Names;
import io.omnisql.session.cluster.Primary;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jboss.logging.Logger;

/** Ends the writes at the source, and lets the change feeds and the archive get the last ones. Only a stop of the primary undoes it. */
record WriteStop(UpgradeHost.Running node, Attempt attempt, Consumer<String> progress) {
    private static final Logger LOG = Logger.getLogger(WriteStop.class);
    private static final Duration TRANSACTIONS_MAX = Duration.ofSeconds(5);
    private static final Duration BARRIER_MAX = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(200);

    /** Throws {@link IOException} if the attempt must be given up. */
    void run() throws IOException {
        Primary primary = node.replicator().primary();
        if (primary == null) {
            throw new IOException("it no longer runs the primary");
        }
        progress.accept("running a checkpoint");
        try (JdbcSession session = node.postgres().queries().open(Names.MAINTENANCE_DATABASE, Maintenance.STEP_MAX)) {
            session.execute("CHECKPOINT");
        }
        progress.accept("waiting for open transactions");
        try {
            Blocking.await(node.sessions().hold(primary), TRANSACTIONS_MAX, "Transactions are open");
        } catch (IOException open) {
            LOG.info("Transactions are still open; the upgrade goes on and rolls them back");
        }
        Blocking.await(primary.barrier(), BARRIER_MAX, "the last writes were not decided");
        List<String> obstacles = MemberCheck.obstacles(node.postgres());
        if (!obstacles.isEmpty()) {
            throw new IOException(obstacles.getFirst());
        }
        awaitConsumers();
        if (node.backups().isPresent()) {
            awaitArchive(node.backups().get());
        }
    }

    private void awaitConsumers() throws IOException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(attempt.consumerTimeoutSeconds());
        for (ClientSlot slot : ClientSlot.all(node.postgres())) {
            progress.accept("waiting for the consumer of the slot " + slot.name());
            while (slot.hasUnreadChanges(node.postgres())) {
                if (System.nanoTime() - deadline >= 0 || Thread.currentThread().isInterrupted()) {
                    throw new IOException(slot.unreadProblem());
                }
                LockSupport.parkNanos(POLL.toNanos());
            }
        }
    }

    private void awaitArchive(Backups backups) throws IOException {
        progress.accept("archiving the last WAL");
        try {
            var _ = backups.askLeader(new BackupRequest.CreateRestorePoint(
                    "before-upgrade-" + Instant.now().getEpochSecond()));
        } catch (Refusal e) {
            throw new IOException("the last WAL was not archived: " + e.getMessage(), e);
        }
    }
}
