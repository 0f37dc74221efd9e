package io.omnisql.node.cluster;

import io.omnisql.testkit.NeedsPostgres17;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The tests of {@link RollingUpgradeIT} and {@link ReleasedArchiveIT} for the releases that those leave out. */
@Tag("long")
@Tag("full")
@NeedsPostgres17
class OlderReleasesIT {
    @ParameterizedTest
    @EnumSource(names = {"FIRST_SHARDED", "RELEASE_0_1"})
    void upgradeUnderLoadLosesNothing(Release from, @TempDir Path folder) throws IOException, SQLException {
        Upgrades.rollUnderLoad(from, folder);
    }

    @Test
    void restoreToTheTimeBeforeDropDatabaseHasThatDatabase(@TempDir Path origin, @TempDir Path restored)
            throws Exception {
        ReleasedArchiveIT.restoreDroppedDatabase(Release.RELEASE_0_1, origin, restored);
    }
}
