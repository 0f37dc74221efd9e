package io.omnisql.node.apply;

import io.omnisql.node.changes.Change.SequencePosition;
import io.omnisql.node.gateway.StatementResult;
import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.sql.RequestId;
import io.omnisql.node.transaction.LedgerStatement;
import io.omnisql.node.transaction.TransactionEpoch;
import io.omnisql.omnipaxos.NodeId;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The ledger: the tables that record the applied index and the request ids of applied commands. Uses a session of the superuser. Used by
 * the applier's thread only.
 */
final class AppliedLedger implements AutoCloseable {
    private static final int TOKEN_BYTES = 32;
    private static final Duration END_MAX = Duration.ofSeconds(10);

    private final PostgresSession session;
    private final Pipeline pipeline;
    private final GroupTransaction transaction;
    private final PartTable parts;
    private final PreparedTable prepared;
    private final byte[] token = new byte[TOKEN_BYTES];
    private boolean hasProgress = true; // An earlier run may have left rows.

    private AppliedLedger(PostgresSession session, OutcomeBuilder outcomes) {
        this.session = session;
        this.pipeline = new Pipeline(session);
        this.transaction = new GroupTransaction(pipeline, outcomes);
        this.parts = new PartTable(session);
        this.prepared = new PreparedTable(session);
    }

    /** Opens the ledger and replaces its token: from now on an earlier {@link AppliedLedger} cannot write. */
    static AppliedLedger open(PostgresSession session, OutcomeBuilder outcomes) throws IOException {
        var ledger = new AppliedLedger(session, outcomes);
        new SecureRandom().nextBytes(ledger.token);
        session.rows(
                "INSERT INTO omnisql.ledger_token (hash) VALUES ($1::bytea)"
                        + " ON CONFLICT (is_only) DO UPDATE SET hash = excluded.hash",
                "\\x" + HexFormat.of().formatHex(sha256(ledger.token)));
        ledger.hideFromCapture(session);
        return ledger;
    }

    /** The secret by which sessions of clients' roles may write the ledger. */
    byte[] token() {
        return token.clone();
    }

    /** Excludes the session's writes from change capture, because they come from the log. */
    void hideFromCapture(PostgresSession applying) throws IOException {
        applying.rows(
                "SELECT omnisql.hide_from_capture($1)", "\\x" + HexFormat.of().formatHex(token));
    }

    /** How far the log is applied. */
    record State(long appliedIndex, LedgerRecord.Progress progress) {}

    /** Reads how far the log is applied. */
    State state() throws IOException {
        gatherProgress();
        @Nullable
        String[] row = session.rows(
                        "SELECT applied_index, last_time_micros, rolling_digest, definition_index FROM omnisql.applied")
                .getFirst();
        return new State(number(row[0]), new LedgerRecord.Progress(number(row[1]), number(row[2]), number(row[3])));
    }

    /** The request id of an executed command, and its slot. */
    record Recorded(RequestId id, long slot) {}

    /** Fills the window with the request ids from {@code fromSlot} on, and returns them. */
    List<Recorded> load(RequestWindow window, long fromSlot) throws IOException {
        window.clear();
        var rows = session.rows(
                "SELECT slot_from, encode(packed, 'hex') FROM omnisql.requests WHERE slot_until > $1::bigint ORDER BY slot_from",
                Long.toString(fromSlot));
        var recorded = new ArrayList<Recorded>();
        for (@Nullable String[] row : rows) {
            long slot = number(row[0]);
            for (var id : RecordedCommands.ids(bytes(row[1]))) {
                window.add(id, slot);
                recorded.add(new Recorded(id, slot));
                slot++;
            }
        }
        return recorded;
    }

