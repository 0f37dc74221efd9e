package io.omnisql.node.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.backup.store.Minio;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import io.omnisql.testkit.monitoring.Prometheus;
import io.omnisql.testkit.monitoring.Prometheus.Alert;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real Prometheus reads a node whose S3 server fails. */
@Tag("long")
@Tag("full")
class BackupAlertsIT {
    private static final String SCHEDULE = "OMNISQL_BACKUP_SCHEDULE";
    private static final String VERIFICATION_SCHEDULE = "OMNISQL_BACKUP_VERIFICATION_SCHEDULE";

    @Test
    void unreachableStoreRaisesTheAlertsForBackupsUntilItIsBack(@TempDir Path folder, @TempDir Path storeFolder)
            throws Exception {
        Prometheus.assumeInstalled();
        try (Minio store = Minio.start(storeFolder);
                TestCluster cluster = TestCluster.start(folder, 1, settings(store));
                Prometheus prometheus = Prometheus.start(folder.resolve("prometheus"), cluster.running())) {
            awaitSuccesses(prometheus);

            store.stop();
            cluster.execute("CREATE TABLE not_archived ()");

            awaitFiring("OmniSqlArchiveLag", prometheus);
            awaitFiring("OmniSqlBackupProblem", prometheus);
            awaitFiring("OmniSqlBackupOverdue", prometheus);
            awaitFiring("OmniSqlVerificationOverdue", prometheus);

            store.restart();
            scheduleDaily(cluster.leader());

            awaitSuccesses(prometheus);
            patiently().untilAsserted(() -> assertThat(prometheus.alerts()).isEmpty());
            assertThat(prometheus.ruleErrors()).isEmpty();
        }
    }

    private static Map<String, String> settings(Minio store) {
        return Map.ofEntries(
                Map.entry("OMNISQL_BACKUP_LOCATION", store.location("alerts")),
                Map.entry("OMNISQL_BACKUP_ENDPOINT", store.endpoint()),
                Map.entry(
                        "OMNISQL_BACKUP_CREDENTIALS_FILE",
                        store.credentialsFile().toString()),
                Map.entry(SCHEDULE, "20s"),
                Map.entry(VERIFICATION_SCHEDULE, "20s"));
    }

    /** On a slow machine some job of the short schedules is always due. */
    private static void scheduleDaily(TestNode node) {
        node.stop();
        node.set(SCHEDULE, "24h");
        node.set(VERIFICATION_SCHEDULE, "24h");
        node.start();
    }

    private static void awaitSuccesses(Prometheus prometheus) {
        String successes = "{__name__=~'omnisql_backup_last_(success|verification)_timestamp_seconds'} > 0";
        patiently().untilAsserted(() -> assertThat(prometheus.values(successes)).hasSize(2));
    }

    private static void awaitFiring(String name, Prometheus prometheus) {
        patiently()
                .untilAsserted(() -> assertThat(prometheus.alerts())
                        .filteredOn(Alert::isFiring)
                        .anySatisfy(alert -> {
                            assertThat(alert.name()).isEqualTo(name);
                            assertThat(alert.summary()).doesNotContain("<no value>", "<error", "{{");
                        }));
    }

    private static ConditionFactory patiently() {
        return await().atMost(TestCluster.TIMEOUT.multipliedBy(2)).pollInterval(Duration.ofMillis(250));
    }
}
