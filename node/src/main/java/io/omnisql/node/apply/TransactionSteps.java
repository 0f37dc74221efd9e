package io.omnisql.node.apply;

import io.omnisql.node.apply.LedgerRecord.Progress;
import io.omnisql.node.changes.Change;
import io.omnisql.node.changes.Change.SequencePosition;
import io.omnisql.node.gateway.StatementResult;
import io.omnisql.node.transaction.LedgerStatement;
import io.omnisql.node.transaction.OpenTransaction;
import io.omnisql.node.transaction.TransactionCoordinator;
import io.omnisql.node.transaction.TransactionEntry;
import io.omnisql.node.transaction.TransactionEntry.EpochChange;
import io.omnisql.node.transaction.TransactionEntry.Part;
import io.omnisql.node.transaction.TransactionEntry.PartsAbandoned;
import io.omnisql.node.transaction.TransactionEntry.Transaction;
import io.omnisql.node.transaction.TransactionEntryCodec;
import io.omnisql.node.transaction.TransactionEpoch;
import io.omnisql.node.transaction.TransactionSession;
import io.omnisql.omnipaxos.Entry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Applies the log's transaction entries. A transaction that is still open on this node commits in its client's session. For all others,
 * the changes are applied. Used by the applier's thread only.
 */
final class TransactionSteps {

    /** How long transactions may take to end with their epoch, before their sessions are terminated. */
    private static final Duration END_MAX = Duration.ofSeconds(2);

    private static final int PROGRESS_MAX = 1_000;
    private static final StatementResult DONE = new StatementResult(new byte[0], null);

    private final TransactionCoordinator coordinator;
    private final AppliedLedger ledger;
    private final ReplaySessions replay;
    private TransactionEpoch epoch;
    private int progressRows;

    private TransactionSteps(
            TransactionCoordinator coordinator, AppliedLedger ledger, ReplaySessions replay, TransactionEpoch epoch) {
        this.coordinator = coordinator;
        this.ledger = ledger;
        this.replay = replay;
        this.epoch = epoch;
    }

    /**
     * Starts at the ledger's position. First ends the transactions that run on this node: only the ledger shows which of them have
     * committed.
     */
    static TransactionSteps begin(
            TransactionCoordinator coordinator, AppliedLedger ledger, ApplierSessions sessions, Activity activity)
            throws IOException, LocalFailureException {
        endAll(coordinator, ledger);
        return new TransactionSteps(
                coordinator, ledger, new ReplaySessions(sessions, ledger, activity), ledger.epoch());
    }

    /** The state matches the ledger: transactions may begin. */
    void ready() {
        coordinator.begin(epoch);
    }

    private static void endAll(TransactionCoordinator coordinator, AppliedLedger ledger)
            throws IOException, LocalFailureException {
        try {
            for (int pid : coordinator.endAll(END_MAX)) {
                ledger.awaitEnd(pid);
            }
            ledger.settlePrepared();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LocalFailureException("The node stops");
        }
    }

    /** A command changed the catalog. */
    void catalogChanged() {
        replay.forgetTables();
    }

    /** The epoch at the applied index. */
    TransactionEpoch epoch() {
        return epoch;
    }

    /** Decodes a transaction entry; null if the entry is not one. */
    static @Nullable TransactionEntry decode(Entry entry, long slot) throws LocalFailureException {
        try {
            return entry instanceof Entry.Command(byte[] bytes) ? TransactionEntryCodec.decode(bytes) : null;
        } catch (IllegalArgumentException e) {
            throw new LocalFailureException("The entry at slot " + slot + " cannot be decoded: " + e.getMessage());
        }
    }

    /** Whether it changes the catalog. */
    static boolean hasDdl(TransactionEntry entry) {
        return entry instanceof Transaction transaction
                && (transaction.parts().hasDdl()
                        || transaction.changes().changes().stream().anyMatch(Change.DdlStatement.class::isInstance));
    }

    /** The entries from a slot on, with their outcomes and the ledger's state after each of them. */
    List<Step> plan(List<TransactionEntry> entries, long slot, Progress progress) {
        List<Step> steps = new ArrayList<>();
        Progress before = progress;
        for (TransactionEntry entry : entries) {
            CommandOutcome outcome = outcomeOf(entry, slot + steps.size());
            long time = entry instanceof Transaction transaction ? transaction.timeMicros() : 0;
            before = new Progress(
                    Math.max(time, before.timeMicros() + 1),
                    ResultDigest.roll(before.digest(), List.of(outcome)),
                    !isVoid(outcome) && hasDdl(entry) ? outcome.slot() + 1 : before.ddlIndex());
            steps.add(new Step(entry, ownOf(entry), outcome, before));
        }
        return steps;
    }

