package io.omnisql.session;

import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.sql.PgDump;
import io.omnisql.session.request.Request;
import io.vertx.core.buffer.Buffer;
import java.util.Map;

/** Refuses pg_dump at a group of a sharded database. It reads no rows of a partitioned table, so the guards do not see it. */
final class GroupDumps {
    private static final String WAIVER = "omnisql_partial_dump";
    private static final Buffer ANNOUNCEMENT = FrontendMessage.query(PgDump.ANNOUNCEMENT);
    private static final SqlError REFUSAL = SqlError.withHint(
            SqlState.FEATURE_NOT_SUPPORTED,
            "pg_dump at a group would miss rows of sharded tables",
            "Dump through a router. For a dump without those rows, use the application name " + WAIVER + ".");

    private GroupDumps() {}

    /** Throws if the client calls itself pg_dump. Returns whether its requests need the {@link #check}. */
    static boolean admit(Map<String, String> startup) {
        String application = startup.get("application_name");
        if ("pg_dump".equals(application)) {
            throw new SqlFailure(REFUSAL);
        }
        return !WAIVER.equals(application);
    }

    /** Throws if pg_dump has sent this request. */
    static void check(Request request) {
        if (request.last().bytes().equals(ANNOUNCEMENT)) {
            throw new SqlFailure(REFUSAL);
        }
    }
}
