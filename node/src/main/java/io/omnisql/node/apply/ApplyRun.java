package io.omnisql.node.apply;

import io.omnisql.node.apply.ApplierSessions.ApplierSession;
import io.omnisql.node.apply.LedgerRecord.Progress;
import io.omnisql.node.gateway.AppliedResult;
import io.omnisql.node.gateway.AppliedResults;
import io.omnisql.node.gateway.StatementResult;
import io.omnisql.node.settings.Limits;
import io.omnisql.node.transaction.TransactionCoordinator;
import io.omnisql.node.transaction.TransactionEntry;
import io.omnisql.omnipaxos.Entry;
import java.io.IOException;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Applies entries in order from the position in the ledger, as long as PostgreSQL works. After any failure the applier discards the run,
 * and a new one reads the ledger again. Used by the applier's thread only.
 */
final class ApplyRun implements AutoCloseable {
    private static final String STALE_PLAN = "cached plan must not change result type";

    private final Context context;
    private final Limits limits;
    private final OutcomeBuilder outcomes;
    private final ApplierSessions sessions;
    private final AppliedLedger ledger;
    private final DuplicateDetector duplicates;
    private final Grouper grouper;
    private final TransactionSteps transactions;
    private final TransactionGrouper transactionGrouper;
    private final ApplyPosition position;

    private @Nullable CatalogTraits knownTraits;
    private String rolesDigest;
    private List<DecidedCommand> batch = List.of();

    /** The objects that all runs of an applier share. */
    record Context(
            ApplyQueue queue,
            Publication publication,
            AppliedResults results,
            DigestCheckpoints checkpoints,
            Activity activity,
            CommitBarrier barrier,
            Counters counters,
            TransactionCoordinator coordinator,
            LongConsumer comparison) {}

    private ApplyRun(
            Context context, Limits limits, OutcomeBuilder outcomes, ApplierSessions sessions, AppliedLedger ledger)
            throws IOException, LocalFailureException {
        this.context = context;
        this.limits = limits;
        long generation = context.publication.generation();
        this.outcomes = outcomes;
        this.sessions = sessions;
        this.ledger = ledger;
        this.duplicates = new DuplicateDetector(ledger, limits);
        this.grouper = new Grouper(limits.applyGroupMax(), limits.requestWindowSlots(), duplicates);
        this.transactionGrouper = new TransactionGrouper(limits.applyGroupMax(), duplicates);
        this.transactions = TransactionSteps.begin(context.coordinator, ledger, sessions, context.activity);
        this.position = new ApplyPosition(context, limits, ledger, duplicates, generation);
        ledger.restoreSequences();
        transactions.ready();
        this.rolesDigest = ledger.rolesDigest();
        context.counters.catalogChanged();
        position.publish();
    }

    /** Opens the ledger and creates a run at its position. */
    static ApplyRun start(Context context, Limits limits, ApplierSessions sessions, OutcomeBuilder outcomes)
            throws IOException, LocalFailureException {
        AppliedLedger ledger = AppliedLedger.open(sessions.system(), outcomes);
        try {
            return new ApplyRun(context, limits, outcomes, sessions, ledger);
        } catch (IOException | LocalFailureException | RuntimeException e) {
            ledger.close();
            throw e;
        }
    }

    /** How far the log is applied. */
    ApplyPosition position() {
        return position;
    }

    /** Applies the next group of commands; blocks until there is one. Returns without an effect if the queue is closed. */
    void step() throws IOException, LocalFailureException, InterruptedException {
        List<Entry> entries = next() < batch.size()
                ? List.of()
                : context.queue.take(position.index(), limits.applyGroupMax(), position::isCurrent);
        step(entries);
    }

    /** The position of the next command in the batch. */
    private int next() {
        return batch.isEmpty()
                ? 0
                : Math.toIntExact(position.index() - batch.getFirst().slot());
    }

