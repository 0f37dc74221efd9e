package io.omnisql.node.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.backup.archive.Archive;
import io.omnisql.backup.archive.BaseBackup;
import io.omnisql.backup.archive.WalPosition;
import io.omnisql.backup.store.ObjectStore;
import io.omnisql.backup.store.StoreSettings;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.TestPostgres;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The archive has three base backups, each followed by restore points that were created with SQL. */
@SuppressWarnings("NullAway.Init")
class RestorePointSearchTest {
    private static final Duration STEP_MAX = Duration.ofSeconds(90);
    private static final String BACKUP = "20300131T120000Z-000";
    private static final String LONGEST = "a name of 63 bytes, which is the limit of PostgreSQL for points";

    @AutoClose
    static ObjectStore store;

    private static Archive archive;

    @BeforeAll
    static void archive(@TempDir Path location) throws Exception {
        store = ObjectStore.open(StoreSettings.of(location.toString()));
        try (TestPostgres origin = TestPostgres.start(Map.of("wal_keep_size", "1GB"));
                PostgresSession session = origin.server().session(STEP_MAX)) {
            session.deadline(STEP_MAX);
            TestArchive writer = TestArchive.create(origin.server(), store);
            archive = writer.archive();
            BaseBackup first = writer.backUp(BACKUP + 1);
            session.execute("SELECT pg_create_restore_point(unnest('{one,twice}'::text[]))");
            var _ = writer.backUp(BACKUP + 2);
            session.execute("SELECT pg_create_restore_point(unnest(ARRAY['two', 'twice', '" + LONGEST + "']))");
            var _ = writer.backUp(BACKUP + 3);
            session.execute("SELECT pg_create_restore_point('three')");
            writer.storeWal(
                    first,
                    WalPosition.parse(session.single("SELECT pg_logical_emit_message(false, 'test', 'end', true)")));
        }
    }

    @ParameterizedTest
    @CsvSource({"one, 1", "two, 2", "three, 3", "twice, 2", "'" + LONGEST + "', 2", "thre, 1"})
    void restoreBeginsWithTheNewestBackupBeforeThePoint(String point, int backup) throws IOException {
        RestorePlan plan = new Planner(archive, Optional.empty()).plan(new RestoreTarget.Name(point));

        assertThat(plan.backup().id()).isEqualTo(BACKUP + backup);
    }
}
