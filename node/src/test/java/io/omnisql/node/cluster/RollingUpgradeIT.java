package io.omnisql.node.cluster;

import io.omnisql.testkit.NeedsPostgres17;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster rolls from the last release. {@link OlderReleasesIT} and {@link UpgradeIT} have the upgrades that need a stop. */
@Tag("long")
@NeedsPostgres17
class RollingUpgradeIT {
    @Test
    void upgradeFromTheLastReleaseUnderLoadLosesNothing(@TempDir Path folder) throws IOException, SQLException {
        Upgrades.rollUnderLoad(Release.LATEST, folder);
    }
}
