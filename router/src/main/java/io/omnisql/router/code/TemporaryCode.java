package io.omnisql.router.code;

import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.router.catalog.Scripts;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Row;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The names and the code of one client's temporary objects. Only its sessions in the groups know those, so it asks them after each DDL there. */
public final class TemporaryCode {
    /** For each object: whether it is a sequence or a table without other code than defaults, whether it has defaults, and its name. */
    private static final String OBJECTS = """
            SELECT DISTINCT EXISTS (
              SELECT FROM pg_catalog.pg_class c WHERE (c.tableoid, c.oid) = (classid, objid) AND relkind IN ('r', 'S') AND relchecks = 0
                AND NOT (relhasrules OR relhastriggers OR relrowsecurity)
                AND NOT EXISTS (SELECT FROM pg_catalog.pg_attribute WHERE attrelid = c.oid AND (attgenerated <> '' OR atttypid >= 16384))
                AND NOT EXISTS (SELECT FROM pg_catalog.pg_index WHERE indrelid = c.oid AND coalesce(indexprs, indpred) IS NOT NULL)),
              EXISTS (SELECT FROM pg_catalog.pg_attribute WHERE attrelid = objid AND (atthasdef OR attidentity <> '')),
              coalesce((SELECT proname FROM pg_catalog.pg_proc WHERE (tableoid, oid) = (classid, objid)), (SELECT relname FROM pg_catalog.pg_class WHERE (tableoid, oid) = (classid, objid)),
                       (SELECT typname FROM pg_catalog.pg_type WHERE (tableoid, oid) = (classid, objid)), 'pg_temp')
            FROM pg_catalog.pg_depend
            WHERE refclassid = 'pg_catalog.pg_namespace'::pg_catalog.regclass AND refobjid = pg_catalog.pg_my_temp_schema()""";

    private enum State {
        OUTDATED,
        /** It was read in a transaction. A rollback can bring back the earlier code, so that still counts. */
        UNCOMMITTED,
        CURRENT
    }

    /** @param names raw texts */
    private record Known(int group, State state, Set<String> names, Set<Row> rows) {
        Known outdated() {
            return new Known(group, State.OUTDATED, names, rows);
        }
    }

    private record Combined(SchemaCode permanent, SchemaCode all) {}

    private final Map<Backend, Known> sessions = new HashMap<>();

    /** The names of the objects that ended with a lost session. */
    private final Set<String> lost = new HashSet<>();

    private Set<Row> rows = Set.of();
    private @Nullable Combined combined;

    /** Notes that this session is about to run a statement which may have DDL. */
    public void mayChangeIn(int group, Backend session) {
        sessions.compute(
                session,
                (_, known) -> known == null ? new Known(group, State.OUTDATED, Set.of(), Set.of()) : known.outdated());
    }

    /** Notes a DISCARD TEMP. If it can be rolled back, lost objects still count. */
    public void mayChangeAnywhere(boolean isInBlock) {
        sessions.replaceAll((_, known) -> known.outdated());
        if (!isInBlock) {
            lost.clear();
        }
    }

    /** The groups that may have temporary objects. */
    public List<Integer> groups() {
        return sessions.values().stream().map(Known::group).distinct().sorted().toList();
    }

    /** Notes a DISCARD ALL. */
    public void clear() {
        sessions.clear();
        lost.clear();
    }

    /** The only group in which a statement finds the temporary objects that it may use. Throws 0A000 if there is no such group. */
    public OptionalInt groupFor(Reach reach) {
        if (sessions.isEmpty() && lost.isEmpty()) {
            return OptionalInt.empty();
        }
        int[] groups = sessions.values().stream()
                .filter(known -> reach.mentionsAny(known.names))
                .mapToInt(Known::group)
                .distinct()
                .toArray();
        if (groups.length > 1 || reach.mentionsAny(lost)) {
            throw refusal();
        }
        return groups.length == 0 ? OptionalInt.empty() : OptionalInt.of(groups[0]);
    }

    /** The error for a statement that cannot run in that group. */
    public static SqlFailure refusal() {
        return Sql.unsupported(
                "the statement may use a temporary object that another group has, or that was lost with a connection",
                "Keep such values in a custom setting, or drop the object before you use another shard key. DISCARD TEMP drops all.");
    }

    /** Reads what may have changed. Call it between statements. */
    public void refresh() throws IOException {
        if (sessions.isEmpty() && rows.isEmpty()) {
            return;
        }
        sessions.forEach((session, known) -> {
            if (session.isClosed() && known.state == State.CURRENT) {
                lost.addAll(known.names);
            }
        });
        sessions.keySet().removeIf(Backend::isClosed);
        Set<Row> all = new HashSet<>();
        for (Map.Entry<Backend, Known> session : sessions.entrySet()) {
            session.setValue(refreshed(session.getKey(), session.getValue()));
            all.addAll(session.getValue().rows);
        }
        sessions.values()
                .removeIf(known -> known.state != State.OUTDATED && known.names.isEmpty() && known.rows.isEmpty());
        if (!all.equals(rows)) {
            rows = all;
            combined = null;
        }
    }

    private static Known refreshed(Backend session, Known known) throws IOException {
        boolean isCommitted = session.status() == 'I';
        if (isCommitted ? known.state == State.CURRENT : (session.status() != 'T' || known.state != State.OUTDATED)) {
            return known;
        }
        List<Row> objects = session.execute(OBJECTS);
        Set<String> names = new HashSet<>(isCommitted ? Set.of() : known.names);
        objects.forEach(object -> names.add(Messages.raw(object.text(2))));
        Set<Row> code = new HashSet<>(isCommitted ? Set.of() : known.rows);
        code.addAll(codeOf(objects, session));
        return new Known(known.group, isCommitted ? State.CURRENT : State.UNCOMMITTED, names, code);
    }

    /** Most temporary objects are simple tables, and the scripts take much longer than creating one. */
    private static Set<Row> codeOf(List<Row> objects, Backend session) throws IOException {
        if (!objects.stream().allMatch(object -> object.flag(0))) {
            return Set.copyOf(SchemaCode.rows(session, true));
        }
        return objects.stream().anyMatch(object -> object.flag(1))
                ? Set.copyOf(session.query(Scripts.read("code/called.sql"), "true"))
                : Set.of();
    }

    /** All code that the client can reach. It stays the same object until that changes. */
    public SchemaCode addedTo(SchemaCode permanent) {
        if (rows.isEmpty()) {
            return permanent;
        }
        if (combined == null || !combined.permanent.equals(permanent)) {
            combined = new Combined(permanent, permanent.with(rows));
        }
        return combined.all;
    }
}
