package io.omnisql.node.cluster.campaign.feature;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;

import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A standby cluster follows the archive through all faults of its source. */
final class StandbyCluster implements Feature {
    private final Path folder;
    private @Nullable TestCluster standby;

    StandbyCluster(Path folder) {
        this.folder = folder;
    }

    @Override
    public void start(TestCluster cluster) throws IOException {
        Map<String, String> settings = new HashMap<>(PostgresPrograms.settings());
        settings.put("OMNISQL_RESTORE_LOCATION", Backups.location(folder));
        settings.put("OMNISQL_RESTORE_STANDBY", "true");
        standby = TestCluster.configure(Files.createDirectory(folder.resolve("standby")), 1, settings);
        standby.node(1).start();
        await("the standby cluster").atMost(TIMEOUT).until(standby.node(1)::isReady);
    }

    /** At a gap of the archive it must stop and say so. */
    @Override
    public void check(TestCluster cluster) {
        TestNode node = requireNonNull(standby).node(1);
        await().atMost(TIMEOUT).ignoreExceptionsInstanceOf(SQLException.class).untilAsserted(() -> {
            if (node.get("/q/health/ready").contains("the archive lacks the WAL")) {
                System.out.println("The standby cluster has stopped at a gap of the archive");
            } else {
                Copies.assertSameRows(cluster.leader(), node);
            }
        });
    }

    @Override
    public void close() throws IOException {
        if (standby != null) {
            standby.close();
        }
    }
}
