package io.omnisql.node.cluster;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.testkit.NeedsPostgres17;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A release before 17.12 never writes to data that have types of the embedded binaries. */
@Tag("long")
@Tag("full")
@NeedsPostgres17
class MinorVersionIT {
    private static final String PROGRAMS = "OMNISQL_POSTGRES_PROGRAMS_FOLDER";
    private static final String REFUSAL = "Install 17.12 or newer";
    private static final String INSERT = "INSERT INTO invoice VALUES ((10, 'EUR'))";

    private final String older = PostgresPrograms.beforeTypeVersions();

    @TempDir
    Path folder;

    @Test
    void clusterRollsToTheNewerReleaseAndNeverBack() throws IOException, SQLException {
        try (TestCluster cluster = TestCluster.start(folder, 3, Map.of(PROGRAMS, older))) {
            TestNode last = cluster.leader();
            for (TestNode follower : cluster.followers()) {
                restart(cluster, follower, "");
            }
            restart(cluster, last, older);
            cluster.execute("CREATE TYPE price AS (amount int, currency text)", "CREATE TABLE invoice (total price)");
            awaitText(last, "/v1/status", "minor_version");

            TestNode former = cluster.leader();
            former.kill();
            assertThat(cluster.awaitLeaderOtherThan(former.id())).isNotSameAs(last);
            cluster.execute(INSERT);
            cluster.recover();

            List<TestNode> all = cluster.running();
            all.forEach(TestNode::stop);
            all.forEach(node -> node.set(PROGRAMS, older));
            all.forEach(TestNode::start);
            all.forEach(node -> awaitText(node, "/v1/status", REFUSAL));
            await().atMost(TIMEOUT).until(() -> !all.stream().allMatch(TestNode::isReady));
            assertThat(all).noneMatch(node -> node.get("/q/health/ready").contains("\"primary\""));

            all.forEach(TestNode::stop);
            all.forEach(node -> node.set(PROGRAMS, ""));
            cluster.startAll().execute(INSERT);
            assertThat(cluster.query("SELECT (total).amount FROM invoice")).containsExactly("10", "10");
        }
    }

    @Test
    void restoreAndStandbyClusterRefuseTheOlderRelease() throws IOException {
        String location = folder.resolve("backups").toString();
        try (TestCluster origin =
                TestCluster.start(subfolder("origin"), 1, Map.of("OMNISQL_BACKUP_LOCATION", location))) {
            new BackupClient(origin.leader()).awaitRestorable();
        }

        for (String isStandby : List.of("false", "true")) {
            var settings =
                    Map.of(PROGRAMS, older, "OMNISQL_RESTORE_LOCATION", location, "OMNISQL_RESTORE_STANDBY", isStandby);
            try (TestCluster cluster = TestCluster.configure(subfolder(isStandby), 1, settings)) {
                TestNode node = cluster.node(1);
                node.start();
                awaitText(node, "/q/health/ready", "Restore failed: PostgreSQL 17.");

                node.stop();
                node.set(PROGRAMS, "");
                node.start();
                await().atMost(TIMEOUT).until(node::isReady);
            }
        }
    }

    private Path subfolder(String name) throws IOException {
        return Files.createDirectory(folder.resolve(name));
    }

    private static void restart(TestCluster cluster, TestNode node, String programs) {
        node.stop();
        node.set(PROGRAMS, programs);
        cluster.recover();
    }

    private static void awaitText(TestNode node, String path, String text) {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(node.get(path)).contains(text));
    }
}
