package io.omnisql.router;

import io.omnisql.testkit.NeedsPostgres17;
import io.omnisql.testkit.ReleaseBuild;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The test of {@link ShardedUpgradeIT} with a database of release 0.1.0, whose router does not check PostgreSQL's version. */
@Tag("long")
@Tag("full")
@NeedsPostgres17
class OlderShardedUpgradeIT {
    @Test
    void databaseIsUpgradedWholeAndNoRouterUsesAnotherVersion(@TempDir Path folder) throws Exception {
        ShardedUpgradeIT.upgradeDatabaseOf(ReleaseBuild.RELEASE_0_1, "it has format 2", folder);
    }
}
