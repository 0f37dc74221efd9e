package io.omnisql.session.code;

import io.omnisql.postgres.sql.Statement;
import io.omnisql.session.server.Script;
import io.omnisql.session.server.SessionProbe;
import io.omnisql.session.server.Target;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Asks the catalog about the functions that a request names. An overloaded name stands for all its functions. Event loop only. */
public final class Routines {
    private static final String FIND =
            "SELECT true FROM pg_catalog.pg_proc WHERE proname OPERATOR(pg_catalog.=) ANY (%s::pg_catalog.name[]) AND (%s) LIMIT 1";
    private static final String IS_VOLATILE = "provolatile OPERATOR(pg_catalog.=) 'v'";
    private static final String IS_USERS = "oid OPERATOR(pg_catalog.>=) 16384";

    /** The languages internal and C have the ids 12 and 13. An aggregate is internal, whatever its functions are. */
    private static final String IS_INTERPRETED =
            "(prolang OPERATOR(pg_catalog.>) 13 OR prokind OPERATOR(pg_catalog.=) 'a')";

    private static final String FIND_VOLATILE = FIND.formatted(SessionProbe.LIST, IS_USERS + " AND " + IS_VOLATILE);
    private static final String FIND_ANY_WRITER =
            FIND.formatted(SessionProbe.LIST, IS_VOLATILE + " OR " + IS_USERS + " AND " + IS_INTERPRETED);

    private Routines() {}

    /**
     * Whether a lost query may have written, and its repetition would not show that.
     *
     * @param isReadOnly whether the repetition is READ ONLY. If not, nothing stops a STABLE function that writes through another one
     */
    public static Future<Boolean> mayHaveWritten(
            Target idle, List<Statement> statements, boolean isReadOnly, Duration limit) {
        Set<String> names = new HashSet<>();
        statements.forEach(statement -> names.addAll(statement.routines()));
        if (names.isEmpty()) {
            return Future.succeededFuture(false);
        }
        String find = isReadOnly ? FIND_VOLATILE : FIND_ANY_WRITER;
        Script script = Script.readCommitted().add(find, SessionProbe.list(names));
        return idle.call(script.end(), 1, limit).map(answer -> !answer.rows().isEmpty());
    }
}
