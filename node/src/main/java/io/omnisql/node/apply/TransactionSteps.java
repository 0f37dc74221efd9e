package io.omnisql.node.apply;

import io.omnisql.node.apply.LedgerRecord.Progress;
import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.gateway.StatementResult;
import io.omnisql.node.transaction.LedgerStatement;
import io.omnisql.node.transaction.OpenTransaction;
import io.omnisql.node.transaction.TransactionCoordinator;
import io.omnisql.node.transaction.TransactionEntry;
import io.omnisql.node.transaction.TransactionEntry.EpochChange;
import io.omnisql.node.transaction.TransactionEntry.Finish;
import io.omnisql.node.transaction.TransactionEntry.Part;
import io.omnisql.node.transaction.TransactionEntry.PartsAbandoned;
import io.omnisql.node.transaction.TransactionEntry.Prepare;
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
import java.util.concurrent.CompletionStage;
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
    private final Activity activity;
    private final ReplaySessions replay;
    private final PreparedSteps prepared;
    private TransactionEpoch epoch;
    private int progressRows;

    private TransactionSteps(
            TransactionCoordinator coordinator, AppliedLedger ledger, ApplierSessions sessions, Activity activity)
            throws IOException {
        this.coordinator = coordinator;
        this.ledger = ledger;
        this.activity = activity;
        this.replay = new ReplaySessions(sessions, ledger, activity);
        this.prepared = new PreparedSteps(coordinator, ledger, replay);
        this.epoch = ledger.epoch();
    }

    /**
     * Starts at the ledger's position. First ends the transactions that run on this node: only the ledger shows which of them have
     * committed.
     */
    static TransactionSteps begin(
            TransactionCoordinator coordinator, AppliedLedger ledger, ApplierSessions sessions, Activity activity)
            throws IOException, LocalFailureException {
        var steps = new TransactionSteps(coordinator, ledger, sessions, activity);
        steps.endAll();
        return steps;
    }

    /** The state matches the ledger: transactions may begin. */
    void ready() {
        coordinator.begin(epoch);
    }

    private void endAll() throws IOException, LocalFailureException {
        try {
            for (int pid : coordinator.endAll(END_MAX)) {
                ledger.awaitEnd(pid);
            }
            ledger.settlePrepared();
            ledger.dropUnfinishedIndexes(activity);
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
    private boolean hasDdl(TransactionEntry entry) throws IOException {
        return entry instanceof Finish finish
                ? finish.commits()
                        && ledger.prepared().get(finish.gid()).transaction().hasDdl()
                : entry instanceof Transaction transaction && transaction.hasDdl();
    }

    /** The entries from a slot on, with their outcomes and the ledger's state after each of them. */
    List<Step> plan(List<TransactionEntry> entries, long slot, Progress progress) throws IOException {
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
    private CommandOutcome outcomeOf(TransactionEntry entry, long slot) throws IOException {
        List<StatementResult> results = entry instanceof Transaction transaction
                        && !transaction.results().isEmpty()
                ? transaction.results()
                : List.of(DONE);
        boolean isKeyed = entry instanceof Transaction transaction && transaction.isKeyed();
        List<StatementResult> refusal = epoch.accepts(entry) ? refusal(entry) : List.of(Refusal.epochOver());
        return refusal.isEmpty()
                ? new CommandOutcome(entry.requestId(), slot, results, slot, isKeyed)
                : new CommandOutcome(entry.requestId(), slot, refusal, ResultDigest.FAILED, isKeyed);
    }

    private List<StatementResult> refusal(TransactionEntry entry) throws IOException {
        SqlError error = switch (entry) {
            case Prepare prepare -> ledger.prepared().refusal(prepare);
            case Finish finish -> ledger.prepared().refusal(finish);
            case Transaction _, Part _, PartsAbandoned _, EpochChange _ -> null;
        };
        return error == null ? List.of() : Refusal.error(error.sqlState(), error.message());
    }

    /** Whether the entry had no effect. */
    private static boolean isVoid(CommandOutcome outcome) {
        return !outcome.sqlState().isEmpty();
    }

    /** Whether the entry can be applied together with others. */
    boolean isGroupable(TransactionEntry entry) {
        return entry instanceof Transaction transaction
                && epoch.accepts(transaction)
                && transaction.parts().count() == 0
                && !transaction.hasDdl();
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
    record Step(TransactionEntry entry, @Nullable OpenTransaction own, CommandOutcome outcome, Progress after) {
        LedgerRecord record(AppliedLedger ledger) {
            return ledger.record(outcome.slot(), outcome.slot() + 1, after, List.of(outcome));
        }
    }

    /**
     * Applies the entries of a {@link TransactionGrouper} and records them. The transactions of this node commit at the same time: all of them
     * hold their locks, so their order has no effect. The changes of another node's transactions are applied in one transaction.
     */
    void apply(List<Step> group) throws IOException, LocalFailureException, InterruptedException {
        Step first = group.getFirst();
        if (group.size() == 1) {
            apply(first);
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

    private void apply(Step step) throws IOException, LocalFailureException, InterruptedException {
        if (isVoid(step.outcome)) {
            ledger.recordInEpoch(step.record(ledger), null);
            return;
        }
        switch (step.entry) {
            case EpochChange change -> change(change, step);
            case Prepare prepare -> prepared.prepare(prepare, step);
            case Finish finish -> prepared.finish(finish, step, epoch);
            case Part part -> ledger.recordWith(step.record(ledger), pipeline -> PartTable.addTo(pipeline, part));
            case PartsAbandoned abandoned -> {
                ledger.recordInEpoch(step.record(ledger), null);
                ledger.parts().delete(abandoned.transaction());
            }
            case Transaction transaction -> {
                if (step.own == null || transaction.hasDdl()) {
                    // The progress refers to sequences by their names, which a DDL statement may change.
                    ledger.gatherProgress();
                }
                if (step.own == null) {
                    replay.apply(List.of(transaction), step.record(ledger));
                } else {
                    commit(List.of(step));
                }
                if (transaction.parts().count() > 0) {
                    // After a crash here the end of the epoch deletes them.
                    ledger.parts().delete(transaction.requestId());
                }
            }
        }
    }

    private void change(EpochChange change, Step step) throws IOException, LocalFailureException {
        endAll();
        ledger.recordInEpoch(step.record(ledger), change.next());
        ledger.restoreSequences(); // The executor's may be ahead of its committed transactions.
        epoch = change.next();
        if (coordinator.claim(change)) {
            prepared.restore(epoch, step.outcome.slot());
        }
        coordinator.changed(change);
    }

    /** Waits for the end of transactions in other sessions. */
    static void await(CompletionStage<Void> end) throws LocalFailureException, InterruptedException {
        try {
            end.toCompletableFuture().get(TransactionSession.COMMIT_MAX.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new LocalFailureException("The session of a transaction was lost while it committed: " + e);
        }
    }

    private void commit(List<Step> group) throws IOException, LocalFailureException, InterruptedException {
        List<CompletableFuture<Void>> commits = new ArrayList<>();
        for (Step step : group) {
            LedgerStatement record = ledger.committed(step.outcome, step.after, ((Transaction) step.entry).sequences());
            commits.add(
                    Objects.requireNonNull(step.own).session().commit(record).toCompletableFuture());
        }
        await(CompletableFuture.allOf(commits.toArray(CompletableFuture[]::new)));
        group.forEach(step -> coordinator.ended(Objects.requireNonNull(step.own)));
        progressRows += group.size();
        if (progressRows >= PROGRESS_MAX) {
            progressRows = 0;
            ledger.gatherProgress();
        }
    }
}
