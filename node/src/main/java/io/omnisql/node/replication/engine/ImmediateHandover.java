package io.omnisql.node.replication.engine;

import io.omnisql.base.concurrent.Blocking;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.session.cluster.ClientSessions;
import io.omnisql.session.cluster.Primary;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/**
 * Hands the leadership over without a checkpoint. The primary finishes its transactions, and is then deposed as in a failover. Its WAL is
 * usually all decided by then, so it needs no rewind. Thread-safe.
 */
final class ImmediateHandover {
    private static final Logger LOG = Logger.getLogger(ImmediateHandover.class);

    /** Enough for a few flushes of a slow disk. */
    private static final Duration FINISH_MAX = Duration.ofSeconds(5);

    private static final Duration TRANSFER_RETRY = Duration.ofMillis(100);
    private static final int TRANSFERS_MAX = 50;

    private final NodeLog log;
    private final LocalDatabase database;
    private final Supplier<ClientSessions> sessions;
    private final Consumer<NodeId> planned;
    private final AtomicBoolean isRunning = new AtomicBoolean();

    /**
     * @param planned starts a handover with a clean stop, which alone keeps the rows of unlogged tables
     */
    ImmediateHandover(
            NodeLog log, LocalDatabase database, Supplier<ClientSessions> sessions, Consumer<NodeId> planned) {
        this.log = log;
        this.database = database;
        this.sessions = sessions;
        this.planned = planned;
    }

    /** Does not block. Does nothing unless this node runs the primary, or while an earlier handover runs. */
    void begin(NodeId successor) {
        Primary primary = database.primary();
        if (primary != null && isRunning.compareAndSet(false, true)) {
            var _ = Thread.ofVirtual().name("immediate-handover").start(() -> {
                try {
                    handOver(primary, successor);
                } finally {
                    isRunning.set(false);
                }
            });
        }
    }

    private void handOver(Primary primary, NodeId successor) {
        if (!database.unlogged().mayHaveWork()) {
            finishTransactions(primary);
            if (!database.unlogged().mayHaveWork()) { // One of those transactions may have created such a table.
                database.dismissClients(primary, Duration.ZERO);
                transfer(primary, successor);
                return;
            }
        }
        planned.accept(successor);
    }

    private void finishTransactions(Primary primary) {
        try {
            var _ = Blocking.await(
                    sessions.get().settle(primary, new CompletableFuture<>(), FINISH_MAX),
                    FINISH_MAX.plusSeconds(1),
                    "Transactions are open");
            Blocking.await(primary.barrier(), FINISH_MAX, "WAL is undecided");
        } catch (IOException unfinished) {
            LOG.infof("The leader hands over before its work has ended: cause=%s", unfinished.getMessage());
        }
    }

    /** Only the end of the term releases the held transactions, so the primary restarts if nobody takes over. */
    private void transfer(Primary primary, NodeId successor) {
        for (int attempt = 0; attempt < TRANSFERS_MAX && primary.equals(database.primary()); attempt++) {
            log.transferLeadership(successor);
            LockSupport.parkNanos(TRANSFER_RETRY.toNanos());
        }
        if (primary.equals(database.primary())) {
            LOG.warnf("The successor has not taken over, so the primary restarts: successor=%s", successor);
            database.reportHung();
        }
    }
}
