package io.omnisql.node.postgres.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.server.TestPostgres;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SettingGrantsTest {
    @Test
    void roleInTheDataOfAnEarlierReleaseGetsAllSettingsByOneWriteThatMayFailAtFirst() throws IOException {
        try (TestPostgres postgres = TestPostgres.start(Map.of("synchronous_standby_names", ""));
                PostgresSession session = postgres.session()) {
            session.execute("CREATE ROLE app; GRANT SET ON PARAMETER omnisql.read_level TO PUBLIC");
            var grants = new SettingGrants(postgres.server().queries());
            session.execute("BEGIN; LOCK pg_parameter_acl IN SHARE MODE");
            grants.complete("first");
            session.execute("COMMIT");

            grants.complete("first");
            String versions = "SELECT string_agg(xmin::text, ',' ORDER BY oid) FROM pg_parameter_acl";
            String granted = session.single(versions);
            grants.complete("second");

            assertThat(session.single(versions)).isEqualTo(granted);
            session.execute("SET ROLE app");
            for (String name : ClientSettings.NAMES) {
                session.execute("ALTER ROLE app SET " + ClientSettings.PREFIX + name + " = ''");
            }
        }
    }
}