    private void step(List<Entry> entries) throws IOException, LocalFailureException, InterruptedException {
        if (next() >= batch.size()) {
            context.barrier.begin(position.index());
            batch = DecidedCommand.decode(position.index(), entries);
            duplicates.load(batch);
            if (batch.isEmpty() && !entries.isEmpty() && position.isCurrent()) {
                other(entries);
            }
        }
        if (!position.isCurrent()) {
            throw new LocalFailureException("PostgreSQL has stopped");
        }
        if (batch.isEmpty()) {
            return;
        }
        DecidedCommand first = batch.get(next());
        context.barrier.reach(first.slot(), first.requestId());
        long original = duplicates.slotOf(first, position.times(List.of(first))[0]);
        if (context.barrier.isCancelled(first.slot())) {
            recordFailed(first, List.of(), Failure.of(0, Refusal.cancelled(context.barrier.failure())));
        } else if (grouper.isExpired(first)) {
            passOver(first, Refusal.expired(limits.requestWindowSlots()), first.slot());
        } else if (original != RequestWindow.UNKNOWN) {
            passOver(first, duplicates.results(first.requestId(), original), original);
        } else if (transactions.epoch().isTransactional()) {
            recordFailed(first, List.of(), Failure.of(0, Refusal.transactionsRun()));
        } else if (first.isPlannedBefore(position.progress().ddlIndex())) {
            recordFailed(first, List.of(), Failure.of(0, Refusal.planOutdated()));
        } else {
            apply(group(first));
        }
    }

    private List<DecidedCommand> group(DecidedCommand first) throws IOException {
        long from = first.slot();
        if (context.barrier.demandsAlone(from)) {
            return List.of(first);
        }
        List<DecidedCommand> group = grouper.group(
                batch,
                next(),
                new Grouper.CatalogState(traits(), position.progress().ddlIndex()));
        // The barrier checks the first command again, because its resolution may arrive just now.
        long until = context.barrier.firstCancelled(from + 1, from + group.size());
        return group.subList(0, Math.toIntExact(until - from));
    }

    @Override
    public void close() {
        sessions.close();
        ledger.close();
    }

    private void apply(List<DecidedCommand> group) throws IOException, LocalFailureException, InterruptedException {
        DecidedCommand first = group.getFirst();
        String user = first.envelope().sessionUser();
        if (!sessions.has(user) && !ledger.admits(user)) {
            recordFailed(first, List.of(), Failure.of(0, Refusal.noSession(user)));
            return;
        }
        ApplierSession session = sessions.of(user, ledger);
        context.barrier.alone(group.size() == 1);
        context.activity.started(session.session());
        try {
            Failure failure = attempt(group, session.transaction());
            if (failure != null) {
                session.transaction().rollBack();
                failed(group, failure);
            }
        } catch (ResultTooLarge e) {
            sessions.drop(user);
            ledger.awaitEnd(session.session().pid());
            tooLarge(group);
        } finally {
            context.activity.ended();
        }
    }

    private void tooLarge(List<DecidedCommand> group) throws IOException, LocalFailureException, InterruptedException {
        if (traits().hasSequences()) {
            ledger.restoreSequences();
        }
        if (group.size() > 1) {
            context.barrier.demandAlone(group.getLast().slot() + 1);
        } else {
            recordFailed(group.getFirst(), List.of(), Failure.of(0, Refusal.resultTooLarge()));
        }
    }

