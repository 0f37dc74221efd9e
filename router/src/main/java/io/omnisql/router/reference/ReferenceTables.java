package io.omnisql.router.reference;

import static java.util.Objects.requireNonNull;

import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.router.catalog.Groups;
import io.omnisql.router.catalog.HistoryEntry;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.commit.Participant;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Row;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Adds and removes reference tables, and keeps them equal after DDL, in a client's transaction that has the lock for changes. */
public final class ReferenceTables {
    private static final String KEYS = "SELECT key, referenced FROM omnisql.keys_to_unshared(NULL)";
    private static final String SHARDED_REFERRERS = """
            SELECT conrelid::pg_catalog.regclass FROM pg_catalog.pg_constraint JOIN omnisql.sharded_table ON relation = conrelid
            WHERE confrelid = $1::pg_catalog.regclass""";
    private static final String OWNS = """
            SELECT pg_catalog.pg_has_role(relowner, 'USAGE') FROM pg_catalog.pg_class
            WHERE oid OPERATOR(pg_catalog.=) $1::pg_catalog.regclass""";

    private interface Work {
        void run(Permit original, Permit copy) throws IOException;
    }

    private final Groups groups;
    private final Map<Integer, Backend> sessions;
    private final Backend first;
    private final Consumer<HistoryEntry.Step> history;

    /** @param sessions the client's, in the order of the groups, with the guards off */
    public ReferenceTables(Groups groups, Map<Integer, Backend> sessions, Consumer<HistoryEntry.Step> history) {
        this.groups = groups;
        this.sessions = sessions;
        this.first = requireNonNull(sessions.get(Layout.FIRST_GROUP));
        this.history = history;
    }

    /** {@code omnisql.share_table}: copies a table to all groups, with those that it refers to. Returns the new reference tables. */
    public List<String> share(String table) throws IOException {
        List<String> tables = names("SELECT omnisql.qualified(pg_catalog.unnest(omnisql.with_referenced($1)))", table);
        if (!tables.isEmpty()) {
            change(tables, true, (original, copy) -> {
                copy.setShared(tables, true);
                for (String each : tables) {
                    original.fill(each, copy);
                }
            });
        }
        return tables;
    }

    /** {@code omnisql.unshare_table}: leaves the rows of a table only in group 1. */
    public void unshare(String table) throws IOException {
        List<String> found = ifShared(table);
        if (found.isEmpty()) {
            throw new SqlFailure(SqlState.INVALID_PARAMETER_VALUE, "table " + table + " is not a reference table");
        }
        List<String> referrers = names(SHARDED_REFERRERS, table);
        if (!referrers.isEmpty()) {
            throw new SqlFailure(
                    "2BP01", "sharded table %s has a foreign key to %s".formatted(referrers.getFirst(), table));
        }
        change(found, false, (_, copy) -> {
            copy.deleteRows(found.getFirst());
            copy.setShared(found, false);
        });
        Backend.executeAll(sessions.values(), "SELECT omnisql.protect()");
    }

    /** Precedes {@code shard_table}, which drops the copies of a reference table. Shares the tables that this one refers to, and returns them. */
    public List<String> prepareSharding(String table) throws IOException {
        List<String> found = ifShared(table);
        if (!found.isEmpty()) {
            change(found, false, (_, copy) -> copy.setShared(found, false));
        }
        return shareAll(names(
                "SELECT referenced FROM omnisql.keys_to_unshared($1) WHERE referring = $1::pg_catalog.regclass",
                table));
    }

    /** The foreign keys that lack a reference table, for {@link #shareForNewKeys}. */
    public List<Row> keysToUnshared() throws IOException {
        return first.execute(KEYS);
    }

    /** Shares the tables that the new foreign keys of group 1 need, and returns them. Then the other groups can check those keys. */
    public List<String> shareForNewKeys(List<Row> before) throws IOException {
        List<String> known = before.stream().map(key -> key.text(0)).toList();
        return shareAll(keysToUnshared().stream()
                .filter(key -> !known.contains(key.text(0)))
                .map(key -> key.text(1))
                .toList());
    }

    /** Follows DDL in all groups: the copies get the values that it has computed in group 1. Throws 0A000 if they stay different. */
    public void reconcile() throws IOException {
        for (String table : names("SELECT omnisql.qualified(relation) FROM omnisql.altered_reference")) {
            inAllGroups(List.of(table), true, (original, copy) -> {
                Row wanted = original.checksum(table);
                if (!wanted.equals(copy.checksum(table))) {
                    original.overwrite(table, copy);
                }
                if (!wanted.equals(copy.checksum(table))) {
                    throw Sql.unsupported(
                            "the copies of reference table " + table + " would differ",
                            "Add the column without values, and fill it with UPDATE.");
                }
            });
        }
    }

    /** With an older snapshot the foreign keys work only in group 1, as they do if the role does not own the tables. */
    private List<String> shareAll(List<String> tables) throws IOException {
        List<String> shared = new ArrayList<>();
        for (String table : tables) {
            if (seesAllRows()) {
                shared.addAll(share(table));
            }
        }
        return shared;
    }

    private void change(List<String> tables, boolean isShared, Work work) throws IOException {
        for (String table : tables) {
            if (!first.row(OWNS, table).flag(0)) {
                throw new SqlFailure(SqlState.INSUFFICIENT_PRIVILEGE, "must be owner of table " + table);
            }
        }
        inAllGroups(tables, isShared, work);
        // New groups lack that function, and skip the step.
        String call = "SELECT omnisql.note_references(%s, %s)".formatted(Sql.literal(Sql.array(tables)), isShared);
        history.accept(new HistoryEntry.Step(
                "SELECT omnisql.run_all(ARRAY[%s]) WHERE pg_catalog.to_regproc('omnisql.note_references') IS NOT NULL"
                        .formatted(Sql.literal(call)),
                Map.of(
                        "role",
                        first.row("SELECT pg_catalog.current_setting('role')").text(0))));
    }

    private void inAllGroups(List<String> tables, boolean isShared, Work work) throws IOException {
        if (!seesAllRows()) {
            throw Sql.unsupported(
                    "the copies of " + tables.getFirst()
                            + " would miss what was written after the transaction's snapshot",
                    "Send the statement alone, or in a READ COMMITTED transaction.");
        }
        Permit original = Permit.toCopy(groups, new Participant(Layout.FIRST_GROUP, first));
        original.setShared(tables, isShared);
        for (Map.Entry<Integer, Backend> session : sessions.entrySet()) {
            if (session.getKey() != Layout.FIRST_GROUP) {
                Permit copy = Permit.toCopy(groups, new Participant(session.getKey(), session.getValue()));
                work.run(original, copy);
                copy.end();
            }
        }
        original.end();
    }

    private boolean seesAllRows() throws IOException {
        return first.row("SELECT pg_catalog.current_setting('transaction_isolation')")
                .text(0)
                .startsWith("read ");
    }

    private List<String> ifShared(String table) throws IOException {
        return names(
                "SELECT omnisql.qualified(relation) FROM omnisql.reference_table WHERE relation = $1::pg_catalog.regclass",
                table);
    }

    private List<String> names(String query, String... parameters) throws IOException {
        return first.query(query, parameters).stream().map(row -> row.text(0)).toList();
    }
}
