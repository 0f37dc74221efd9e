package io.omnisql.node.replay;

import io.omnisql.node.changes.Change;
import io.omnisql.node.changes.Change.DdlStatement;
import io.omnisql.node.changes.Change.SequencePosition;
import io.omnisql.node.changes.Change.Truncate;
import io.omnisql.node.changes.Table;
import io.omnisql.node.changes.TransactionChanges;
import io.omnisql.node.changes.Value;
import io.omnisql.node.pgclient.PostgresError;
import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.replay.TableDescription.Protection;
import io.omnisql.node.sql.TableAsQuery;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Applies the changes of transactions that another node executed, within an open transaction of a session. The session's role must not
 * have more rights than the client: code that a client's function defers to the COMMIT runs with the rights of this role.
 *
 * <p>Between two DDL statements the changes of different tables are independent, because neither triggers nor foreign keys are active. The
 * replayer therefore collects changes by table and sends them together. Used by one thread.
 */
public final class ChangeReplayer {
    private static final int ROWS_GATHERED_MAX = 20_000;
    private static final long CHARACTERS_GATHERED_MAX = 4 << 20;
    private static final Pattern CUSTOM_SETTING = Pattern.compile("(?!omnisql|plpgsql\\.)\\w+\\.");

    private final PostgresSession session;
    private final ReplayCalls calls;
    private final Map<String, TableDescription> descriptions = new HashMap<>();

    private final Map<String, TableStatements> tables = new LinkedHashMap<>();
    private final Map<String, SequencePosition> sequences = new LinkedHashMap<>();
    private final Statements others = new Statements();
    private boolean hasCustomSettings;
    private int gathered;
    private long gatheredCharacters;
    private String slots = "";

    /**
     * Creates a replayer for one session.
     *
     * @param token the secret by which the ledger recognises the node
     */
    public ChangeReplayer(PostgresSession session, byte[] token) {
        this.session = session;
        this.calls = new ReplayCalls(session, token);
    }

    /** Returns the changes of one transaction piece by piece. */
    public interface ChangesSource {
        /** The next piece; null at the end. */
        @Nullable
        TransactionChanges next() throws IOException;
    }

    /** One transaction of the log. */
    public record DecidedChanges(long slot, TransactionChanges changes) {}

    /**
     * Applies transactions in their order. If it fails, the caller must roll back the session's transaction.
     *
     * @throws DivergenceException if a change does not fit this node's data
     * @throws PostgresError if the cause may be temporary: lack of space or time, a lock
     * @throws IOException if the session is lost
     */
    public void apply(List<DecidedChanges> transactions) throws IOException, DivergenceException {
        if (transactions.isEmpty()) {
            return;
        }
        long first = transactions.getFirst().slot();
        long last = transactions.getLast().slot();
        slots = first == last ? "slot " + first : "slots " + first + " to " + last;
        clear();
        for (DecidedChanges transaction : transactions) {
            for (Change change : transaction.changes().changes()) {
                apply(transaction.changes().tables(), change);
            }
        }
        flush();
        calls.checkConstraints(slots);
    }

    /**
     * Applies one transaction, with only one piece of it in memory at a time. Fails like {@link #apply(List)}, and if the source fails.
     *
     * @param slot the transaction's slot in the log
     */
    public void apply(long slot, ChangesSource source) throws IOException, DivergenceException {
        slots = "slot " + slot;
        clear();
        for (TransactionChanges piece = source.next(); piece != null; piece = source.next()) {
            for (Change change : piece.changes()) {
                apply(piece.tables(), change);
            }
        }
        flush();
        calls.checkConstraints(slots);
    }

    /** Calls a function of the schema omnisql with the superuser's rights, once for each list of arguments. Fails like {@link #apply(List)}. */
    public void call(String function, List<List<String>> arguments) throws IOException, DivergenceException {
        for (List<String> each : arguments) {
            others.add(
                    "SELECT omnisql." + function + "(" + SqlText.list(each, (String text) -> SqlText.literal(text))
                            + ")",
                    1,
                    function);
        }
        flush();
    }

    /** Whether a DDL statement has defined a setting of the application. RESET cannot remove it, so the session must not be used again. */
    public boolean hasCustomSettings() {
        return hasCustomSettings;
    }

    /** Clears the cached table descriptions. Must be called after any other session has executed a DDL statement. */
    public void forgetTables() {
        descriptions.clear();
    }

    private void apply(List<Table> known, Change change) throws IOException, DivergenceException {
        switch (change) {
            case Change.Insert insert -> of(known.get(insert.table())).insert(insert);
            case Change.Update update -> of(known.get(update.table())).update(update);
            case Change.Delete delete -> of(known.get(delete.table())).delete(delete);
            case Truncate truncate -> truncate(known, truncate);
            case DdlStatement ddl -> executeDdl(ddl);
            case SequencePosition position ->
                sequences.merge(
                        SqlText.qualified(position.schema(), position.name()),
                        position,
                        (one, other) -> one.version() > other.version() ? one : other);
            case Change.MissingValue missing -> {
                String table = SqlText.qualified(missing.schema(), missing.table());
                others.add(
                        "SELECT omnisql.replay_missing_value(" + SqlText.literal(table) + ", "
                                + SqlText.literal(missing.column()) + ", "
                                + SqlText.literal(SqlText.arrayOf(missing.value())) + ")",
                        1,
                        table);
            }
        }
        gathered++;
        gatheredCharacters += characters(change);
        if (gathered >= ROWS_GATHERED_MAX || gatheredCharacters >= CHARACTERS_GATHERED_MAX) {
            flush();
        }
    }

