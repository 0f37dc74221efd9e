package io.omnisql.node.pgwire;

import io.omnisql.node.changes.Change.SequencePosition;
import io.omnisql.node.transaction.TransactionSession.Prepared;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of the SQL function {@code omnisql.prepare_commit}. It has no rows if the transaction has written nothing. */
record PrepareCommitResult(List<List<String>> rows) {
    boolean isSerializable() {
        return !rows.isEmpty() && rows.getFirst().get(6).equals("t");
    }

    /** @param name the transaction's name after PREPARE TRANSACTION; null if it is still open in its session */
    Prepared toPrepared(@Nullable String name) {
        if (rows.isEmpty()) {
            return new Prepared.Unchanged();
        }
        List<SequencePosition> sequences = new ArrayList<>();
        for (List<String> row : rows) {
            if (!row.get(3).isEmpty()) {
                sequences.add(new SequencePosition(
                        row.get(2),
                        row.get(3),
                        Long.parseLong(row.get(4)),
                        row.get(5).equals("t"),
                        Long.parseLong(row.get(1))));
            }
        }
        return new Prepared.Written(Long.parseLong(rows.getFirst().getFirst()), sequences, name);
    }
}
