package io.omnisql.node.replication.primary;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.TestPostgres;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class AssignedIdsTest {
    @Test
    void primaryWithoutFreeIdsLogsItsRunningTransactionsInstead() throws IOException {
        try (TestPostgres postgres = TestPostgres.start();
                PostgresSession session = postgres.session();
                var node = new ReconnectingSession(postgres.server())) {
            session.execute("ALTER FUNCTION pg_current_xact_id RENAME TO replaced");
            session.execute("""
                    CREATE FUNCTION pg_catalog.pg_current_xact_id() RETURNS xid8 LANGUAGE plpgsql
                    AS 'BEGIN RAISE program_limit_exceeded; END'""");
            String before = session.single("SELECT pg_current_wal_insert_lsn()");

            AssignedIds.log(node);

            assertThat(session.single("SELECT pg_current_wal_insert_lsn()")).isNotEqualTo(before);
        }
    }

    @Test
    void recoveryDoesNotAssignALoggedIdAgain() throws IOException {
        try (TestPostgres postgres = TestPostgres.start()) {
            String id;
            try (PostgresSession client = postgres.session();
                    var node = new ReconnectingSession(postgres.server())) {
                client.execute("BEGIN");
                id = client.single("SELECT pg_current_xact_id()");

                AssignedIds.log(node);

                String _ = node.single("SELECT pg_logical_emit_message(false, 'flush', ''::text, true)");
                postgres.restart();
            }
            try (PostgresSession client = postgres.session()) {
                client.execute("CREATE TABLE later ()");

                assertThat(client.single("SELECT pg_xact_status($1::xid8)", id)).isEqualTo("aborted");
            }
        }
    }
}
