package io.omnisql.node.replication.primary;

import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.session.cluster.WatchedWrite;
import java.io.IOException;

/** Puts into the WAL how far the primary has assigned transaction ids. PostgreSQL does not log the assignment of an id. */
final class AssignedIds {
    /** Every recovery continues after the highest id in a record. The commit must not wait, because the barrier that follows does. */
    private static final String LOG_NEW_ID = """
            SELECT pg_logical_emit_message(false, $1, ''::text)
            FROM set_config('synchronous_commit', 'off', true), pg_current_xact_id()""";

    private AssignedIds() {}

    /** Writes a record without flushing it. Also succeeds at the wraparound limit. */
    static void log(ReconnectingSession session) throws IOException {
        try {
            String _ = session.single(LOG_NEW_ID, WatchedWrite.PREFIX);
        } catch (PostgresError e) {
            if (!e.sqlState().equals(SqlState.PROGRAM_LIMIT_EXCEEDED)) {
                throw e;
            }
            // No id is left. The record of running transactions needs none, and tells standbys the next one.
            String _ = session.single("SELECT pg_log_standby_snapshot()");
        }
    }
}