    /** Executes and commits the group. Returns null on success. */
    private @Nullable Failure attempt(List<DecidedCommand> group, GroupTransaction transaction)
            throws IOException, LocalFailureException, InterruptedException {
        long[] times = position.times(group);
        CatalogTraits traits = traits();
        boolean leavesTraces = traits.hasSettingFunctions() || group.getFirst().isAlone();
        Failure failure =
                transaction.execute(group, new GroupTransaction.Frame(leavesTraces, traits.hasDeferrableConstraints()));
        if (failure != null) {
            return failure;
        }
        if (!transaction.isOpen()) {
            throw new LocalFailureException(
                    "The command at slot " + group.getFirst().slot() + " ended its transaction itself");
        }
        long from = position.index();
        long until = from + group.size();
        if (!context.barrier.pass(from, until)) {
            return Failure.of(0, Refusal.cancelled(null));
        }
        DecidedCommand last = group.getLast();
        long ddlIndex =
                last.changesCatalog() ? last.slot() + 1 : position.progress().ddlIndex();
        Progress after = position.after(outcomes.outcomes(), times[times.length - 1], ddlIndex);
        LedgerRecord record = ledger.record(from, until, after, outcomes.outcomes());
        boolean isCertain = !leavesTraces && !last.changesCatalog() && !traits.hasDeferrableConstraints();
        if (isCertain) {
            executed(outcomes.outcomes(), until);
        }
        Failure atCommit = transaction.commit(leavesTraces ? record.withCatalogChange() : record);
        if (atCommit == null) {
            committed(group, after);
        } else if (isCertain) {
            throw new LocalFailureException("The commit of slots " + from + " to " + (until - 1)
                    + ", whose results clients may already have, failed: " + atCommit.sqlState() + " "
                    + atCommit.message());
        } else if (group.size() > 1) {
            grouper.suspectAll(group); // Any of them may be the cause.
        }
        return atCommit;
    }

    private void executed(List<CommandOutcome> certain, long appliedIndex) {
        for (CommandOutcome outcome : certain) {
            if (context.results.isAwaited(outcome.requestId())) {
                context.results.executed(
                        outcome.requestId(), new AppliedResult(outcome.slot(), appliedIndex, outcome.reported()));
            }
        }
    }

    private void committed(List<DecidedCommand> group, Progress after) throws IOException, LocalFailureException {
        boolean changesCatalog = group.getFirst().changesCatalog();
        if (changesCatalog) {
            context.counters.catalogChanged();
        }
        position.advance(outcomes.outcomes(), after);
        grouper.succeeded();
        if (changesCatalog) {
            readCatalog();
        }
    }

    /** Reads them only when a command needs them, not after each DDL statement of a migration. */
    private CatalogTraits traits() throws IOException {
        if (knownTraits == null) {
            knownTraits = ledger.traits();
        }
        return knownTraits;
    }

    private void readCatalog() throws IOException {
        transactions.catalogChanged();
        knownTraits = null;
        String before = rolesDigest;
        rolesDigest = ledger.rolesDigest();
        if (rolesDigest.equals(before)) {
            sessions.forgetStatements();
        } else {
            sessions.close();
        }
    }

    private void failed(List<DecidedCommand> group, Failure failure)
            throws IOException, LocalFailureException, InterruptedException {
        List<StatementResult> before = List.copyOf(outcomes.resultsSoFar());
        if (traits().hasSequences()) {
            ledger.restoreSequences();
        }
        boolean isTakenApart = failure.kind() == ApplyError.NODE_LOCAL && group.size() > 1;
        if (isTakenApart) {
            context.barrier.demandAlone(group.getLast().slot() + 1);
        }
        boolean wasCancelled = failure.sqlState().equals(Refusal.CANCELLED);
        if (wasCancelled
                && (isTakenApart || context.barrier.isCancelled(group.getFirst().slot()))) {
            return; // ApplyWatch cancelled this transaction.
        }
        if (failure.kind() == ApplyError.NODE_LOCAL) {
            context.barrier.failed(failure);
            throw new LocalFailureException("The command at slot "
                    + group.get(failure.entry()).slot() + " failed: " + failure.sqlState() + " " + failure.message());
        }
        if (failure.message().equals(STALE_PLAN)) {
            sessions.forgetStatements();
        } else if (group.size() > 1) {
            grouper.failed(group, failure.entry());
        } else {
            recordFailed(group.getFirst(), before, failure);
        }
    }