    /** The entry's outcome. It depends on the log alone, so all nodes decide alike. */
    private CommandOutcome outcomeOf(TransactionEntry entry, long slot) {
        List<StatementResult> results = entry instanceof Transaction transaction
                        && !transaction.results().isEmpty()
                ? transaction.results()
                : List.of(DONE);
        boolean isKeyed = entry instanceof Transaction transaction && transaction.isKeyed();
        return epoch.accepts(entry)
                ? new CommandOutcome(entry.requestId(), slot, results, slot, isKeyed)
                : new CommandOutcome(
                        entry.requestId(), slot, List.of(Refusal.epochOver()), ResultDigest.FAILED, isKeyed);
    }

    /** Whether the entry had no effect. */
    boolean isVoid(CommandOutcome outcome) {
        return !outcome.sqlState().isEmpty();
    }

    /** Whether the entry can be applied together with others. */
    boolean isGroupable(TransactionEntry entry) {
        return entry instanceof Transaction transaction
                && epoch.accepts(transaction)
                && transaction.parts().count() == 0
                && !hasDdl(transaction);
    }

    /** The transaction of the entry, if it is still open on this node. */
    @Nullable
    OpenTransaction ownOf(TransactionEntry entry) {
        return coordinator.openOf(entry.requestId());
    }

    /**
     * An entry that is applied next.
     *
     * @param own its transaction, if it is still open on this node
     * @param after the ledger's state after the entry
     */
    record Step(TransactionEntry entry, @Nullable OpenTransaction own, CommandOutcome outcome, Progress after) {}

    /**
     * Applies the entries of a {@link TransactionGrouper} and records them. The transactions of this node commit at the same time: all of them
     * hold their locks, so their order has no effect. The changes of another node's transactions are applied in one transaction.
     */
    void apply(List<Step> group) throws IOException, LocalFailureException, InterruptedException {
        Step first = group.getFirst();
        if (group.size() == 1) {
            apply(first.entry, first.own, first.outcome, first.after);
        } else if (first.own == null) {
            ledger.gatherProgress();
            List<CommandOutcome> outcomes = group.stream().map(Step::outcome).toList();
            long from = first.outcome.slot();
            replay.apply(
                    group.stream().map(step -> (Transaction) step.entry).toList(),
                    ledger.record(from, from + group.size(), group.getLast().after, outcomes));
        } else {
            commit(group);
        }
    }

    private void apply(TransactionEntry entry, @Nullable OpenTransaction own, CommandOutcome outcome, Progress after)
            throws IOException, LocalFailureException, InterruptedException {
        long slot = outcome.slot();
        if (isVoid(outcome)) {
            ledger.recordInEpoch(ledger.record(slot, slot + 1, after, List.of(outcome)), null);
            return;
        }
        switch (entry) {
            case EpochChange change -> change(change, outcome, after);
            case Part part -> ledger.recordPart(ledger.record(slot, slot + 1, after, List.of(outcome)), part);
            case PartsAbandoned abandoned -> {
                ledger.recordInEpoch(ledger.record(slot, slot + 1, after, List.of(outcome)), null);
                ledger.parts().delete(abandoned.transaction());
            }
            case Transaction transaction -> {
                if (own == null || hasDdl(transaction)) {
                    // The progress refers to sequences by their names, which a DDL statement may change.
                    ledger.gatherProgress();
                }
                if (own == null) {
                    replay.apply(List.of(transaction), ledger.record(slot, slot + 1, after, List.of(outcome)));
                } else {
                    commit(List.of(new Step(entry, own, outcome, after)));
                }
                if (transaction.parts().count() > 0) {
                    ledger.parts()
                            .delete(transaction.requestId()); // After a crash here the end of the epoch deletes them.
                }
            }
        }
    }

    private void change(EpochChange change, CommandOutcome outcome, Progress after)
            throws IOException, LocalFailureException {
        endAll(coordinator, ledger);
        long slot = outcome.slot();
        ledger.recordInEpoch(ledger.record(slot, slot + 1, after, List.of(outcome)), change.next());
        ledger.restoreSequences(); // The executor's may be ahead of its committed transactions.
        epoch = change.next();
        coordinator.changed(change);
    }

    private static List<SequencePosition> sequences(Transaction transaction) {
        List<SequencePosition> sequences = new ArrayList<>();
        for (Change change : transaction.changes().changes()) {
            if (change instanceof SequencePosition position) {
                sequences.add(position);
            }
        }
        return sequences;
    }

    private void commit(List<Step> group) throws IOException, LocalFailureException, InterruptedException {
        List<CompletableFuture<Void>> commits = new ArrayList<>();
        for (Step step : group) {
            LedgerStatement record = ledger.committed(step.outcome, step.after, sequences((Transaction) step.entry));
            commits.add(
                    Objects.requireNonNull(step.own).session().commit(record).toCompletableFuture());
        }
        try {
            CompletableFuture.allOf(commits.toArray(CompletableFuture[]::new))
                    .get(TransactionSession.COMMIT_MAX.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new LocalFailureException("The session of a transaction was lost while it committed: " + e);
        }
        group.forEach(step -> coordinator.ended(Objects.requireNonNull(step.own)));
        progressRows += group.size();
        if (progressRows >= PROGRESS_MAX) {
            progressRows = 0;
            ledger.gatherProgress();
        }
    }
}
