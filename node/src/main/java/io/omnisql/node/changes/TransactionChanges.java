package io.omnisql.node.changes;

import java.util.ArrayList;
import java.util.List;

/** The changes of one transaction to replicated tables. */
public record TransactionChanges(List<Table> tables, List<Change> changes) {
    public TransactionChanges {
        tables = List.copyOf(tables);
        changes = List.copyOf(changes);
    }

    /** The same changes, with these positions of sequences instead of its own. */
    public TransactionChanges withSequences(List<Change.SequencePosition> sequences) {
        List<Change> all = new ArrayList<>(changes);
        all.removeIf(Change.SequencePosition.class::isInstance);
        all.addAll(sequences);
        return new TransactionChanges(tables, all);
    }

    /** Whether there is nothing to replicate. */
    public boolean isEmpty() {
        return changes.isEmpty();
    }
}