    /** Records a command that had no effect, with its error as the result. */
    private void recordFailed(DecidedCommand command, List<StatementResult> before, Failure failure)
            throws IOException, LocalFailureException, InterruptedException {
        long slot = command.slot();
        boolean passes = context.barrier.pass(slot, slot + 1);
        Failure outcome = passes ? failure : Failure.of(0, Refusal.cancelled(context.barrier.failure()));
        CommandOutcome reported = CommandOutcome.failed(command, passes ? before : List.of(), outcome);
        CommandOutcome recorded =
                reported.isRecorded() ? reported : CommandOutcome.failed(command, List.of(), outcome.shortened());
        long time = position.times(List.of(command))[0];
        Progress after =
                position.after(List.of(reported), time, position.progress().ddlIndex());
        ledger.recordWithoutEffect(ledger.record(slot, slot + 1, after, List.of(recorded)));
        position.advance(List.of(reported), after);
    }

    /** Records a command that is not executed, because it was executed before or may have been. */
    private void passOver(DecidedCommand command, List<StatementResult> results, long original)
            throws IOException, LocalFailureException {
        long slot = command.slot();
        Progress after = position.afterDuplicate();
        ledger.recordWithoutEffect(
                ledger.record(slot, slot + 1, after, List.of()).withoutRequests());
        position.skip(after);
        context.counters.passedOver();
        position.report(command.requestId(), new AppliedResult(original, position.index(), results));
    }

    /** Applies the first entry, which is not a command, or the first ones if they are transactions. */
    private void other(List<Entry> entries) throws IOException, LocalFailureException, InterruptedException {
        long slot = position.index();
        TransactionEntry first = TransactionSteps.decode(entries.getFirst(), slot);
        if (first == null) {
            passOverNoCommand();
            if (ComparisonEntry.is(entries.getFirst())) {
                context.comparison.accept(slot);
            }
            return;
        }
        long original = duplicates.slotOf(first.requestId(), slot);
        if (original == slot) {
            passOverCommitted(first);
            return;
        }
        if (original != RequestWindow.UNKNOWN) {
            boolean _ = context.barrier.pass(slot, slot + 1); // Only commands are cancelled.
            Progress repeated = position.afterDuplicate();
            ledger.recordInEpoch(
                    ledger.record(slot, slot + 1, repeated, List.of()).withoutRequests(), null);
            position.skip(repeated);
            // If a session waits for this entry, it has executed the request again, in a transaction that must end.
            // The client's next attempt gets the result.
            position.report(first.requestId(), new AppliedResult(slot, position.index(), List.of(Refusal.epochOver())));
            return;
        }
        List<TransactionSteps.Step> group = transactions.plan(
                transactionGrouper.group(first, entries, slot, transactions), slot, position.progress());
        boolean hasDdl = group.getFirst().after().ddlIndex() > slot;
        boolean _ = context.barrier.pass(slot, slot + group.size());
        transactions.apply(group);
        if (hasDdl) {
            context.counters.catalogChanged(); // Before the applied index shows the new catalog.
        }
        position.advance(
                group.stream().map(TransactionSteps.Step::outcome).toList(),
                group.getLast().after());
        transactionGrouper.succeeded();
        if (hasDdl) {
            readCatalog();
        }
    }

    /**
     * Records a transaction that has already committed in its own session: PostgreSQL lost an earlier one in a crash, which committed at the
     * same time.
     */
    private void passOverCommitted(TransactionEntry entry) throws IOException, LocalFailureException {
        long slot = position.index();
        var step = transactions.plan(List.of(entry), slot, position.progress()).getFirst();
        ledger.recordInEpoch(
                ledger.record(slot, slot + 1, step.after(), List.of()).withoutRequests(), null);
        position.advance(List.of(step.outcome()), step.after());
    }

    /** Skips a stop sign, a resolution or a comparison entry: it has a slot, but executes nothing. */
    private void passOverNoCommand() throws IOException, LocalFailureException {
        long slot = position.index();
        Progress unchanged = position.progress();
        ledger.recordWithoutEffect(
                ledger.record(slot, slot + 1, unchanged, List.of()).withoutRequests());
        position.skip(unchanged);
    }
}
