package io.omnisql.router.code;

import io.omnisql.router.catalog.Scripts;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Row;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The code of one client's temporary objects. Only its sessions in the groups know that, so it asks them after each DDL there. */
public final class TemporaryCode {
    /** For each object: whether it is a sequence or a table without other code than defaults, and whether it has defaults. */
    private static final String OBJECTS = """
            SELECT DISTINCT EXISTS (
              SELECT FROM pg_catalog.pg_class c WHERE (c.tableoid, c.oid) = (classid, objid) AND relkind IN ('r', 'S') AND relchecks = 0
                AND NOT (relhasrules OR relhastriggers OR relrowsecurity)
                AND NOT EXISTS (SELECT FROM pg_catalog.pg_attribute WHERE attrelid = c.oid AND (attgenerated <> '' OR atttypid >= 16384))
                AND NOT EXISTS (SELECT FROM pg_catalog.pg_index WHERE indrelid = c.oid AND coalesce(indexprs, indpred) IS NOT NULL)),
              EXISTS (SELECT FROM pg_catalog.pg_attribute WHERE attrelid = objid AND (atthasdef OR attidentity <> ''))
            FROM pg_catalog.pg_depend
            WHERE refclassid = 'pg_catalog.pg_namespace'::pg_catalog.regclass AND refobjid = pg_catalog.pg_my_temp_schema()""";

    private enum State {
        OUTDATED,
        /** It was read in a transaction. A rollback can bring back the earlier code, so that still counts. */
        UNCOMMITTED,
        CURRENT
    }

    private record Known(State state, Set<Row> rows) {}

    private record Combined(SchemaCode permanent, SchemaCode all) {}

    private final Map<Backend, Known> sessions = new HashMap<>();
    private Set<Row> rows = Set.of();
    private @Nullable Combined combined;

    /** Notes that this session is about to run a statement which may have DDL. */
    public void mayChangeIn(Backend session) {
        sessions.compute(session, (_, known) -> new Known(State.OUTDATED, known == null ? Set.of() : known.rows));
    }

    /** Reads what may have changed. Call it between statements. */
    public void refresh() throws IOException {
        if (sessions.isEmpty() && rows.isEmpty()) {
            return;
        }
        sessions.keySet().removeIf(Backend::isClosed);
        Set<Row> all = new HashSet<>();
        for (Map.Entry<Backend, Known> session : sessions.entrySet()) {
            session.setValue(refreshed(session.getKey(), session.getValue()));
            all.addAll(session.getValue().rows);
        }
        sessions.values().removeIf(known -> known.state != State.OUTDATED && known.rows.isEmpty());
        if (!all.equals(rows)) {
            rows = all;
            combined = null;
        }
    }

    private static Known refreshed(Backend session, Known known) throws IOException {
        if (session.status() == 'I' && known.state != State.CURRENT) {
            return new Known(State.CURRENT, read(session));
        }
        if (session.status() == 'T' && known.state == State.OUTDATED) {
            Set<Row> both = new HashSet<>(known.rows);
            both.addAll(read(session));
            return new Known(State.UNCOMMITTED, both);
        }
        return known;
    }

    /** Most temporary objects are simple tables, and the scripts take much longer than creating one. */
    private static Set<Row> read(Backend session) throws IOException {
        List<Row> objects = session.execute(OBJECTS);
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
