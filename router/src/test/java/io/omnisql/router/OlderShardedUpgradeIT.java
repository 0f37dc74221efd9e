package io.omnisql.router;

import io.omnisql.testkit.NeedsPostgres17;
import io.omnisql.testkit.ReleaseBuild;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The test of {@link ShardedUpgradeIT} with a database of release 0.1.0. */
@Tag("long")
@Tag("full")
@NeedsPostgres17
class OlderShardedUpgradeIT {
    @Test
    void databaseOpensWholeAfterAStopOfAllAndIsUpgraded(@TempDir Path folder) throws Exception {
        try (var database = new TestDatabase(folder)) {
            TestRouter released = ShardedUpgradeIT.fill(database, ReleaseBuild.RELEASE_0_1);
            List<String> rows = released.query(ShardedUpgradeIT.ROWS);
            released.kill();
            ShardedUpgradeIT.restartNodes(database);

            ShardedUpgradeIT.upgradeDatabase(database, rows, List.of());
        }
    }
}
