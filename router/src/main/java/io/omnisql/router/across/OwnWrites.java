package io.omnisql.router.across;

import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.router.code.Reach;
import io.omnisql.router.state.Target;
import io.omnisql.router.statement.Outline;
import io.omnisql.router.statement.Tokens;
import io.omnisql.router.transaction.StatementSnapshot;
import io.omnisql.router.transaction.Transaction;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Row;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The writes that one statement across groups must not see. PostgreSQL hides what a transaction writes after the start of a statement or a
 * cursor. But postgres_fdw sends a statement for each range only when it gets there, and that sees them.
 * So such a read gets a snapshot from before the writes, or skips the written rows if it locks rows. Any other is refused.
 */
final class OwnWrites {
    private static final Pattern WRITE =
            Pattern.compile("^(?:INSERT INTO|UPDATE|DELETE FROM) ((?:\"[^\"]*+\"|[^ (\"])++)");

    private static final String LOCKED_FOR_WRITING = """
            SELECT pg_catalog.format('%s.%I', relnamespace::pg_catalog.regnamespace, relname)
            FROM pg_catalog.pg_locks JOIN pg_catalog.pg_class c ON c.oid = relation
            WHERE pid = pg_catalog.pg_backend_pid() AND relkind IN ('r', 'p') AND mode IN ('RowExclusiveLock', 'AccessExclusiveLock')""";

    /** Bit 2 of the type stands for BEFORE, 8 and 16 for DELETE and UPDATE. Checks of constraints and the triggers of moves change no rows. */
    private static final String WRITING_TRIGGERS = """
            SELECT FROM pg_catalog.pg_trigger JOIN pg_catalog.pg_proc p ON p.oid = tgfoid
            WHERE tgrelid IN (SELECT pg_catalog.to_regclass(pg_catalog.unnest($1::pg_catalog.text[])))
              AND tgtype & 2 = 0 AND tgtype & (8 | 16) <> 0 AND tgenabled <> 'D'
              AND (NOT tgisinternal OR proname ~ 'cascade|set') AND pronamespace <> ALL ('{omnisql,omnisql_ranges}'::pg_catalog.regnamespace[])""";

    /** The rows that the session has written, for each table that its transaction may have written to, and for that table's root. */
    private static final String ROWS_WRITTEN = """
            SELECT pg_catalog.format('%s.%I', relnamespace::pg_catalog.regnamespace, relname), pg_catalog.sum(written)
            FROM pg_catalog.pg_locks JOIN pg_catalog.pg_class c ON c.oid IN (relation, pg_catalog.pg_partition_root(relation)),
            LATERAL (SELECT pg_catalog.pg_stat_get_xact_tuples_inserted(relation) + pg_catalog.pg_stat_get_xact_tuples_updated(relation)
                            + pg_catalog.pg_stat_get_xact_tuples_deleted(relation)) AS counted (written)
            WHERE pid = pg_catalog.pg_backend_pid() AND mode = 'RowExclusiveLock' AND written > 0 GROUP BY 1""";

    static final Pattern LOCKS = Pattern.compile(" FOR (UPDATE|SHARE)( OF r\\d+)?$");

    /** The ids of the session's transaction and of its open subtransactions. */
    private static final String TRANSACTION_IDS = """
            SELECT transactionid FROM pg_catalog.pg_locks
            WHERE pid = pg_catalog.pg_backend_pid() AND locktype = 'transactionid' AND mode = 'ExclusiveLock'""";

    /** Which reads can be kept from seeing the writes. */
    private enum Hiding {
        /** Code must see what it has written before. */
        NONE,
        /** A read that locks must not skip the rows that a trigger has written. */
        PLAIN_READS,
        ALL_READS
    }

    /** A group before the statement's first write there. The writes have other transaction ids than these. */
    private record Before(StatementSnapshot snapshot, List<Row> transactionIds) {}

