package io.omnisql.node.apply;

import io.omnisql.node.gateway.StatementResult;
import io.omnisql.node.settings.Limits;
import io.omnisql.node.sql.RequestId;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * Detects commands that were applied before: all commands within the window of the last slots, and commands with an idempotency key for
 * longer. Used by the applier's thread only.
 */
final class DuplicateDetector {
    private final RequestWindow window;
    private final AppliedLedger ledger;
    private final long keyWindowSlots;
    private Map<RequestId, RememberedKey> keys = Map.of();

    DuplicateDetector(AppliedLedger ledger, Limits limits) {
        this.window = new RequestWindow(limits.requestWindowSlots());
        this.ledger = ledger;
        this.keyWindowSlots = limits.keyWindowSlots();
    }

    /** Loads the commands that were applied from a slot on, and returns them. */
    List<AppliedLedger.Recorded> load(long fromSlot) throws IOException {
        return ledger.load(window, fromSlot);
    }

    /** Looks up the idempotency keys of the commands that are applied next. */
    void load(List<DecidedCommand> batch) throws IOException {
        keys = ledger.keys(batch.stream()
                .filter(command -> command.envelope().hasIdempotencyKey())
                .map(DecidedCommand::requestId)
                .toList());
    }

    /** Records an applied command. */
    void add(RequestId id, long slot) {
        window.add(id, slot);
    }

    /** The slot at which an entry with this id was applied before, or {@link RequestWindow#UNKNOWN}. */
    long slotOf(RequestId id, long slot) {
        return window.slotOf(id, slot);
    }

    /**
     * Whether the command may be a duplicate. {@link #slotOf(DecidedCommand, long)} gives the final answer when the command's time is
     * known.
     */
    boolean mayKnow(DecidedCommand command) {
        return window.slotOf(command.requestId(), command.slot()) != RequestWindow.UNKNOWN
                || keys.containsKey(command.requestId());
    }

    /**
     * The slot at which the command was applied before, or {@link RequestWindow#UNKNOWN}.
     *
     * @param timeMicros the time that the log assigns to the command
     */
    long slotOf(DecidedCommand command, long timeMicros) {
        long slot = window.slotOf(command.requestId(), command.slot());
        RememberedKey key = keys.get(command.requestId());
        if (slot != RequestWindow.UNKNOWN || key == null) {
            return slot;
        }
        var oldest = RememberedKey.oldestFor(command.slot(), timeMicros, keyWindowSlots);
        return key.isSince(oldest) ? key.slot() : RequestWindow.UNKNOWN;
    }

    /** The recorded results of a command, as far as they are kept. The SQLSTATE of a failed command is kept as long as its key. */
    List<StatementResult> results(RequestId id, long slot) throws IOException {
        List<StatementResult> kept = ledger.results(slot);
        RememberedKey key = keys.get(id);
        if (!kept.isEmpty()) {
            return kept;
        }
        return key == null || key.sqlState() == null
                ? Refusal.resultNotKept()
                : Refusal.error(
                        key.sqlState(), "The command failed when it was executed; what it said then is not kept");
    }

    /** Deletes the keys that are too old to count for later commands. */
    void prune(long position, long timeMicros) throws IOException {
        ledger.pruneKeys(RememberedKey.oldestFor(position, timeMicros, keyWindowSlots));
    }
}
