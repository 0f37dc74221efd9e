package io.omnisql.session.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which roles a standby cluster takes for superusers. */
class RoleLookupTest {
    @AutoClose
    static PlainPostgres postgres;

    @BeforeAll
    static void createRoles() throws IOException, SQLException {
        postgres = new PlainPostgres();
        try (Connection superuser = postgres.connectAsSuperuser("postgres")) {
            TestCluster.execute(superuser, """
                    CREATE ROLE boss SUPERUSER;
                    CREATE ROLE deputy NOINHERIT IN ROLE boss;
                    CREATE ROLE creator CREATEROLE;
                    SET ROLE creator; CREATE ROLE loader; RESET ROLE;
                    GRANT pg_read_server_files TO loader WITH SET false;
                    CREATE ROLE switcher NOINHERIT IN ROLE loader;
                    CREATE ROLE heir; GRANT loader TO heir WITH SET false""");
        }
    }

    @ParameterizedTest
    @CsvSource({"boss, true", "deputy, true", "loader, true", "switcher, true", "heir, true", "creator, false"})
    void roleCountsOnlyIfItCanUseThePrivileges(String role, boolean expected) throws SQLException {
        try (Connection superuser = postgres.connectAsSuperuser("postgres");
                PreparedStatement query = superuser.prepareStatement(RoleLookup.CAN_BECOME_SUPERUSER)) {
            query.setString(1, role);
            try (ResultSet row = query.executeQuery()) {
                assertThat(row.next()).isTrue();
                assertThat(row.getBoolean(1)).isEqualTo(expected);
            }
        }
    }
}