    /** A statement of postgres_fdw as its group must get it, and the snapshot that may cover it. */
    record Admitted(String sql, StatementSnapshot snapshot) {}

    private final Hiding hiding;
    private final Map<Backend, Before> beforeWrites = new HashMap<>();
    private boolean hasReadFirst;
    private final boolean isCursorAfterWrite;
    private final boolean mayWriteInTriggers;
    private final boolean mayReadOwnInserts;
    private boolean hasRead;
    private boolean hasBuffered;

    /** {@link #ROWS_WRITTEN} before the statement's first write in each group. */
    private final Map<Backend, Set<Row>> countsBefore = new HashMap<>();

    /** Qualified names, as raw texts. */
    private final Set<String> written = new HashSet<>();

    private final Set<String> writtenByTransaction = new HashSet<>();
    private final Set<Backend> askedForLocks = new HashSet<>();
    private final Set<Backend> withoutTriggers = new HashSet<>();

    private OwnWrites(
            boolean isCursorAfterWrite, boolean mayWriteInTriggers, boolean mayReadOwnInserts, Hiding hiding) {
        this.mayReadOwnInserts = mayReadOwnInserts;
        this.hiding = hiding;
        this.isCursorAfterWrite = isCursorAfterWrite;
        this.mayWriteInTriggers = mayWriteInTriggers;
    }

    static OwnWrites ofStatement(Outline outline, Reach reach) {
        Hiding hiding = Hiding.NONE;
        if (outline.traits().kind() == Kind.WRITE && outline.has(Outline.Mark.FROM) && !reach.callsStoredCode()) {
            hiding = reach.mayWriteInTriggers() && reach.sharesTablesWithTriggers()
                    ? Hiding.PLAIN_READS
                    : Hiding.ALL_READS;
        }
        return new OwnWrites(false, reach.mayWriteInTriggers(), reach.mayReadOwnInserts(), hiding);
    }

    /** @param isAfterWrite whether another statement may have written since the cursor's start */
    static OwnWrites ofCursor(boolean isAfterWrite) {
        return new OwnWrites(isAfterWrite, true, false, Hiding.NONE);
    }

    /** Checks and notes a statement of postgres_fdw for this session. A named one writes single rows, and so searches for none. */
    Admitted admit(Relay.Activity activity, Target target, String sql, boolean isNamed) throws IOException {
        Matcher write = WRITE.matcher(sql);
        boolean isWrite = write.find();
        if (sql.startsWith("DECLARE ") || (isWrite && !isNamed)) {
            checkCursor(target.backend(), sql);
            hasRead = true;
            hasReadFirst |= written.isEmpty();
            if (namesAny(sql, written) || namesAny(sql, writtenSinceStart(target.backend()))) {
                return hidingWrites(target.backend(), sql, activity.snapshot());
            }
        }
        if (mayReadOwnInserts && sql.startsWith("INSERT ") && !sql.contains(" RETURNING ")) {
            checkBuffered(sql);
        }
        if (isWrite) {
            beforeWrite(activity.transaction(), target);
            if (written.add(write.group(1))) {
                withoutTriggers.clear();
            }
        }
        return new Admitted(sql, activity.snapshot());
    }

    /** Without RETURNING, postgres_fdw holds rows back. A function that has run for a later row has missed them. */
    private void checkBuffered(String insert) {
        if (hasRead && (hasBuffered || insert.contains("), ("))) {
            throw Sql.unsupported(
                    "a function would miss the rows that its statement has inserted across groups",
                    "Send one statement for each shard key, or declare the function STABLE.");
        }
        hasBuffered = true;
    }

    private void beforeWrite(Transaction transaction, Target target) throws IOException {
        Backend group = target.backend();
        if (mayWriteInTriggers && !countsBefore.containsKey(group)) {
            countsBefore.put(group, Set.copyOf(group.execute(ROWS_WRITTEN)));
        }
        if (hiding != Hiding.NONE && !beforeWrites.containsKey(group)) {
            transaction.beginAttempt(target.group());
            beforeWrites.put(group, new Before(StatementSnapshot.takenIn(target), group.execute(TRANSACTION_IDS)));
        }
    }

