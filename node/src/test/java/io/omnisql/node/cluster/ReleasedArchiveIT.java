package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.NeedsPostgres17;
import io.omnisql.testkit.TestCluster;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** This build restores an archive that an earlier release has written. */
@Tag("long")
@NeedsPostgres17
class ReleasedArchiveIT {
    @ParameterizedTest
    @EnumSource(names = {"FIRST_SHARDED", "LATEST"})
    void restoreToTheTimeBeforeDropDatabaseHasThatDatabase(
            Release release, @TempDir Path origin, @TempDir Path restored) throws Exception {
        restoreDroppedDatabase(release, origin, restored);
    }

    static void restoreDroppedDatabase(Release release, Path origin, Path restored) throws Exception {
        String location = origin.resolve("backups").toString();
        String time;
        try (TestCluster cluster = TestCluster.configure(origin, 1, Map.of("OMNISQL_BACKUP_LOCATION", location))) {
            cluster.useProgram(release.jar());
            var client = new BackupClient(cluster.startAll().leader());
            client.awaitRestorable();
            cluster.execute("CREATE DATABASE shop");
            try (Connection shop = connectToShop(cluster)) {
                TestCluster.execute(shop, "CREATE TABLE orders AS SELECT generate_series(1, 3)");
            }
            time = cluster.query("SELECT now()::text").getFirst();
            cluster.execute("DROP DATABASE shop");
            client.awaitRestorable();
        }

        var settings = Map.of(
                "OMNISQL_RESTORE_LOCATION",
                location,
                "OMNISQL_RESTORE_ARCHIVE",
                "latest",
                "OMNISQL_RESTORE_TARGET_TIME",
                time);
        try (TestCluster cluster = TestCluster.start(restored, 1, settings);
                Connection shop = connectToShop(cluster)) {
            assertThat(TestCluster.query(shop, "SELECT count(*) FROM orders")).containsExactly("3");
        }
    }

    private static Connection connectToShop(TestCluster cluster) throws SQLException {
        return cluster.node(1).connect(TestCluster.ROLE, "shop", Map.of("password", TestCluster.PASSWORD));
    }
}
