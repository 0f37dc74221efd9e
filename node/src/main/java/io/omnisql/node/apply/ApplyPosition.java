package io.omnisql.node.apply;

import io.omnisql.node.apply.LedgerRecord.Progress;
import io.omnisql.node.gateway.AppliedResult;
import io.omnisql.node.settings.Limits;
import io.omnisql.node.sql.RequestId;
import java.io.IOException;
import java.util.List;

/**
 * The position of an {@link ApplyRun} in the log, as the ledger records it. Publishes each step forward to the rest of the node, and gives
 * waiting clients their results. Used by the applier's thread only.
 */
final class ApplyPosition {
    private static final long PRUNE_SLOTS = 50_000;

    /** Each DDL statement scans the rows that earlier ones have left in the tables of change capture. */
    private static final long PRUNE_SLOTS_WITH_DDL = 200;

    private final ApplyRun.Context context;
    private final Limits limits;
    private final AppliedLedger ledger;
    private final DuplicateDetector duplicates;
    private final long generation;
    private List<AppliedLedger.Recorded> recorded;
    private long index;
    private Progress progress;
    private long prunedBelow;

    /**
     * Reads the position from the ledger.
     *
     * @param generation the generation of PostgreSQL before anything was read
     */
    ApplyPosition(
            ApplyRun.Context context,
            Limits limits,
            AppliedLedger ledger,
            DuplicateDetector duplicates,
            long generation)
            throws IOException {
        this.context = context;
        this.limits = limits;
        this.ledger = ledger;
        this.duplicates = duplicates;
        this.generation = generation;
        AppliedLedger.State state = ledger.state();
        this.index = state.appliedIndex();
        this.progress = state.progress();
        this.recorded = duplicates.load(index - limits.requestWindowSlots());
    }

    /** Publishes the position at which the run begins. */
    void publish() throws LocalFailureException {
        if (!context.publication().restarted(generation, index)) {
            throw new LocalFailureException("PostgreSQL has stopped while the ledger was read");
        }
    }

    /** Whether PostgreSQL has run without interruption since the ledger was read. */
    boolean isCurrent() {
        return context.publication().generation() == generation;
    }

    /** The applied index: the slot of the next entry. */
    long index() {
        return index;
    }

    /** The ledger's state besides the applied index. */
    Progress progress() {
        return progress;
    }

    // ---- what the next step records

    /** The times that the log assigns to the next commands, in microseconds. Each is later than the one before. */
    long[] times(List<DecidedCommand> group) {
        var times = new long[group.size()];
        long last = progress.timeMicros();
        for (int i = 0; i < times.length; i++) {
            last = Math.max(group.get(i).envelope().timeMicros(), last + 1);
            times[i] = last;
        }
        return times;
    }

    /** The progress after the next entries, which have these outcomes. */
    Progress after(List<CommandOutcome> outcomes, long timeMicros, long ddlIndex) {
        return new Progress(timeMicros, ResultDigest.roll(progress.digest(), outcomes), ddlIndex);
    }

    /** The progress after an entry that is not executed, because it was executed before or may have been. */
    Progress afterDuplicate() {
        return new Progress(
                progress.timeMicros(),
                ResultDigest.roll(progress.digest(), index, ResultDigest.DUPLICATE),
                progress.ddlIndex());
    }

    // ---- steps that the ledger has recorded

    /** Moves the position past entries with these outcomes, and gives them to waiting clients. */
    void advance(List<CommandOutcome> executed, Progress after) throws LocalFailureException, IOException {
        long digest = progress.digest();
        progress = after;
        advance(executed.size());
        for (CommandOutcome outcome : executed) {
            duplicates.add(outcome.requestId(), outcome.slot());
            digest = ResultDigest.roll(digest, outcome.slot(), outcome.digest());
            context.checkpoints().rolled(outcome.slot(), digest);
        }
        for (CommandOutcome outcome : executed) {
            report(outcome.requestId(), new AppliedResult(outcome.slot(), index, outcome.reported()));
        }
        if (index - prunedBelow > PRUNE_SLOTS || progress.ddlIndex() - prunedBelow > PRUNE_SLOTS_WITH_DDL) {
            ledger.prune(index - limits.requestWindowSlots() - 1);
            duplicates.prune(index, progress.timeMicros());
            prunedBelow = index;
        }
    }

    /** Moves the position past an entry that executed nothing. */
    void skip(Progress after) throws LocalFailureException {
        long slot = index;
        progress = after;
        advance(1);
        context.checkpoints().rolled(slot, after.digest());
    }

    private void advance(int count) throws LocalFailureException {
        index += count;
        context.barrier().applied(index);
        context.counters().applied(count);
        if (!context.publication().applied(generation, index)) {
            throw new LocalFailureException("PostgreSQL has stopped");
        }
    }

    // ---- results

    /** Gives a result to the client that waits for it, if one does. */
    void report(RequestId requestId, AppliedResult result) {
        if (context.results().isAwaited(requestId)) {
            context.results().applied(requestId, result);
        }
    }

    /**
     * Gives clients the results of the applied commands from a slot on. They were committed although PostgreSQL's answer to COMMIT was
     * lost.
     */
    void reportRecorded(long fromSlot) throws IOException {
        for (AppliedLedger.Recorded command : recorded) {
            if (command.slot() >= fromSlot
                    && command.slot() < index
                    && context.results().isAwaited(command.id())) {
                report(
                        command.id(),
                        new AppliedResult(command.slot(), index, duplicates.results(command.id(), command.slot())));
            }
        }
        recorded = List.of();
    }
}