    /** The recorded results of the command at a slot; empty if they were not kept. */
    List<StatementResult> results(long slot) throws IOException {
        var rows = session.rows(
                "SELECT slot_from, encode(packed, 'hex') FROM omnisql.requests"
                        + " WHERE slot_from <= $1::bigint AND slot_until > $1::bigint",
                Long.toString(slot));
        if (rows.isEmpty()) {
            return List.of(); // The row was deleted; only an idempotency key is kept for longer.
        }
        @Nullable String[] row = rows.getFirst();
        return RecordedCommands.results(bytes(row[1]), Math.toIntExact(slot - number(row[0])));
    }

    /** The record that a transaction of the applier writes as its last statement. */
    LedgerRecord record(long from, long until, LedgerRecord.Progress progress, List<CommandOutcome> outcomes) {
        List<CommandOutcome> keyed =
                outcomes.stream().filter(CommandOutcome::isKeyed).toList();
        return new LedgerRecord(token, from, until, progress, RecordedCommands.encode(outcomes), keyed, false);
    }

    /** Advances the applied index past a command without effect, in a transaction of its own. */
    void recordWithoutEffect(LedgerRecord record) throws IOException {
        gatherProgress();
        pipeline.control(0, "BEGIN");
        commit(record.withoutSequences()); // Open transactions of this node may have locked or advanced them.
    }

    /** Does the same for a transaction entry, and stores the epoch that begins there, if any. */
    void recordInEpoch(LedgerRecord record, @Nullable TransactionEpoch next) throws IOException {
        gatherProgress();
        pipeline.control(0, "BEGIN");
        if (next != null) {
            pipeline.control(
                    0,
                    "DELETE FROM omnisql.transaction_parts WHERE (session_high, session_low, sequence) NOT IN"
                            + " (SELECT session_high, session_low, sequence FROM omnisql.prepared_transactions)");
            NodeId executor = next.executor();
            pipeline.control(
                    0,
                    "UPDATE omnisql.epoch SET number = $1::bigint, executor = $2::bigint",
                    Long.toString(next.number()),
                    Long.toString(executor == null ? 0 : executor.value()));
            pipeline.control(
                    0, "UPDATE omnisql.sequences SET version = 0 WHERE version <> 0"); // Versions are WAL positions.
        }
        commit(record.withoutSequences());
    }

    /** Advances the applied index, in one transaction with statements about the node's own tables. */
    void recordWith(LedgerRecord record, Consumer<Pipeline> statements) throws IOException {
        gatherProgress();
        pipeline.control(0, "BEGIN");
        statements.accept(pipeline);
        commit(record.withoutSequences());
    }

    /** The stored parts of large transactions. */
    PartTable parts() {
        return parts;
    }

    /** The stored transactions that clients have prepared. */
    PreparedTable prepared() {
        return prepared;
    }

    /** Deletes the rows that a replayed DDL statement deletes. Otherwise a prepared transaction would keep them locked. */
    void forgetObjectIds() throws IOException {
        session.rows("DELETE FROM omnisql.object_ids");
    }

    /** Drops the indexes of CREATE INDEX CONCURRENTLY that have not reached the log. To be called only while no transaction runs on this node. */
    void dropUnfinishedIndexes(Activity activity) throws IOException {
        activity.started(session);
        try {
            session.rows("SELECT omnisql.drop_unfinished_indexes()");
        } finally {
            activity.ended();
        }
    }

    private void commit(LedgerRecord record) throws IOException {
        Failure failure = transaction.commit(record);
        if (failure != null) {
            throw new IOException("The ledger cannot be written: " + failure.sqlState() + " " + failure.message());
        }
    }

    /** The epoch at the applied index. */
    TransactionEpoch epoch() throws IOException {
        @Nullable
        String[] row =
                session.rows("SELECT number, executor FROM omnisql.epoch").getFirst();
        long executor = number(row[1]);
        return new TransactionEpoch(number(row[0]), executor == 0 ? null : new NodeId(executor));
    }

    /** The statement by which a transaction in its client's session records its slot, just before COMMIT. */
    LedgerStatement committed(
            CommandOutcome outcome, LedgerRecord.Progress progress, List<SequencePosition> sequences) {
        hasProgress = true;
        return CommittedRecord.of(token, outcome, progress, sequences);
    }

