package io.omnisql.node.session.backend;

import io.omnisql.postgres.sql.Statement;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Asks the catalog about the functions that a request names. An overloaded name stands for all its functions. Event loop only. */
public final class Routines {
    private static final String FIND_VOLATILE = """
            SELECT true FROM pg_catalog.pg_proc WHERE proname OPERATOR(pg_catalog.=) ANY (%s::pg_catalog.name[])
            AND oid OPERATOR(pg_catalog.>=) 16384 AND provolatile OPERATOR(pg_catalog.=) 'v' LIMIT 1""".formatted(SessionProbe.LIST);

    private Routines() {}

    /** Whether a lost query may have written. Only a volatile function can; any other writer fails in a READ ONLY transaction. */
    public static Future<Boolean> isAnyVolatile(Target idle, List<Statement> statements, Duration limit) {
        Set<String> names = new HashSet<>();
        statements.forEach(statement -> names.addAll(statement.routines()));
        if (names.isEmpty()) {
            return Future.succeededFuture(false);
        }
        Script script = Script.readCommitted().add(FIND_VOLATILE, SessionProbe.list(names));
        return idle.call(script.end(), 1, limit).map(answer -> !answer.rows().isEmpty());
    }
}
