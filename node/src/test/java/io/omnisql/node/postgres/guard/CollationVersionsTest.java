package io.omnisql.node.postgres.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.base.health.Warning;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.TestPostgres;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CollationVersionsTest {
    @Test
    void eachCollationInUseWithAnotherVersionGivesAWarningUntilItIsRefreshed() throws IOException {
        try (TestPostgres postgres = TestPostgres.start();
                PostgresSession session = postgres.session()) {
            var versions = new CollationVersions(postgres.server());
            versions.run("first", 1);
            assertThat(versions.inUse()).isEmpty();
            session.execute("""
                    CREATE COLLATION unused (provider = icu, locale = 'de', version = '0.1');
                    CREATE COLLATION "Old" (provider = icu, locale = 'sv', version = '0.2');
                    CREATE TABLE word (text text COLLATE unicode);
                    CREATE INDEX ON word (text COLLATE "Old")""");
            session.execute(
                    "CREATE DATABASE shop TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'fr' COLLATION_VERSION '0.3'");

            versions.run("second", 2);

            assertThat(versions.inUse())
                    .extracting(CollationVersions.Collation::locale)
                    .containsExactlyInAnyOrder("i und", "i sv", "i fr");
            assertThat(versions.warnings())
                    .extracting(Warning::message)
                    .satisfiesExactly(
                            first ->
                                    assertThat(first).contains("0.2", "ALTER COLLATION public.\"Old\" REFRESH VERSION"),
                            second -> assertThat(second).contains("database shop", "0.3", "default collation"));

            session.execute("ALTER COLLATION \"Old\" REFRESH VERSION; ALTER DATABASE shop REFRESH COLLATION VERSION");
            await().atMost(Duration.ofSeconds(60)).until(() -> {
                versions.run("second", 3);
                return versions.warnings().isEmpty();
            });
        }
    }
}
