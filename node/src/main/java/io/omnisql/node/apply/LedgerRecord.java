package io.omnisql.node.apply;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What one transaction records in the ledger.
 *
 * @param token proves that the node writes the record
 * @param from the applied index before the transaction
 * @param until the applied index after it
 * @param packed request ids and small results; null if nothing was executed
 * @param keyed the commands with idempotency keys
 * @param changesCatalog true to record all sequences, because some may be new; false to record only those that moved; null to record none
 */
@SuppressWarnings("ArrayRecordComponent") // Written once, never compared.
record LedgerRecord(
        byte[] token,
        long from,
        long until,
        Progress progress,
        byte @Nullable [] packed,
        List<CommandOutcome> keyed,
        @Nullable Boolean changesCatalog) {
    /** The token is a parameter, not a literal, because PostgreSQL shows the text of statements to others. */
    private static final String SQL = "SELECT omnisql.record_applied($1, $2, $3, $4, $5, $6, $7, $8)";

    private static final String KEYS_SQL = "SELECT omnisql.record_keys($1, $2, $3, $4, $5, $6, $7)";

    private static final int BOOL = 16;
    private static final int BYTEA = 17;
    private static final int INT8 = 20;
    private static final int[] TYPES = {BYTEA, INT8, INT8, INT8, INT8, INT8, BYTEA, BOOL};

    /** Adds the statement to a transaction. */
    void addTo(Pipeline pipeline) {
        if (!keyed.isEmpty()) {
            pipeline.controlUnnamed(
                    KEYS_SQL,
                    "\\x" + HexFormat.of().formatHex(token),
                    array(keyed, outcome -> outcome.requestId().sessionHigh()),
                    array(keyed, outcome -> outcome.requestId().sessionLow()),
                    array(keyed, outcome -> outcome.requestId().sequence()),
                    array(keyed, CommandOutcome::slot),
                    array(keyed, CommandOutcome::sqlState),
                    Long.toString(progress.timeMicros()));
        }
        pipeline.controlUnnamed(
                SQL,
                TYPES,
                token,
                int8(from),
                int8(until),
                int8(progress.timeMicros()),
                int8(progress.digest()),
                int8(progress.ddlIndex()),
                packed,
                changesCatalog == null ? null : new byte[] {(byte) (changesCatalog ? 1 : 0)});
    }

    /** The same record for a command that may have created or changed sequences. */
    LedgerRecord withCatalogChange() {
        return new LedgerRecord(token, from, until, progress, packed, keyed, true);
    }

    /** The same record for a command that was not executed: its request id is not recorded. */
    LedgerRecord withoutRequests() {
        return new LedgerRecord(token, from, until, progress, null, List.of(), changesCatalog);
    }

    /**
     * The same record for a transaction entry. The entry contains the positions of sequences; the executor's own sequences may be ahead.
     */
    LedgerRecord withoutSequences() {
        return new LedgerRecord(token, from, until, progress, packed, keyed, null);
    }

    /** The elements as the text of a PostgreSQL array. The caller must escape the values. */
    static <T> String array(List<T> elements, Function<T, Object> value) {
        return elements.stream()
                .map(element -> "\"" + value.apply(element) + "\"")
                .collect(Collectors.joining(",", "{", "}"));
    }

    /** As PostgreSQL's binary bigint. */
    static byte[] int8(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    /** As PostgreSQL's binary int. */
    static byte[] int4(int value) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(value).array();
    }

    /**
     * What the ledger updates together with the applied index.
     *
     * @param ddlIndex the index after the last DDL statement: commands that were planned before it must be planned again
     */
    record Progress(long timeMicros, long digest, long ddlIndex) {}
}
