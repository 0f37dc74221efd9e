package io.omnisql.node.apply;

import io.omnisql.node.apply.TransactionSteps.Step;
import io.omnisql.node.changes.Change.SequencePosition;
import io.omnisql.node.pgclient.PostgresError;
import io.omnisql.node.transaction.PreparedLocks;
import io.omnisql.node.transaction.PreparedRefusal;
import io.omnisql.node.transaction.TransactionCoordinator;
import io.omnisql.node.transaction.TransactionEntry.Finish;
import io.omnisql.node.transaction.TransactionEntry.Prepare;
import io.omnisql.node.transaction.TransactionEpoch;
import java.io.IOException;
import java.util.List;
import org.jboss.logging.Logger;

/**
 * Applies the entries of clients' prepared transactions (decision 21). Every node stores them. Only the executor's PostgreSQL has them as prepared
 * transactions with locks. Used by the applier's thread only.
 */
final class PreparedSteps {
    private static final Logger LOG = Logger.getLogger(PreparedSteps.class);

    private final TransactionCoordinator coordinator;
    private final PreparedLocks locks;
    private final AppliedLedger ledger;
    private final ReplaySessions replay;

    PreparedSteps(TransactionCoordinator coordinator, AppliedLedger ledger, ReplaySessions replay) {
        this.coordinator = coordinator;
        this.locks = coordinator.preparedLocks();
        this.ledger = ledger;
        this.replay = replay;
    }

    void prepare(Prepare entry, Step step) throws IOException {
        ledger.recordWith(step.record(ledger), pipeline -> PreparedTable.insert(pipeline, entry));
        if (step.own() != null) {
            locks.prepared(entry.gid());
            coordinator.ended(step.own());
        }
    }

    void finish(Finish finish, Step step, TransactionEpoch epoch)
            throws IOException, LocalFailureException, InterruptedException {
        Prepare entry = read(finish.gid(), epoch);
        boolean isHeld = locks.holds(entry.gid());
        ledger.gatherProgress();
        if (!finish.commits()) {
            ledger.recordWith(step.record(ledger), pipeline -> PreparedTable.delete(pipeline, entry));
            if (isHeld) {
                TransactionSteps.await(coordinator.sessionOf(entry).abort(PreparedRefusal.MISSING.error(entry.gid())));
            }
        } else if (isHeld) {
            TransactionSteps.await(coordinator
                    .sessionOf(entry)
                    .commit(ledger.committed(
                            step.outcome(), step.after(), entry.transaction().sequences())));
        } else {
            replay.commit(entry, step.record(ledger));
        }
        locks.finished(entry.gid());
        if (entry.transaction().parts().count() > 0) {
            ledger.parts().delete(entry.requestId());
        }
    }

    /** The versions of sequences start again with each epoch. Nobody else has used the entry's sequences since, so the lowest one is right. */
    private Prepare read(String gid, TransactionEpoch epoch) throws IOException {
        Prepare entry = ledger.prepared().get(gid);
        if (epoch.accepts(entry)) {
            return entry;
        }
        List<SequencePosition> sequences = entry.transaction().sequences().stream()
                .map(old -> new SequencePosition(old.schema(), old.name(), old.lastValue(), old.isCalled(), 1))
                .toList();
        return new Prepare(entry.transaction().withSequences(sequences), gid, entry.state());
    }

    /** Prepares the stored transactions in this node's PostgreSQL, before the node begins to run transactions at this slot. */
    void restore(TransactionEpoch epoch, long slot) throws IOException, LocalFailureException {
        List<String> gids = ledger.prepared().gids();
        if (gids.isEmpty()) {
            return;
        }
        if (!coordinator.isCapturing()) {
            throw new LocalFailureException("Prepared transactions wait for the start of change capture");
        }
        ledger.forgetObjectIds();
        for (String gid : gids) {
            Prepare entry = read(gid, epoch);
            try {
                replay.prepare(entry, slot);
                locks.restored(entry);
            } catch (PostgresError | LocalFailureException e) {
                LOG.warnf(
                        "Prepared transactions lock whole tables until they are finished: count=%d cause=%s",
                        gids.size(), e.getMessage());
                guardAll(gids, epoch, slot);
                return;
            }
        }
        LOG.infof("Prepared transactions restored: count=%d", gids.size());
    }

    /**
     * Applying changes can need more locks than the client did. The restored transactions would then block the commits of the others. So each one
     * is only tried, alone: the commit of one that cannot be applied would stop all appliers.
     */
    private void guardAll(List<String> gids, TransactionEpoch epoch, long slot) throws IOException {
        locks.clear();
        ledger.settlePrepared();
        for (String gid : gids) {
            Prepare entry = read(gid, epoch);
            locks.notRestored(entry);
            try {
                replay.prepare(entry, slot);
            } catch (LocalFailureException e) {
                locks.cannotCommit(gid, String.valueOf(e.getMessage()));
            } catch (PostgresError e) {
                LOG.warnf("A prepared transaction could not be tried: cause=%s", e.getMessage());
            }
            ledger.settlePrepared();
        }
    }
}
