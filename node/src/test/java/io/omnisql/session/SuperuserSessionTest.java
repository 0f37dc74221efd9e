package io.omnisql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.api.roles.AdminSession;
import io.omnisql.postgres.server.Names;
import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.TestCluster;
import java.sql.Connection;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The owner of a database has no influence on the sessions that the superuser opens through a node. */
@Timeout(60)
class SuperuserSessionTest {
    private static final String SETTINGS = """
            SELECT concat_ws('|', current_setting('row_security'), current_setting('gin_fuzzy_search_limit'),
              current_setting('omnisql.idempotency_key'), current_setting('omnisql.not_before'))""";

    @Test
    void noSettingOfTheDatabaseAppliesAtAnyServer() throws Exception {
        try (PlainPostgres postgres = ScriptedCluster.startPostgres();
                var cluster = new ScriptedCluster(postgres, null);
                Connection direct = postgres.connectAsSuperuser("postgres")) {
            for (String setting : List.of(
                    "row_security = off",
                    "gin_fuzzy_search_limit = 1",
                    "omnisql.idempotency_key = k",
                    "omnisql.not_before = 1")) {
                TestCluster.execute(direct, "ALTER DATABASE " + TestCluster.DATABASE + " SET " + setting);
            }
            long deadline = System.nanoTime() + TestCluster.TIMEOUT.toNanos();

            try (var session = AdminSession.open(cluster.server(2), Names.SUPERUSER, TestCluster.DATABASE, deadline);
                    WireClient client = cluster.open(2)) {
                assertThat(session.rows(SETTINGS)).containsExactly(List.of("on|0||"));
                assertThat(session.rows("/* omnisql: read_level=leader */ " + SETTINGS))
                        .containsExactly(List.of("on|0||"));
                assertThat(client.value(SETTINGS)).isEqualTo("off|1|k|1");
            }
        }
    }
}
