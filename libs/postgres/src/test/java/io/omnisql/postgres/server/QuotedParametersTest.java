package io.omnisql.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.omnisql.postgres.client.PostgresSession;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** PostgreSQL still starts with a value that is valid only with its quotes. */
class QuotedParametersTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    @AutoClose
    static TestPostgres postgres;

    @BeforeAll
    static void createData() throws IOException {
        postgres = TestPostgres.start();
        postgres.server().kill();
        postgres.server().close(); // It would read the log of the next server in this folder.
    }

    private static String searchPathAfterStart(Map<String, String> given) throws IOException {
        Path folder = postgres.folder();
        var settings = new PostgresServer.Settings(
                folder, folder.resolve("s"), 10, PostgresParameters.checked(given), QuotedParameters.of(given), true);
        try (PostgresServer server = PostgresServer.embedded(settings, TestPostgres.binaries())) {
            try {
                server.startPrimary();
                server.awaitSessions(SOON);
                try (PostgresSession session = server.session(SOON)) {
                    return session.single("SELECT setting FROM pg_file_settings WHERE name = 'search_path'");
                }
            } finally {
                server.kill();
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '@', quoteCharacter = '`', textBlock = """
            'a,'   @ 'a,'
            'a, b' @ a, b
            """)
    void valueKeepsItsQuotesOnlyIfPostgresNeedsThem(String written, String inForce) throws IOException {
        assertThat(searchPathAfterStart(Map.of("search_path", written))).isEqualTo(inForce);
    }

    @Test
    void fileThatIsInvalidInBothFormsIsRefused() {
        assertThatIOException()
                .isThrownBy(() -> searchPathAfterStart(Map.of("search_path", "'a'", "work_mem", "'much'")))
                .withMessageContaining("PostgreSQL did not start");
    }

    @Test
    void quotesStayUntilOneOfTheirValuesChanges() {
        var given = Map.of("search_path", "'a,'", "cluster_name", "'shop'", "work_mem", "8MB");
        var quoted = QuotedParameters.of(given);
        var corrected = Map.of("search_path", "a", "cluster_name", "shop");

        assertThat(quoted.keptIn(given)).containsExactly("cluster_name", "search_path");
        assertThat(quoted.keptIn(PostgresParameters.checked(given))).isEmpty();
        assertThat(quoted.afterChange(given, Map.of("search_path", "a,", "cluster_name", "shop", "work_mem", "9MB")))
                .isEqualTo(Map.of("search_path", "'a,'", "cluster_name", "'shop'", "work_mem", "9MB"));
        assertThat(quoted.afterChange(given, corrected)).isEqualTo(corrected);
    }
}
