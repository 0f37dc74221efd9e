package io.omnisql.node.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.postgres.server.PostgresBinaries;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.postgres.server.TestPostgres;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares data of the embedded 17 with an empty server of the version that the tests run. */
class RequirementsTest {
    private static final boolean IS_19 = TestPostgres.VERSION == PostgresVersion.V19;

    private static final String SETTINGS = """
            CREATE ROLE app;
            CREATE TEXT SEARCH CONFIGURATION public.own (COPY = simple);
            ALTER ROLE app SET default_text_search_config = 'public.own';
            ALTER ROLE app SET search_path = "$user", 'a''b', public;
            ALTER ROLE app SET shop.tenant = '';
            ALTER DATABASE postgres SET role = app;
            ALTER ROLE app IN DATABASE postgres SET escape_string_warning = off;
            CREATE FUNCTION public.legacy() RETURNS int SET standard_conforming_strings = off RETURN 1""";

    @Test
    void onlySettingsThatTheNewVersionRefusesAreObstacles(@TempDir Path folder) throws IOException {
        String embedded = PostgresBinaries.unpackedIn(PostgresBinaries.defaultCache())
                .folder()
                .toString();
        var host = new OneMember(folder, Map.of("fsync", "off", "max_locks_per_transaction", "100"));
        try (PostgresServer old =
                        host.openOwn(new Installation(PostgresVersion.V17, embedded), Maintenance.PARAMETERS);
                TestPostgres next = TestPostgres.start(Maintenance.PARAMETERS)) {
            old.initialise();
            Maintenance.run(old, () -> {
                old.queries().execute(SETTINGS);

                assertThat(Requirements.of(old).missingIn(next.server()))
                        .map(text -> text.replaceFirst("PostgreSQL 19 refuses the setting (.*?):.*", "$1"))
                        .containsExactly(
                                IS_19
                                        ? new String[] {
                                            "escape_string_warning of the role app in the database postgres",
                                            "standard_conforming_strings of the function public.legacy() in the database postgres"
                                        }
                                        : new String[0]);
                assertThat(MemberCheck.lockWarnings(old, TestPostgres.VERSION)).hasSize(IS_19 ? 1 : 0);
            });
        }
    }
}
