package io.omnisql.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.node.runtime.settings.TestConfig;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ComponentSettingsTest {
    @ParameterizedTest
    @CsvSource({
        "omnisql.bootstrap.role, omnisql",
        "omnisql.postgres.parameters.fsync, off",
        "omnisql.postgres.version, 16",
        "omnisql.postgres.version, 18.1",
        "omnisql.postgres.parameters.io_method, sync",
        "omnisql.log.retained-bytes, 1",
        "omnisql.snapshot.rate-kib, 1",
        "omnisql.timing.election-timeout-ticks, 0",
        "omnisql.timing.resend-ticks, -1",
        "omnisql.timing.tick, 0ms",
        "omnisql.postgres.socket-folder, '/run/a,b'",
        "omnisql.postgres.programs-folder, /nowhere"
    })
    void refusesInvalidValuesWithTheirKey(String key, String value) {
        assertThatThrownBy(() -> ComponentSettings.of(TestConfig.of(Map.of(key, value))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith(key + ": ");
    }

    @Test
    void externalPostgresNeedsItsFolders() {
        assertThatThrownBy(() -> ComponentSettings.of(TestConfig.of(Map.of("omnisql.postgres.mode", "external"))))
                .hasMessageStartingWith("omnisql.postgres.control-folder: ");
        assertThatThrownBy(() -> ComponentSettings.of(TestConfig.of(
                        Map.of("omnisql.postgres.mode", "external", "omnisql.postgres.control-folder", "/control"))))
                .hasMessageStartingWith("omnisql.postgres.socket-folder: ");
    }

    @Test
    void missingSettingsHaveDefaults() {
        ComponentSettings settings =
                ComponentSettings.of(TestConfig.of(Map.of("omnisql.postgres.parameters.work_mem", "8MB")));

        assertThat(settings.postgresParameters()).isEqualTo(Map.of("work_mem", "8MB"));
        assertThat(settings.timing().tick()).isEqualTo(Duration.ofMillis(50));
        assertThat(settings.protocol(0).electionTimeoutTicks()).isEqualTo(10);
        assertThat(settings.protocol(7).priority()).isEqualTo(7);
    }

    @ParameterizedTest
    @CsvSource({
        "omnisql.postgres.mode, embedded, the embedded binaries have version 17",
        "omnisql.sql.router-secret-file, /secret, a sharded database needs PostgreSQL 17 or 18"
    })
    void refusesWhatANewerVersionLacks(String key, String value, String cause) {
        assertThatThrownBy(
                        () -> ComponentSettings.of(TestConfig.of(Map.of("omnisql.postgres.version", "19", key, value))))
                .hasMessageContaining(cause);
    }
}
