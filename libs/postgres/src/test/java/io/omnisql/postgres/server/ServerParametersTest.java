package io.omnisql.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.base.settings.ParameterCatalog;
import io.omnisql.postgres.client.PostgresSession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the catalog of parameters with a real PostgreSQL, and lets it check values. */
@Tag("long")
class ServerParametersTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    /** The node's statements use nothing that these change. */
    private static final String WITHOUT_EFFECT =
            "check_function_bodies|createrole_self_grant|default_text_search_config|default_toast_compression"
                    + "|default_transaction_deferrable|escape_string_warning|gin_.*|icu_validation_level|lc_.*|row_security|synchronize_seqscans"
                    + "|temp_tablespaces|timezone_abbreviations|xml.*";

    @AutoClose
    static TestPostgres postgres;

    @BeforeAll
    static void start() throws IOException {
        postgres = TestPostgres.start();
    }

    private static List<String> names(String condition) throws IOException {
        try (PostgresSession session = postgres.session()) {
            return List.of(session.single("SELECT string_agg(lower(name), ' ') FROM pg_settings WHERE " + condition)
                    .split(" ", -1));
        }
    }

    @Test
    void everyParameterIsAllowedUnlessTheManualReservesIt() throws IOException {
        String page = Files.readString(Path.of("../../docs/parameters.md"));
        String reserved = Pattern.compile("`([a-z_*]{2,})`")
                .matcher(page.substring(page.indexOf("## Reserved parameters")))
                .results()
                .map(name -> name.group(1).replace("*", ".*"))
                .collect(Collectors.joining("|"));

        var allowed = new ArrayList<>(ParameterCatalog.names());
        allowed.removeAll(ParameterCatalog.missingIn(TestPostgres.VERSION));

        assertThat(names("context <> 'internal' AND category !~ '^(Developer|Customized) Options'"))
                .filteredOn(name -> !name.matches(reserved))
                .containsExactlyInAnyOrderElementsOf(allowed);
    }

    @Test
    void parametersOfTheStartAreNotReloadable() throws IOException {
        assertThat(names("context = 'postmaster'")).noneMatch(ParameterCatalog::isReloadable);
    }

    @Test
    void ownSessionsOverrideEveryDefaultThatCouldAffectThem() throws IOException {
        assertThat(names("context = 'user' AND category ~ '^(Client Connection|Version|Error)' AND name !~ '^vacuum_'"))
                .filteredOn(ParameterCatalog.names()::contains)
                .allMatch(ParameterCatalog::isSessionDefault)
                .filteredOn(name -> !name.matches(WITHOUT_EFFECT))
                .isNotEmpty()
                .isSubsetOf(names("source IN ('client', 'session')"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            timezone                 | Mars/Base | invalid value for parameter "TimeZone": "Mars/Base"
            statement_timeout        | 1' $(x) \\ | invalid value for parameter "statement_timeout": "1' $(x) \\"
            shared_buffers           | 1         | outside the valid range
            min_wal_size             | 2MB       | must be at least twice
            shared_preload_libraries | missing   | could not access file "missing"
            """)
    void postgresNamesWhatItWouldNotStartWith(String name, String value, String objection) throws IOException {
        assertThat(postgres.server().objectionTo(Map.of(name, value), SOON).orElseThrow())
                .contains(objection);
    }

    @Test
    void checkOfGoodValuesLeavesNothingBehind() throws IOException {
        var good = Map.of("shared_buffers", "1GB", "shared_preload_libraries", "auto_explain");

        assertThat(postgres.server().objectionTo(good, SOON)).isEmpty();

        assertThat(postgres.server().socketAddress().getPath().resolveSibling("check"))
                .doesNotExist();
        assertThat(postgres.folder().resolve("pgdata/postgresql.conf"))
                .content()
                .doesNotContain("auto_explain");
    }

    @Test
    void reloadKeepsTheSettingsOfAPrimaryAndOutlastsARestart() throws IOException {
        postgres.server().reload(Map.of("work_mem", "9MB"), SOON);

        await().atMost(SOON).until(() -> show("work_mem").equals("9MB"));
        assertThat(show("wal_retrieve_retry_interval")).isEqualTo(WorkerRestarts.NEVER);
        postgres.restart();
        assertThat(show("work_mem")).isEqualTo("9MB");
    }

    @Test
    void statementsAreCountedOnRequestAndWithoutPasswordsUnlessTheAdministratorListsTheLibraries() throws IOException {
        assertThat(show("shared_preload_libraries")).isEqualTo("pg_stat_statements");
        assertThat(show("pg_stat_statements.track_utility")).isEqualTo("off");

        var usual = new ServerSettings(
                TestPostgres.VERSION, postgres.server().files(), postgres.folder(), 1, false, false, true, Map.of());
        var withoutContrib = new ServerSettings(
                usual.version(), usual.files(), usual.socketFolder(), 1, false, false, false, Map.of());
        assertThat(usual.values())
                .containsEntry("pg_stat_statements.track", "none")
                .containsEntry("compute_query_id", "off");
        assertThat(usual.with(Map.of("pg_stat_statements.track", "top")).values())
                .containsEntry("pg_stat_statements.track", "top")
                .containsEntry("compute_query_id", "regress");
        assertThat(usual.with(Map.of("shared_preload_libraries", "")).text(Map.of()))
                .doesNotContain("pg_stat_statements");
        assertThat(withoutContrib.text(Map.of())).doesNotContain("pg_stat_statements");
    }

    private static String show(String name) throws IOException {
        try (PostgresSession session = postgres.session()) {
            return session.single("SELECT current_setting($1)", name);
        }
    }
}
