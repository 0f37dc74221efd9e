package io.omnisql.node.transaction;

import io.omnisql.node.changes.Change;
import io.omnisql.node.changes.Change.SequencePosition;
import io.omnisql.node.changes.TransactionChanges;
import io.omnisql.node.gateway.StatementResult;
import io.omnisql.node.sql.RequestId;
import io.omnisql.omnipaxos.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Log entries for transactions and epochs. */
public sealed interface TransactionEntry {
    /** The exactly-once key: the log may contain the same entry more than once, and only the first one counts. */
    RequestId requestId();

    /**
     * A transaction that has executed on one node. It commits there and on all other nodes if this entry counts.
     *
     * @param epoch the number of the epoch in which it ran; in any other epoch the entry is void
     * @param sessionUser the role that its client authenticated as; DDL statements run in a session of this role
     * @param timeMicros the executor's clock, in microseconds since 1970-01-01 UTC
     * @param isKeyed whether the request id stands for the client's idempotency key, so that it is kept for longer
     * @param results the answer to a repetition of the request; empty if the request cannot be repeated
     * @param parts the changes that earlier entries contain
     * @param changes the changes after them
     */
    record Transaction(
            RequestId requestId,
            long epoch,
            String sessionUser,
            long timeMicros,
            boolean isKeyed,
            List<StatementResult> results,
            Parts parts,
            TransactionChanges changes)
            implements TransactionEntry {
        public Transaction {
            results = List.copyOf(results);
        }

        /** Whether it changes the catalog. */
        public boolean hasDdl() {
            return parts.hasDdl() || changes.changes().stream().anyMatch(Change.DdlStatement.class::isInstance);
        }

        /** The positions of the sequences that it has used. */
        public List<SequencePosition> sequences() {
            List<SequencePosition> sequences = new ArrayList<>();
            for (Change change : changes.changes()) {
                if (change instanceof SequencePosition position) {
                    sequences.add(position);
                }
            }
            return sequences;
        }

        /** The same transaction with other positions of sequences. */
        public Transaction withSequences(List<SequencePosition> sequences) {
            return new Transaction(
                    requestId,
                    epoch,
                    sessionUser,
                    timeMicros,
                    isKeyed,
                    results,
                    parts,
                    changes.withSequences(sequences));
        }
    }

    /**
     * The {@link Part}s of a transaction. Their joined bytes are the input of {@link io.omnisql.node.changes.ChunkReader}.
     *
     * @param count 0 if the transaction's own entry contains all changes
     * @param hasDdl whether the parts contain DDL statements
     * @param checksum CRC-32C of all their bytes
     */
    record Parts(int count, boolean hasDdl, int checksum) {
        /** For a transaction that fits in one entry. */
        public static final Parts NONE = new Parts(0, false, 0);
    }

    /**
     * Some of the changes of a large transaction, in an entry before its own. They have no effect unless that entry follows in the same
     * epoch.
     *
     * @param epoch the epoch of the transaction
     * @param transaction the request id of the transaction
     * @param number counts the transaction's parts from 0
     */
    @SuppressWarnings("ArrayRecordComponent") // Written once, never compared.
    record Part(RequestId requestId, long epoch, RequestId transaction, int number, byte[] bytes)
            implements TransactionEntry {}

    /** The transaction was rolled back: all nodes delete its parts. */
    record PartsAbandoned(RequestId requestId, long epoch, RequestId transaction) implements TransactionEntry {}

    /**
     * A client's PREPARE TRANSACTION. All nodes store the entry, and apply its changes at the slot of a {@link Finish} that commits.
     *
     * @param gid the client's name for the transaction
     */
    record Prepare(Transaction transaction, String gid, PreparedState state) implements TransactionEntry {
        @Override
        public RequestId requestId() {
            return transaction.requestId();
        }
    }

    /**
     * A client's COMMIT PREPARED or ROLLBACK PREPARED. It counts in every epoch.
     *
     * @param role the client's current role, which must own the transaction
     */
    record Finish(RequestId requestId, String gid, String role, boolean commits) implements TransactionEntry {}

    /**
     * Begins an epoch; void unless it is the next one.
     *
     * @param executor the node that runs transactions from here on; null when statement entries are executed again
     */
    record EpochChange(
            RequestId requestId, long number, @Nullable NodeId executor) implements TransactionEntry {
        /** The epoch that this entry begins. */
        public TransactionEpoch next() {
            return new TransactionEpoch(number, executor);
        }
    }
}
