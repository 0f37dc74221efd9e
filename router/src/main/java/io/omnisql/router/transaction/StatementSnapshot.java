package io.omnisql.router.transaction;

import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.router.code.Feature;
import io.omnisql.router.code.Reach;
import io.omnisql.router.snapshot.CommitBarrier;
import io.omnisql.router.state.Target;
import io.omnisql.router.statement.Outline;
import io.omnisql.router.statement.Parameters;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/**
 * The common snapshot of one statement across groups in a READ COMMITTED transaction. postgres_fdw opens a cursor when it gets to a range,
 * and each would have a new snapshot. So a cursor of the router keeps the snapshot in each group, and each of its rows opens one of those.
 * A client's cursor has one at REPEATABLE READ too, because it also hides the later writes of its own transaction.
 */
public final class StatementSnapshot {
    private static final AtomicLong NAMES = new AtomicLong();
    private static final Pattern CHANGES_ROWS =
            Pattern.compile("^(UPDATE|DELETE) |^DECLARE .* FOR (UPDATE|SHARE)( OF r\\d+)?$", Pattern.DOTALL);
    private static final String BEFORE_NAME = "DECLARE ";
    private static final String BEFORE_QUERY = " CURSOR FOR";

    /** The subquery hides the number of rows, for which the planner would choose JIT compilation. */
    private static final String KEEP = """
            SELECT omnisql.open_cursor(step) FROM (SELECT pg_catalog.generate_series(1, (SELECT 2147483647))) AS steps (step)""";

    private enum State {
        /** It is taken at the first read, because many statements only insert. */
        PENDING,
        /** It is taken at the first read, unless the statement inserts before that. */
        OPTIONAL,
        TAKEN,
        /** Each cursor has the snapshot that its group gives it. */
        UNUSED
    }

    private final List<Target> keepers = new ArrayList<>();
    private final boolean mayWriteInFunctions;
    private String name = "";
    private State state;
    private boolean hidesLaterWrites;

    private StatementSnapshot(State state, boolean mayWriteInFunctions) {
        this.state = state;
        this.mayWriteInFunctions = mayWriteInFunctions;
    }

    /** For a statement that reads each range with the snapshot of its group. */
    public static StatementSnapshot none() {
        return new StatementSnapshot(State.UNUSED, false);
    }

    /** Each statement of a DO or CALL must see new commits, and the router cannot tell where one begins. */
    public static StatementSnapshot of(Outline outline, Reach reach) {
        if (outline.traits().kind() == Kind.READ || outline.has(0, "insert")) {
            return new StatementSnapshot(State.PENDING, reach.mayWriteInFunctions());
        }
        return outline.traits().kind() == Kind.WRITE && !reach.hasInStatement(Feature.NO_WAIT)
                ? new StatementSnapshot(State.OPTIONAL, reach.mayWriteInFunctions())
                : none();
    }

    /** Keeps the present snapshot of one group, which also hides the later writes of its own transaction. */
    public static StatementSnapshot takenIn(Target group) throws IOException {
        var taken = new StatementSnapshot(State.TAKEN, false);
        taken.name = "omnisql_snapshot_" + NAMES.incrementAndGet();
        group.backend().execute("DECLARE " + taken.name + " NO SCROLL CURSOR FOR " + KEEP);
        taken.keepers.add(group);
        return taken;
    }

    /** Whether a cursor's query must see none of the transaction's later writes. Volatile functions and row locks do see them. */
    public static boolean suitsCursor(Outline outline, Reach reach) {
        return outline.traits().kind() == Kind.READ && !reach.callsStoredCode() && !reach.has(Feature.ROW_LOCK);
    }

    /** For a query that {@link #suitsCursor}. The caller must {@link #take} it before the transaction's next statement. */
    public static StatementSnapshot ofCursor() {
        var pending = new StatementSnapshot(State.PENDING, false);
        pending.hidesLaterWrites = true;
        return pending;
    }

    /** Whether its cursor can begin to read a range after the transaction has written there. */
    public boolean hidesLaterWrites() {
        return hidesLaterWrites && state == State.TAKEN;
    }

    /** Notes a statement of postgres_fdw. Locked rows are the newest, and must not be compared with older ones. A function must see its own writes. */
    public void admit(String sql) {
        boolean endsAtInsert = mayWriteInFunctions || state == State.OPTIONAL;
        if (state != State.UNUSED
                && (CHANGES_ROWS.matcher(sql).find() || (endsAtInsert && sql.startsWith("INSERT ")))) {
            state = State.UNUSED;
        }
    }

    /** Whether this statement of postgres_fdw must be replaced by {@link #opening}. */
    public boolean covers(String sql) {
        return state != State.UNUSED && sql.startsWith(BEFORE_NAME);
    }

    /** Takes the snapshot, unless that is done. */
    public void take(CommitBarrier barrier, Transaction transaction, Map<String, String> settings) throws IOException {
        if (state == State.TAKEN || state == State.UNUSED) {
            return;
        }
        var inAllGroups = new CommitBarrier.Snapshots() {
            @Override
            public void prepare(List<Integer> groups) throws IOException {
                close();
                name = "omnisql_snapshot_" + NAMES.incrementAndGet();
                for (int group : groups) {
                    keepers.add(transaction.join(group, settings));
                    keepers.getLast().closePending();
                }
            }

            @Override
            public void take() throws IOException {
                Backend.executeAll(
                        keepers.stream().map(Target::backend).toList(),
                        CommitBarrier.CURRENT + "DECLARE " + name + " NO SCROLL CURSOR FOR " + KEEP);
            }
        };
        if (transaction.hasCommonSnapshot()) {
            inAllGroups.prepare(transaction.groups());
            inAllGroups.take();
        } else {
            barrier.run(inAllGroups);
        }
        state = State.TAKEN;
    }

    /** The statements that have the effect of this DECLARE, with the kept snapshot. Both texts are raw. */
    public String opening(String declare, Parameters parameters) {
        int nameEnd = declare.indexOf(BEFORE_QUERY);
        return "SET LOCAL omnisql_shard.cursor = %s; SET LOCAL omnisql_shard.query = %s; MOVE %s"
                .formatted(
                        Sql.literal(declare.substring(BEFORE_NAME.length(), nameEnd)),
                        Sql.literal(parameters.inlinedIn(declare.substring(nameEnd + BEFORE_QUERY.length()))),
                        name);
    }

    /** Frees the snapshot with the next request to each group. The end of the transaction frees it too. */
    public void close() {
        keepers.stream()
                .filter(target -> target.backend().status() != 'I')
                .forEach(target -> target.closeLater('P', name));
        keepers.clear();
    }
}
