package io.omnisql.node.cluster;

import io.omnisql.testkit.NeedsPostgres17;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The upgrades that continuous integration always runs. {@link UpgradeIT} has those from older releases. */
@Tag("long")
@NeedsPostgres17
class RollingUpgradeIT {
    @ParameterizedTest
    @EnumSource(names = {"FIRST_SHARDED", "LATEST"})
    void upgradeUnderLoadLosesNothing(Release from, @TempDir Path folder) throws IOException, SQLException {
        Upgrades.rollUnderLoad(from, folder);
    }
}
