package io.omnisql.router.change;

import static java.util.Objects.requireNonNull;

import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.router.catalog.Groups;
import io.omnisql.router.catalog.Json;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.catalog.Range;
import io.omnisql.router.catalog.ShardedTable;
import io.omnisql.router.code.Feature;
import io.omnisql.router.code.SchemaCode;
import io.omnisql.router.commit.Participant;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Deadline;
import io.omnisql.router.wire.Row;
import io.omnisql.router.wire.RowCopy;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * Replaces a range by new ones while clients use it. It copies the rows, then again those that a trigger has noted as changed. Clients wait
 * only for the last round, which commits together with the new map. No router needs to be told.
 */
final class Move implements AutoCloseable {
    private static final Duration LOCKS_MAX = Duration.ofMinutes(2);

    /** Clients queue behind a lock that the move waits for. */
    private static final String BEGIN_BRIEFLY =
            "BEGIN; SET LOCAL lock_timeout = '300ms'; SET LOCAL idle_in_transaction_session_timeout = '15s'";

    /** The last round starts after one that was this short, or that did not gain on the clients. */
    private static final Duration SHORT_ROUND = Duration.ofMillis(150);

    private static final int ROUNDS_MAX = 30;

    /** How the rows of one table are selected and inserted. */
    private record Part(ShardedTable table, String columns, String identifying, List<String> conditions) {}

    private interface Step {
        void run() throws IOException;
    }

    private final Change change;
    private final Range old;
    private final List<Range> pieces;
    private final Layout next;
    private final String name =
            HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
    private final SortedMap<Integer, Backend> sessions = new TreeMap<>();
    private final List<Part> parts = new ArrayList<>();
    private Duration pause = Duration.ZERO;

    Move(Change change, Range old, List<Range> pieces) {
        this.change = change;
        this.old = old;
        this.pieces = pieces;
        this.next = change.layout().replacing(old, pieces);
    }

    /** Returns how long clients had to wait. */
    Duration run(Groups groups) throws IOException {
        List<ShardedTable> tables = next.tablesOf(old.distribution());
        for (int group : next.groups()) {
            sessions.put(group, groups.openAs(group, tables.getFirst().owner()));
        }
        if (pieces.stream().anyMatch(piece -> piece.group() != old.group())) {
            checkObjectIds(tables);
        }
        for (ShardedTable table : tables) {
            prepare(table);
        }
        try (Backend probe = groups.openAs(old.group(), tables.getFirst().owner())) {
            round(() -> copyAll(new CommitPace(probe)));
        }
        try (var keys = new IdempotencyKeyCopy(groups, old.group(), pieces)) {
            keys.catchUp();
            untilLocked(() -> {
                catchUp(keys);
                switchOver(keys);
            });
        }
        return pause;
    }

    /** In another group, a stored object id would stand for another table or for none. */
    private void checkObjectIds(List<ShardedTable> tables) throws IOException {
        Backend source = session(old.group());
        SchemaCode code = SchemaCode.read(source);
        for (ShardedTable table : tables) {
            String columns = source.row("SELECT omnisql.columns($1)", table.qualifiedName())
                    .text(0);
            String query = "SELECT " + columns + " FROM " + table.qualifiedName();
            if (code.reachOf(query.getBytes(StandardCharsets.UTF_8)).has(Feature.GROUP_OBJECT_NUMBER)) {
                throw Sql.unsupported(
                        "the range cannot move, because a trigger stores the object ids of its group in "
                                + table.qualifiedName(),
                        "Change the type of that column from oid to regclass.");
            }
        }
    }

    private void prepare(ShardedTable table) throws IOException {
        String id = Long.toString(table.id());
        List<String> conditions = new ArrayList<>();
        for (Range piece : pieces) {
            Backend target = session(piece.group());
            conditions.add(target.row("SELECT omnisql.condition($1, $2, $3)", table.key(), piece.lower(), piece.upper())
                    .text(0));
            target.query(
                    "SELECT omnisql.stage($1, $2, $3, $4)", id, Long.toString(piece.id()), name, conditions.getLast());
            StorageParameters.copy(
                    session(old.group()),
                    "omnisql_ranges." + table.partition(old),
                    target,
                    own(table.partition(piece)));
        }
        Backend source = session(old.group());
        Row columns = source.row(
                "SELECT omnisql.columns($1), string_agg(name, ', ') FROM omnisql.identifying($2)",
                table.qualifiedName(),
                id);
        parts.add(new Part(table, columns.text(0), columns.text(1), conditions));
        untilLocked(() -> {
            source.execute(BEGIN_BRIEFLY);
            source.query("SELECT omnisql.capture($1, $2, $3)", id, Long.toString(old.id()), name);
            source.execute("COMMIT");
        });
    }

