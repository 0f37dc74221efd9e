package io.omnisql.node.cluster.campaign.feature;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.omnisql.node.cluster.BackupClient;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/** Scheduled base backups. None may vanish within its retention, the schedule must go on, and the archive must restore. */
final class Backups implements Feature {
    private final Path folder;
    private final Set<String> known = new TreeSet<>();

    Backups(Path folder) {
        this.folder = folder;
    }

    /** The archive of a run. */
    static String location(Path folder) {
        return folder.resolve("backups").toString();
    }

    @Override
    public Map<String, String> settings() {
        return Map.of("OMNISQL_BACKUP_LOCATION", location(folder), "OMNISQL_BACKUP_SCHEDULE", "1m");
    }

    @Override
    public void start(TestCluster cluster) {
        var _ = new BackupClient(cluster.leader()).awaitRestorable();
    }

    @Override
    public void beforeFault(TestCluster cluster, Random random) {
        known.addAll(ids(new BackupClient(cluster.leader()).awaitStatus(_ -> true)));
        if (random
                .nextBoolean()) { // The fault then meets a running backup. A refusal during a change of the leader does
            // no harm.
            var _ = cluster.leader().order("/admin/v1/backups", "{}");
        }
    }

    private static List<String> ids(JsonNode status) {
        return status.path("backups")
                .valueStream()
                .map(backup -> backup.path("id").asString())
                .toList();
    }

    @Override
    public void check(TestCluster cluster) {
        assertAll(() -> assertScheduleAndRetention(cluster), () -> assertRestores(cluster));
    }

    private void assertScheduleAndRetention(TestCluster cluster) {
        var client = new BackupClient(cluster.leader());
        List<String> listed = ids(client.awaitStatus(status -> !ids(status).isEmpty()));
        assertThat(listed).as("base backups within their retention").containsAll(known);
        await("the next scheduled backup")
                .atMost(TIMEOUT.multipliedBy(2))
                .until(() -> !listed.containsAll(ids(client.awaitStatus(_ -> true))));
    }

    private void assertRestores(TestCluster cluster) throws IOException, SQLException {
        var _ = new BackupClient(cluster.leader()).awaitRestorable();
        Map<String, String> settings = new HashMap<>(PostgresPrograms.settings());
        settings.put("OMNISQL_RESTORE_LOCATION", location(folder));
        try (var restored = TestCluster.start(Files.createDirectory(folder.resolve("restored")), 1, settings)) {
            Copies.assertSameRows(cluster.leader(), restored.leader());
            Copies.assertUndamaged(restored);
        }
    }
}
