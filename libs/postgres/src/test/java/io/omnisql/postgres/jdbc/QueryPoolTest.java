package io.omnisql.postgres.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.TestPostgres;
import java.io.IOException;
import java.time.Duration;
import java.util.SimpleTimeZone;
import java.util.TimeZone;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class QueryPoolTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    @AutoClose
    static TestPostgres postgres;

    static QueryPool pool;

    @BeforeAll
    static void startPostgres() throws IOException {
        postgres = TestPostgres.start();
        pool = postgres.server().queries();
    }

    private static String value(Queries queries, String sql) throws IOException {
        return queries.single(sql, row -> row.getString(1));
    }

    @Test
    void sessionIsKeptUntilItIsLostAndItsLossFailsNoQuery() throws IOException {
        String first = value(pool, "SELECT pg_backend_pid()");
        assertThatIOException().isThrownBy(() -> pool.execute("SELECT 1 / 0")).withMessageStartingWith("22012");
        assertThat(value(pool, "SELECT pg_backend_pid()")).isEqualTo(first);

        try (PostgresSession administrator = postgres.session()) {
            administrator.execute("SELECT pg_terminate_backend(" + first + ", 30000)");
        }
        String second = value(pool, "SELECT pg_backend_pid()");
        postgres.restart();

        assertThat(second).isNotEqualTo(first);
        assertThat(value(pool, "SELECT pg_backend_pid()")).isNotEqualTo(second);
    }

    @Test
    void sessionDependsNeitherOnDefaultsNorOnTheTimeZoneOfTheJvm() throws IOException {
        try (PostgresSession administrator = postgres.session()) {
            administrator.execute("CREATE DATABASE \"a/b?c=ä +%\"");
            administrator.execute("ALTER ROLE ALL SET idle_session_timeout = '1h'");
        }
        TimeZone before = TimeZone.getDefault();
        TimeZone.setDefault(new SimpleTimeZone(0, "Unknown/Zone"));
        try (JdbcSession session = pool.open("a/b?c=ä +%", SOON);
                PostgresSession own = postgres.session()) {
            assertThat(value(session, "SHOW idle_session_timeout")).isEqualTo("0");
            assertThat(own.single("SHOW idle_session_timeout")).isEqualTo("0");
        } finally {
            TimeZone.setDefault(before);
        }
    }

    @Test
    void ownSessionsIgnoreEverySettingOfADatabaseButTheSizeOfItsStatistics() throws IOException {
        try (PostgresSession owner = postgres.session()) {
            owner.execute("CREATE DATABASE tuned");
            owner.execute("""
                    DO $$ DECLARE s record; BEGIN
                      FOR s IN SELECT name, CASE vartype WHEN 'bool' THEN (NOT boot_val::bool)::text WHEN 'real' THEN max_val
                                   WHEN 'integer' THEN min_val ELSE enumvals[cardinality(enumvals)] END AS value
                               FROM pg_settings WHERE context = 'user' AND vartype <> 'string' AND name !~ '^debug_print' LOOP
                        BEGIN
                          EXECUTE format('ALTER DATABASE tuned SET %I = %L', s.name, s.value);
                        EXCEPTION WHEN OTHERS THEN NULL; -- This build or this transaction refuses the value.
                        END;
                      END LOOP;
                    END $$""");
            assertThat(owner.single("SELECT max(cardinality(setconfig)) > 100 FROM pg_db_role_setting"))
                    .isEqualTo("t");
        }
        String leftOver = """
                SELECT coalesce(string_agg(name, ' '), '') FROM pg_settings JOIN pg_database ON datname = 'tuned' JOIN pg_am ON amname = 'heap'
                WHERE source = 'database' AND setting <> boot_val""";

        try (JdbcSession pooled = pool.open("tuned", SOON);
                PostgresSession own = postgres.server().session("tuned", SOON)) {
            assertThat(value(pooled, leftOver)).isEqualTo("default_statistics_target");
            assertThat(own.single(leftOver)).isEqualTo("default_statistics_target");
        }
    }

    @Test
    void ownSessionsReturnToTheServersValuesAndKeepTheirStack() throws IOException {
        try (PostgresSession administrator = postgres.session()) {
            administrator.execute("CREATE DATABASE logged");
            administrator.execute("""
                    ALTER DATABASE logged SET log_parameter_max_length = 100;
                    ALTER DATABASE logged SET max_stack_depth = '1MB'""");
        }

        try (PostgresSession own = postgres.server().session("logged", SOON)) {
            assertThat(own.single("SHOW log_parameter_max_length")).isEqualTo("-1");
            assertThat(own.single("SHOW max_stack_depth")).isEqualTo("1MB");
        }
    }

    @Test
    void loginsBehindARenameLeaveNoBackends() throws IOException {
        try (PostgresSession owner = postgres.session()) {
            owner.execute("CREATE DATABASE renamed");
            owner.execute("BEGIN; ALTER DATABASE renamed RENAME TO other");

            assertThatIOException().isThrownBy(() -> pool.open("renamed", SOON)).withMessageContaining("blocks logins");
        }
    }

    @Test
    void loginsBehindALockedCatalogLeaveOneBackendAtMost() throws IOException {
        try (JdbcSession holder = pool.open("template1", SOON)) {
            holder.execute("BEGIN");
            holder.execute("LOCK pg_class");

            for (int attempt = 0; attempt < 3; attempt++) {
                assertThatIOException().isThrownBy(() -> {
                    try (JdbcSession session = pool.open("template1", Duration.ofSeconds(1))) {
                        session.execute("TABLE pg_proc");
                    }
                });
            }

            assertThat(value(pool, "SELECT count(*) FROM pg_locks WHERE NOT granted"))
                    .isIn("0", "1");
        }
    }
}