    private void untilLocked(Step step) throws IOException {
        Deadline deadline = Deadline.after(LOCKS_MAX);
        while (true) {
            try {
                step.run();
                return;
            } catch (SqlFailure e) {
                sessions.values().forEach(Backend::rollBack);
                String state = e.error().sqlState();
                if ((!state.equals("55P03") && !state.equals(SqlState.DEADLOCK_DETECTED)) || deadline.isOver()) {
                    throw e;
                }
                LockSupport.parkNanos(Duration.ofMillis(500).toNanos()); // The clients that have waited go first.
            }
        }
    }

    private void catchUp(IdempotencyKeyCopy keys) throws IOException {
        long previous = Long.MAX_VALUE;
        for (int i = 0; i < ROUNDS_MAX; i++) {
            long start = System.nanoTime();
            round(this::copyChanges);
            keys.catchUp();
            long took = System.nanoTime() - start;
            if (took < SHORT_ROUND.toNanos() || took > previous) {
                return;
            }
            previous = took;
        }
    }

    /** The source forgets only the changes of its snapshot, and only after the targets have them. */
    private void round(Step copy) throws IOException {
        List<Backend> targets = pieces.stream()
                .map(Range::group)
                .filter(group -> group != old.group())
                .distinct()
                .map(this::session)
                .toList();
        for (Backend target : targets) {
            target.execute("BEGIN");
        }
        session(old.group()).execute("BEGIN ISOLATION LEVEL REPEATABLE READ");
        copy.run();
        for (Backend target : targets) {
            target.execute("COMMIT");
        }
        session(old.group()).execute("COMMIT");
    }

    private void copyAll(RowCopy.Pace pace) throws IOException {
        for (Part part : parts) {
            for (int i = 0; i < pieces.size(); i++) {
                Range piece = pieces.get(i);
                copyRows(part, piece, part.conditions.get(i), pace);
                session(piece.group()).execute("ANALYZE " + own(part.table.partition(piece)));
            }
            session(old.group()).execute("DELETE FROM " + changes(part));
        }
    }

    private void copyChanges() throws IOException {
        Backend source = session(old.group());
        for (Part part : parts) {
            String changes = changes(part);
            String keys = own("t" + part.table.id() + "_keys");
            String among = "(%1$s) IN (SELECT %1$s FROM %%s)".formatted(part.identifying.replace("%", "%%"));
            for (int i = 0; i < pieces.size(); i++) {
                Range piece = pieces.get(i);
                Backend target = session(piece.group());
                String condition = part.conditions.get(i);
                if (RowCopy.run(source, "SELECT DISTINCT * FROM " + changes + " WHERE " + condition, target, keys)
                        > 0) {
                    String staged = own(part.table.partition(piece));
                    target.execute(
                            "DELETE FROM " + staged + " WHERE " + among.formatted(keys) + "; DELETE FROM " + keys);
                    copyRows(part, piece, condition + " AND " + among.formatted(changes), bytes -> {});
                }
            }
            source.execute("DELETE FROM " + changes);
        }
    }

    private void copyRows(Part part, Range piece, String condition, RowCopy.Pace pace) throws IOException {
        String rows = "SELECT %s FROM omnisql_ranges.%s WHERE %s"
                .formatted(part.columns, part.table.partition(old), condition);
        String staged = own(part.table.partition(piece)) + " (" + part.columns + ")";
        RowCopy.run(session(old.group()), rows, session(piece.group()), staged, pace);
    }

    private String changes(Part part) {
        return own("t" + part.table.id() + "_changes");
    }

    private void switchOver(IdempotencyKeyCopy keys) throws IOException {
        long start = System.nanoTime();
        String tables = parts.stream().map(part -> part.table.qualifiedName()).collect(Collectors.joining(", "));
        for (Backend session : sessions.values()) {
            session.execute(BEGIN_BRIEFLY + "; LOCK " + tables);
        }
        copyChanges();
        keys.catchUp();
        List<Participant> work = new ArrayList<>();
        for (Map.Entry<Integer, Backend> session : sessions.entrySet()) {
            session.getValue()
                    .query(
                            "SELECT omnisql.arrange($1, $2, $3), omnisql.protect()",
                            Long.toString(old.distribution()),
                            Json.write(next.rangesOf(old.distribution())),
                            name);
            work.add(new Participant(session.getKey(), session.getValue()));
        }
        change.commit(next, null, work);
        pause = Duration.ofNanos(System.nanoTime() - start);
    }

    private String own(String suffix) {
        return "omnisql_ranges.move_" + name + "_" + suffix;
    }

    private Backend session(int group) {
        return requireNonNull(sessions.get(group));
    }

    @Override
    public void close() {
        sessions.values().forEach(Backend::close);
    }
}
