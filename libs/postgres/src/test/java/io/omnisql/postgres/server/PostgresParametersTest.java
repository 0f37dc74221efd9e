package io.omnisql.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.base.settings.PostgresVersion;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PostgresParametersTest {
    @Test
    void settingsOfLibrariesGetTheirDot() {
        var given = Map.of(
                "shared.preload.libraries", "auto_explain, pg_cron",
                "pg.stat.statements.track.utility", "off",
                "auto_explain.log_min_duration", "1s",
                "cron.database_name", "shop");

        assertThat(PostgresParameters.checked(given))
                .containsOnlyKeys(
                        "shared_preload_libraries",
                        "pg_stat_statements.track_utility",
                        "auto_explain.log_min_duration",
                        "cron.database_name");
    }

    @Test
    void nodeReadsItsOwnParametersWithoutTheirQuotes() {
        var given = Map.of(
                "shared_preload_libraries", "'auto_explain, pg_cron' # needs a restart",
                "cron.database_name", "'shop'",
                "max_connections", "50 # small machine",
                "wal_level", "'logical'",
                "cluster_name", "''");

        assertThat(PostgresParameters.checked(given))
                .isEqualTo(Map.of(
                        "shared_preload_libraries", "auto_explain, pg_cron",
                        "cron.database_name", "shop",
                        "max_connections", "50",
                        "wal_level", "logical",
                        "cluster_name", ""));
    }

    @Test
    void acceptsValuesWithinTheNodesLimits() {
        var chosen = Map.of("scram_iterations", "1000000", "output_plugin_libraries", "wal2json, pgoutput");

        assertThat(PostgresParameters.checked(chosen)).isEqualTo(chosen);
    }

    @Test
    void groupRefusesDefaultsThatItsRoutersWouldNotKnow() {
        assertThat(PostgresParameters.checkedForGroup(Map.of("log_statement", "all")))
                .containsOnlyKeys("log_statement");
        assertThatThrownBy(() -> PostgresParameters.checkedForGroup(Map.of("TimeZone", "Asia/Tokyo")))
                .hasMessageContaining("ALTER ROLE");
    }

    @ParameterizedTest
    @CsvSource({
        "auto_explain.log_min_duration, 1s,          not among the settings",
        "pg_stat_statements.a=b,        1,           not among the settings",
        "shared_preload_libraries,      ../tmp/code, expected names of libraries",
        "logging_collector,             on,          reserved by OmniSQL",
        "log_min_messages,              loud,        a level such as warning",
        "log_destination,               syslog,      stderr or jsonlog",
        "include,                       other.conf,  not among the settings",
        "log_line_prefix,               %-4090p,     a shorter prefix",
        "log_connections,               always,      on or off",
        "transaction_timeout,           4999,        at least 5s",
        "wal_level,                     minimal,     expected replica or logical",
        "max_connections,               0,           from 1 to 10000",
        "max_connections,               10001,       from 1 to 10000",
        "scram_iterations,              1000001,     from 1 to 1000000",
        "output_plugin_libraries,       wal2json,    a list with pgoutput",
        "max_wal_senders,               3,           at least 4",
        "max_worker_processes,          010,         expected a number",
        "max_slot_wal_keep_size,        much,        expected -1 or a size"
    })
    void refusesWhatTheNodeCannotRunWith(String name, String value, String reason) {
        assertThatThrownBy(() -> PostgresParameters.checked(Map.of(name, value)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource({"-1, 9223372036854775807", "64, 67108864", "8kB, 8192", "2 GB, 2147483648"})
    void readsTheLimitOfSlotsAsPostgresDoes(String value, long bytes) {
        assertThat(PostgresParameters.slotBytesMax(Map.of("max_slot_wal_keep_size", value)))
                .isEqualTo(bytes);
    }

    @ParameterizedTest
    @CsvSource({"io_workers, 4, V17", "io_workers, 4, V19", "wal_level, replica, V19"})
    void parameterOf18IsRefusedInAVersionThatCannotHaveIt(String name, String value, PostgresVersion other) {
        Map<String, String> parameters = PostgresParameters.checked(Map.of(name, value));
        PostgresParameters.checkVersion(parameters, PostgresVersion.V18);

        assertThatThrownBy(() -> PostgresParameters.checkVersion(parameters, other))
                .hasMessageContainingAll(name, "PostgreSQL " + other);
    }
}