    private Admitted hidingWrites(Backend group, String sql, StatementSnapshot common) throws IOException {
        Before before = beforeWrites.get(group);
        if (before != null && sql.startsWith("DECLARE ")) {
            boolean locks = LOCKS.matcher(sql).find();
            // The common snapshot is taken at the first read.
            if (!locks && (hasReadFirst || !common.covers(sql))) {
                return new Admitted(sql, common.covers(sql) ? common : before.snapshot);
            }
            if (hiding == Hiding.ALL_READS && sql.endsWith(" FOR UPDATE")) {
                return new Admitted(withoutWrittenRows(group, sql, before), common);
            }
        }
        throw Sql.unsupported(
                "a statement across groups cannot use a range in this way after it or its triggers have written there",
                "Use several statements, or send one for each shard key.");
    }

    /** A scan of one table that locks its rows. PostgreSQL too skips a row that the statement has already written. */
    private static String withoutWrittenRows(Backend group, String sql, Before before) throws IOException {
        List<String> ids = group.execute(TRANSACTION_IDS).stream()
                .filter(id -> !before.transactionIds.contains(id))
                .map(id -> id.text(0))
                .toList();
        Tokens scan = Tokens.of(Messages.utf8(sql));
        int at = scan.afterName(scan.find("from") + 1);
        String filter = "WHERE xmin <> ALL (" + Sql.literal(Sql.array(ids)) + "::pg_catalog.xid[])";
        boolean hasWhere = scan.has(at, "where"); // postgres_fdw puts each condition in parentheses.
        return Messages.raw(scan.edit()
                .replace(at, hasWhere ? at + 1 : at, hasWhere ? filter + " AND" : filter)
                .toString());
    }

    /** Frees the snapshots at the end of the statement. */
    void close() {
        beforeWrites.values().forEach(before -> before.snapshot.close());
    }

    private void checkCursor(Backend group, String sql) throws IOException {
        if (isCursorAfterWrite && askedForLocks.add(group)) {
            group.execute(LOCKED_FOR_WRITING).forEach(row -> writtenByTransaction.add(Messages.raw(row.text(0))));
        }
        if (namesAny(sql, writtenByTransaction)) {
            throw Sql.unsupported(
                    "a cursor across groups cannot begin to read a range after its transaction has written to it",
                    "Fetch all rows before you write, or read them in another session.");
        }
    }

    /**
     * A write has not found its row at the address where it was read. That is right if a join has the row twice. But a trigger, which
     * PostgreSQL would run only after the whole statement, may also have given it a new address.
     */
    void checkMissedRow(Backend group) throws IOException {
        if (!withoutTriggers.contains(group)) {
            List<String> tables = written.stream().map(Messages::utf8).toList();
            if (!group.query(WRITING_TRIGGERS, Sql.array(tables)).isEmpty()) {
                throw Sql.unsupported(
                        "a statement across groups cannot write a row that a trigger or a foreign key may have changed meanwhile",
                        "Send one statement for each shard key.");
            }
            withoutTriggers.add(group);
        }
    }

    private Set<String> writtenSinceStart(Backend group) throws IOException {
        Set<Row> before = countsBefore.get(group);
        return before == null
                ? Set.of()
                : group.execute(ROWS_WRITTEN).stream()
                        .filter(count -> !before.contains(count))
                        .map(count -> Messages.raw(count.text(0)))
                        .collect(Collectors.toSet());
    }

    private static boolean namesAny(String sql, Set<String> tables) {
        return tables.stream()
                .filter(sql::contains)
                .anyMatch(table -> Pattern.compile(Pattern.quote(table) + "(?!\\w)")
                        .matcher(sql)
                        .find());
    }
}
