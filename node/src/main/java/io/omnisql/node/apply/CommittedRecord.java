package io.omnisql.node.apply;

import io.omnisql.node.apply.LedgerRecord.Progress;
import io.omnisql.node.changes.Change.SequencePosition;
import io.omnisql.node.sql.RequestId;
import io.omnisql.node.transaction.LedgerStatement;
import java.util.HexFormat;
import java.util.List;

/** The statement by which a transaction in its client's session records itself in the ledger, just before it commits. */
final class CommittedRecord {
    private static final String SQL =
            "SELECT omnisql.record_committed($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12)";

    /** The log is durable, so the transaction need not be. */
    private static final String ASYNCHRONOUSLY = ", pg_catalog.set_config('synchronous_commit', 'off', true)";

    private static final int BYTEA = 17;
    private static final int INT8 = 20;
    private static final int TEXT_ARRAY = 1009;
    private static final int INT8_ARRAY = 1016;
    private static final int BOOL_ARRAY = 1000;
    private static final List<Integer> TYPES = List.of(
            BYTEA,
            INT8,
            INT8,
            INT8,
            BYTEA,
            TEXT_ARRAY,
            TEXT_ARRAY,
            INT8_ARRAY,
            BOOL_ARRAY,
            INT8_ARRAY,
            INT8_ARRAY,
            INT8);

    private CommittedRecord() {}

    /**
     * Builds the statement.
     *
     * @param outcome the transaction's outcome; recorded with its idempotency key, if it has one
     */
    static LedgerStatement of(
            byte[] token, CommandOutcome outcome, Progress progress, List<SequencePosition> sequences) {
        RequestId id = outcome.requestId();
        List<Long> key = outcome.isKeyed() ? List.of(id.sessionHigh(), id.sessionLow(), id.sequence()) : List.of();
        // If a crash could undo a DDL statement, its repetition would give the objects other ids.
        boolean hasDdl = progress.ddlIndex() == outcome.slot() + 1;
        return new LedgerStatement(
                hasDdl ? SQL : SQL + ASYNCHRONOUSLY,
                TYPES,
                List.of(
                        bytea(token),
                        Long.toString(outcome.slot() + 1),
                        Long.toString(progress.timeMicros()),
                        Long.toString(progress.digest()),
                        bytea(RecordedCommands.encode(List.of(outcome))),
                        LedgerRecord.array(sequences, sequence -> escaped(sequence.schema())),
                        LedgerRecord.array(sequences, sequence -> escaped(sequence.name())),
                        LedgerRecord.array(sequences, SequencePosition::lastValue),
                        LedgerRecord.array(sequences, SequencePosition::isCalled),
                        LedgerRecord.array(sequences, SequencePosition::version),
                        LedgerRecord.array(key, number -> number),
                        Long.toString(progress.ddlIndex())));
    }

    private static String bytea(byte[] bytes) {
        return "\\x" + HexFormat.of().formatHex(bytes);
    }

    private static String escaped(String name) {
        return name.replace("\\", "\\\\").replace("\"", "\\\"");
    }
}
