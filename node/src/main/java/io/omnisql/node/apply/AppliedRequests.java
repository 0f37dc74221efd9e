package io.omnisql.node.apply;

import io.omnisql.node.gateway.AppliedResult;
import io.omnisql.node.gateway.IdempotencyKeys;
import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.gateway.StatementResult;
import io.omnisql.node.gateway.TransactionalWriter.Attempt;
import io.omnisql.node.gateway.WriteCommand;
import io.omnisql.node.gateway.WriteOutcome;
import io.omnisql.node.pgclient.PostgresError;
import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.postgres.PostgresInstance;
import io.omnisql.node.sql.RequestId;
import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Looks up in the ledger whether a write was applied before. Thread-safe. */
public final class AppliedRequests implements AutoCloseable {
    private static final Duration SESSION_MAX = Duration.ofSeconds(10);
    private static final String BY_KEY =
            "SELECT k.slot, k.sqlstate, r.slot_from, pg_catalog.encode(r.packed, 'hex') FROM omnisql.keys k"
                    + " LEFT JOIN omnisql.requests r ON r.slot_from <= k.slot AND r.slot_until > k.slot"
                    + " WHERE k.session_high = $1 AND k.session_low = $2 AND k.sequence = $3";
    /** Reads the whole table: only for writes whose leader was lost. */
    private static final String BY_ID = "SELECT r.slot_from, pg_catalog.encode(r.packed, 'hex') FROM omnisql.requests r"
            + " WHERE position($1::bytea IN r.packed) > 0 ORDER BY r.slot_from";

    private static final SqlError RESULT_LOST = SqlError.withHint(
            "40003",
            "the write took effect, but the leader was lost before it could report the result",
            "Read to see it.");

    private final PostgresInstance postgres;
    private @Nullable PostgresSession session;

    /** Creates a lookup in the ledger of this instance. */
    public AppliedRequests(PostgresInstance postgres) {
        this.postgres = postgres;
    }

    /** The id under which the log knows the command. */
    public static RequestId id(WriteCommand command) {
        String key = command.idempotencyKey();
        return key == null
                ? command.requestId()
                : IdempotencyKeys.requestId(command.client().sessionUser(), key);
    }

    /**
     * What the log knows of earlier attempts.
     *
     * @param command to be executed if there is no outcome. It has another id than before if the log refused an attempt under that one
     * @param outcome of an attempt that was applied, or null
     */
    public record Earlier(WriteCommand command, @Nullable WriteOutcome outcome) {}

    /** Looks for earlier attempts. For a command without a key, only if it may have run. */
    public synchronized Earlier earlier(Attempt attempt) throws IOException {
        WriteCommand command = attempt.command();
        if (!attempt.mayHaveRun() && command.idempotencyKey() == null) {
            return new Earlier(command, null);
        }
        WriteOutcome outcome = recorded(command);
        while (isRefused(outcome)) { // Ends, because the ledger contains each of these ids.
            command = command.following();
            outcome = recorded(command);
        }
        return new Earlier(command, outcome);
    }

    private @Nullable WriteOutcome recorded(WriteCommand command) throws IOException {
        return command.idempotencyKey() == null ? byId(id(command)) : byKey(id(command));
    }

    /** Whether the entry was without effect because its node did not run transactions any more. */
    private static boolean isRefused(@Nullable WriteOutcome outcome) {
        return outcome instanceof WriteOutcome.Applied(AppliedResult result)
                && Refusal.EPOCH_OVER.equals(result.results().getLast().sqlState());
    }

    private @Nullable WriteOutcome byKey(RequestId id) throws IOException {
        var rows = rows(
                BY_KEY, Long.toString(id.sessionHigh()), Long.toString(id.sessionLow()), Long.toString(id.sequence()));
        if (rows.isEmpty()) {
            return null;
        }
        @Nullable String[] row = rows.getFirst();
        long slot = Long.parseLong(String.valueOf(row[0]));
        return new WriteOutcome.Applied(new AppliedResult(slot, slot + 1, results(row, slot)));
    }

    private static List<StatementResult> results(@Nullable String[] row, long slot) throws IOException {
        if (row[1] != null) {
            return Refusal.error(row[1], "The command failed when it was executed; what it said then is not kept");
        }
        List<StatementResult> kept = row[3] == null
                ? List.of()
                : RecordedCommands.results(
                        HexFormat.of().parseHex(row[3]),
                        Math.toIntExact(slot - Long.parseLong(String.valueOf(row[2]))));
        return areKept(kept) ? kept : Refusal.resultNotKept();
    }

    /** A transaction whose results were not kept is recorded with an empty one. */
    private static boolean areKept(List<StatementResult> results) {
        return results.stream().anyMatch(result -> result.wire().length > 0);
    }

    private @Nullable WriteOutcome byId(RequestId id) throws IOException {
        for (@Nullable String[] row : rows(BY_ID, "\\x" + HexFormat.of().formatHex(RecordedCommands.bytes(id)))) {
            byte[] packed = HexFormat.of().parseHex(String.valueOf(row[1]));
            int place = RecordedCommands.ids(packed).indexOf(id);
            if (place >= 0) { // The bytes may also be part of a result.
                long slot = Long.parseLong(String.valueOf(row[0])) + place;
                List<StatementResult> results = RecordedCommands.results(packed, place);
                return areKept(results)
                        ? new WriteOutcome.Applied(new AppliedResult(slot, slot + 1, results))
                        : new WriteOutcome.Unknown(RESULT_LOST);
            }
        }
        return null;
    }

    private List<@Nullable String[]> rows(String sql, String... values) throws IOException {
        PostgresSession known = session;
        if (known != null && known.isOpen()) {
            try {
                return session().rows(sql, values);
            } catch (PostgresError e) {
                throw e;
            } catch (IOException e) {
                known.close(); // PostgreSQL may have been restarted since the last query.
            }
        }
        return session().rows(sql, values);
    }

    private PostgresSession session() throws IOException {
        PostgresSession known = session;
        if (known == null || !known.isOpen()) {
            known = PostgresSession.open(
                    postgres.socketAddress(),
                    postgres.superuser(),
                    DatabaseBootstrap.DATABASE,
                    DatabaseBootstrap.SUPERUSER_OPTIONS,
                    SESSION_MAX);
            session = known;
        }
        known.deadline(SESSION_MAX);
        return known;
    }

    @Override
    public synchronized void close() {
        if (session != null) {
            session.close();
        }
    }
}
