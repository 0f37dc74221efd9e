package io.omnisql.router.execution;

import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.router.code.ReferenceCascades;
import io.omnisql.router.reference.Permit;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Rejected;
import io.omnisql.router.wire.Row;
import io.omnisql.router.wire.Sql;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.Objects;

/**
 * Applies a statement's changes of reference tables in a copy. Unlike in one PostgreSQL, the foreign keys of sharded tables then act after the
 * statement and after each row. It throws 0A000 if that may have had another effect.
 */
final class Repetition {
    /** How often the transaction has scanned ranges, how many of their rows it has changed, and whether PostgreSQL counts that. */
    private static final String ACTIVITY = """
            SELECT pg_catalog.sum(pg_catalog.pg_stat_get_xact_numscans(oid)),
                   pg_catalog.sum(pg_catalog.int8pl(pg_catalog.pg_stat_get_xact_tuples_updated(oid), pg_catalog.pg_stat_get_xact_tuples_deleted(oid))),
                   pg_catalog.current_setting('track_counts')::boolean
            FROM pg_catalog.pg_class WHERE relnamespace OPERATOR(pg_catalog.=) 'omnisql_ranges'::pg_catalog.regnamespace""";

    private static final int SCANS = 0;
    private static final int CHANGED_ROWS = 1;
    private static final int IS_COUNTED = 2;

    /** The classes of the errors that do not depend on the rows: refusals, conflicts, a lack of resources, and interventions. */
    private static final String INDEPENDENT_STATES = "(0A|40|5.)...|P0004";

    private static final String ALONE =
            "Change one row of the reference table in a statement of its own, or change the rows that refer to it first.";

    private final Permit original;
    private final ReferenceCascades cascades;
    private final boolean hasLockedRows;
    private final boolean mayTriggersDiffer;

    /** {@code hasLockedRows} says whether the transaction may have locked rows of reference tables. */
    Repetition(Permit original, ReferenceCascades cascades, boolean hasLockedRows) throws IOException {
        this.original = original;
        this.cascades = cascades;
        this.hasLockedRows = hasLockedRows;
        this.mayTriggersDiffer = cascades.needStatement()
                || (cascades.readReferenceTables() && original.changes().count() > 1);
    }

    /** The session has received the changes. */
    void applyIn(Backend session) throws IOException {
        if (!mayTriggersDiffer && !hasLockedRows) {
            apply(session);
            return;
        }
        Row before = session.row(ACTIVITY);
        apply(session);
        Row after = session.row(ACTIVITY);
        // A foreign key scans its table only if a row was deleted or has another key.
        if (mayTriggersDiffer && differ(before, after, SCANS)) {
            throw Sql.unsupported(
                    "a foreign key to a reference table would fire triggers apart from the statement, with other settings or rows",
                    ALONE);
        }
        if (hasLockedRows && differ(before, after, CHANGED_ROWS)) {
            throw Sql.unsupported(
                    "a foreign key has changed rows in a group that the transaction's row locks on a reference table do not cover",
                    "Use LOCK TABLE in place of the row locks, or change the rows that refer to it first.");
        }
    }

    private static boolean differ(Row before, Row after, int column) {
        return !after.flag(IS_COUNTED) || !Objects.equals(before.optional(column), after.optional(column));
    }

    /** The client gets a violation with all its fields, such as the name of the constraint. */
    private void apply(Backend session) throws IOException {
        Buffer error = null;
        session.begin(Permit.APPLY);
        for (char type = session.next(); type != 'Z'; type = session.next()) {
            error = type == 'E' ? session.error() : error;
        }
        if (error != null) {
            var rejected = new Rejected(error);
            throw isCertain(rejected.error()) ? rejected : uncertain(rejected.error());
        }
    }

    /** Whether the statement would end with this error in one PostgreSQL too. */
    private boolean isCertain(SqlError error) throws IOException {
        if (error.sqlState().matches(INDEPENDENT_STATES)) {
            return true;
        }
        Permit.Changes changes = original.changes();
        return !mayTriggersDiffer
                && !cascades.mayAvoidErrors()
                && (changes.count() == 1 || changes.areDeletesOfOneTable());
    }

    private static SqlFailure uncertain(SqlError error) {
        return Sql.unsupported(
                "a copy of a reference table has failed to repeat a row apart from its statement: " + error.message(),
                ALONE);
    }
}
