package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A single node starts with data that an earlier release has written, on a machine with other libraries. */
@Tag("long")
class EarlierDataIT {
    private static final String PINNING_OFF = "ALTER DATABASE omnisql SET omnisql.pinning = off";

    @Test
    void nodeGrantsMissingSettingsAndServesWithAWarningAboutCollations(@TempDir Path folder)
            throws IOException, SQLException {
        try (TestCluster cluster = TestCluster.start(folder, 1, Map.of())) {
            TestNode node = cluster.node(1);
            cluster.execute(
                    PINNING_OFF,
                    "CREATE COLLATION old (provider = icu, locale = 'sv', version = '0.1')",
                    "CREATE TABLE word (text text COLLATE old PRIMARY KEY)");
            node.executeInPostgres("REVOKE SET ON PARAMETER omnisql.pinning FROM PUBLIC");
            node.stop();
            cluster.startAll();

            node.awaitInPostgres("has_parameter_privilege('public', 'omnisql.pinning', 'SET')");
            await().atMost(TestCluster.TIMEOUT).until(() -> hasCollationWarning(node));
            assertThat(node.isReady()).isTrue();

            cluster.execute(PINNING_OFF, "REINDEX DATABASE", "ALTER COLLATION old REFRESH VERSION");
            await().atMost(TestCluster.TIMEOUT).until(() -> !hasCollationWarning(node));
        }
    }

    private static boolean hasCollationWarning(TestNode node) {
        return node.get("/v1/status").contains("collation_version");
    }
}