    private static long characters(Change change) {
        return switch (change) {
            case Change.Insert insert -> characters(insert.row());
            case Change.Update update -> characters(update.old()) + characters(update.row());
            case Change.Delete delete -> characters(delete.old());
            default -> 0;
        };
    }

    private static long characters(List<Value> row) {
        long sum = 0;
        for (Value value : row) {
            sum += value instanceof Value.Text(String text) ? text.length() : 0;
        }
        return sum;
    }

    private TableStatements of(Table table) throws IOException, DivergenceException {
        String name = SqlText.qualified(table.schema(), table.name());
        TableStatements statements = tables.get(name);
        if (statements != null && !statements.table().equals(table)) {
            flush();
            statements = null;
        }
        if (statements == null) {
            TableDescription description = describe(table);
            try {
                statements = new TableStatements(table, description);
            } catch (IllegalArgumentException e) {
                throw new DivergenceException(name, slots, String.valueOf(e.getMessage()), null);
            }
            tables.put(name, statements);
        }
        return statements;
    }

    private TableDescription describe(Table table) throws IOException, DivergenceException {
        String name = SqlText.qualified(table.schema(), table.name());
        TableDescription description = descriptions.get(name);
        if (description == null) {
            description = TableDescription.read(session, table.schema(), table.name());
            if (description == null) {
                throw new DivergenceException(name, slots, "there is no such table", null);
            }
            descriptions.put(name, description);
        }
        return description;
    }

    private void truncate(List<Table> known, Truncate truncate) throws IOException, DivergenceException {
        flush();
        calls.tryCheckConstraints(slots);
        descriptions.clear(); // Deferred code of a client may have executed DDL statements.
        var names = new ArrayList<String>();
        var ids = new ArrayList<String>();
        for (int number : truncate.tables()) {
            Table table = known.get(number);
            TableDescription description = describe(table);
            ids.add(Long.toString(description.id()));
            names.add((description.isPartitioned() ? "" : "ONLY ") + SqlText.qualified(table.schema(), table.name()));
        }
        String list = String.join(", ", names);
        String statement = "TRUNCATE " + list + (truncate.restartsIdentity() ? " RESTART IDENTITY" : "");
        if (truncate.cascades()) {
            others.add(statement + " CASCADE", 0, list);
        } else {
            others.add(
                    "SELECT omnisql.truncate_referenced('{" + String.join(",", ids) + "}', "
                            + SqlText.literal(statement) + ")",
                    1,
                    list);
        }
        if (truncate.restartsIdentity()) {
            others.add("SELECT omnisql.capture_sequences()", 1, list);
        }
        flush();
        descriptions.clear(); // So may the functions of the rebuilt indexes.
    }

    /** Sends the collected changes. */
    private void flush() throws IOException, DivergenceException {
        var plain = new Statements();
        var protectedTables = new ArrayList<TableStatements>();
        for (TableStatements table : tables.values()) {
            if (table.protection() == Protection.NONE) {
                plain.addAll(table.finish());
            } else {
                protectedTables.add(table);
            }
        }
        sequences.forEach((name, position) -> plain.add(
                "SELECT omnisql.replay_sequence(" + SqlText.literal(name) + ", " + position.lastValue() + ", "
                        + position.isCalled() + ", " + position.version() + ")",
                1,
                name));
        plain.addAll(others);
        if (!plain.isEmpty()) {
            calls.add(plain, knownUntil());
        }
        for (TableStatements table : protectedTables) {
            calls.add(table.finish(), table.description(), table.protection());
        }
        clear();
        calls.execute(slots);
    }

    /** The oldest index at which a cached description was read; null if there is none. */
    private @Nullable Long knownUntil() {
        return descriptions.values().stream()
                .map(TableDescription::knownUntil)
                .min(Long::compare)
                .orElse(null);
    }

    private void clear() {
        tables.clear();
        sequences.clear();
        others.clear();
        gathered = 0;
        gatheredCharacters = 0;
    }

    private void executeDdl(DdlStatement ddl) throws IOException, DivergenceException {
        String lastObjectId = ddl.settings().get(DdlStatement.LAST_OBJECT_ID);
        if (lastObjectId != null) {
            others.add("SELECT omnisql.follow_object_id(" + SqlText.literal(lastObjectId) + ")", 1, "object ids");
        }
        flush();
        calls.tryCheckConstraints(slots); // PostgreSQL refuses to alter a table whose checks are pending.
        descriptions.clear();
        var sql = new StringBuilder("SELECT pg_catalog.set_config('role', $1, true)");
        var values = new ArrayList<>(List.of(ddl.role()));
        for (Map.Entry<String, String> setting : ddl.settings().entrySet()) {
            hasCustomSettings |= CUSTOM_SETTING.matcher(setting.getKey()).lookingAt();
            values.add(setting.getKey());
            values.add(setting.getValue());
            sql.append(", pg_catalog.set_config($")
                    .append(values.size() - 1)
                    .append(", $")
                    .append(values.size())
                    .append(", true)");
        }
        // The leader has checked them. They may name temporary tables of the client's session.
        sql.append(", pg_catalog.set_config('check_function_bodies', 'off', true)");
        try {
            session.rows(sql.toString(), values.toArray(String[]::new));
            session.rows(TableAsQuery.withoutData(ddl.sql()));
        } catch (PostgresError e) {
            throw ReplayCalls.translated(e, "DDL statement " + start(ddl.sql()), slots);
        }
        // If a crash could undo the statement, its repetition would give the objects other ids.
        session.execute("RESET ALL; RESET ROLE; SET LOCAL synchronous_commit = on");
    }

    private static String start(String sql) {
        int length = 100;
        return sql.length() <= length ? sql : sql.substring(0, length) + "...";
    }
}