    /** Moves the records that transactions wrote in their clients' sessions to the ledger's main tables, if there are any. */
    void gatherProgress() throws IOException {
        if (hasProgress) {
            session.rows("SELECT omnisql.gather_progress()");
            hasProgress = false;
        }
    }

    /** Resets all sequences to their positions at the applied index. */
    void restoreSequences() throws IOException {
        session.rows("SELECT omnisql.restore_sequences()");
    }

    /**
     * The records of these idempotency keys, as far as they are kept. A key may already be too old to count: the caller must check its
     * age.
     */
    Map<RequestId, RememberedKey> keys(List<RequestId> ids) throws IOException {
        var found = new HashMap<RequestId, RememberedKey>();
        if (ids.isEmpty()) {
            return found;
        }
        for (@Nullable
        String[] row : session.rows(
                "SELECT k.session_high, k.session_low, k.sequence, k.slot, k.time_micros, k.sqlstate FROM omnisql.keys k"
                        + " JOIN unnest($1::bigint[], $2::bigint[], $3::bigint[]) AS a (high, low, sequence)"
                        + " ON (k.session_high, k.session_low, k.sequence) = (a.high, a.low, a.sequence)",
                LedgerRecord.array(ids, RequestId::sessionHigh),
                LedgerRecord.array(ids, RequestId::sessionLow),
                LedgerRecord.array(ids, RequestId::sequence))) {
            var id = new RequestId(number(row[0]), number(row[1]), number(row[2]));
            found.put(id, new RememberedKey(number(row[3]), number(row[4]), row[5]));
        }
        return found;
    }

    /** Deletes the records of requests before a slot. */
    void prune(long slot) throws IOException {
        session.rows("DELETE FROM omnisql.requests WHERE slot_until <= $1::bigint", Long.toString(slot));
        session.rows("SELECT omnisql.prune_capture_tables()");
    }

    /** Deletes the idempotency keys that were applied before the slot or before the time of {@code oldest}. */
    void pruneKeys(RememberedKey oldest) throws IOException {
        session.rows(
                "DELETE FROM omnisql.keys WHERE slot < $1::bigint OR time_micros < $2::bigint",
                Long.toString(oldest.slot()),
                Long.toString(oldest.timeMicros()));
    }

    CatalogTraits traits() throws IOException {
        return CatalogTraits.read(session);
    }

    String rolesDigest() throws IOException {
        return CatalogTraits.readRolesDigest(session);
    }

    /** Whether the catalog allows a session of this role. */
    boolean admits(String role) throws IOException {
        return "t".equals(session.single("SELECT omnisql.may_log_in($1)", role));
    }

    /** Terminates the sessions of this role, so that the applier can open one. */
    void endSessionsOf(String role) throws IOException {
        session.rows("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = $1", role);
    }

    /** Terminates an abandoned session and waits for its end: until then it could advance sequences. */
    void awaitEnd(int pid) throws IOException, LocalFailureException {
        session.rows(
                "SELECT pg_terminate_backend($1::int, $2::bigint)",
                Integer.toString(pid),
                Long.toString(END_MAX.toMillis()));
        if (!session.single("SELECT count(*) FROM pg_stat_activity WHERE pid = $1::int", Integer.toString(pid))
                .equals("0")) {
            throw new LocalFailureException("PostgreSQL's session " + pid + " did not end in time");
        }
    }

    /** Ends the prepared transactions that are left. To be called only while no transaction runs on this node. */
    void settlePrepared() throws IOException {
        PostgresPreparedTransactions.settle(session);
    }

    @Override
    public void close() {
        session.close();
    }

    private static long number(@Nullable String text) {
        return Long.parseLong(String.valueOf(text));
    }

    private static byte[] bytes(@Nullable String hex) {
        return HexFormat.of().parseHex(String.valueOf(hex));
    }

    private static byte[] sha256(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java platform has SHA-256", e);
        }
    }
}
