package io.omnisql.node.backup;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnisql.backup.archive.BackupWriter;
import io.omnisql.backup.store.ObjectStore;
import io.omnisql.backup.store.StoreSettings;
import io.omnisql.node.replication.snapshot.StalledSender;
import io.omnisql.node.restore.TestArchive;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.TestPostgres;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BaseCopyTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** The copy stands still where it would wait for the store. */
    @Test
    void backupThatStandsStillGivesWayToDropDatabase(@TempDir Path location) throws IOException {
        var resumed = new CompletableFuture<Void>();
        try (var postgres = TestPostgres.start();
                PostgresSession session = postgres.session();
                ObjectStore store = ObjectStore.open(StoreSettings.of(location.toString()));
                BackupWriter writer =
                        TestArchive.create(postgres.server(), store).archive().writeBackup("stalled")) {
            StalledSender.createDatabases(session);
            var copy = new FutureTask<>(() -> {
                new BaseCopy(writer, (_, _, _) -> resumed.join()).stream(postgres.server());
                return true;
            });
            Thread.ofPlatform().daemon().start(copy);
            await().atMost(TIMEOUT).until(() -> resumed.getNumberOfDependents() > 0);

            StalledSender.dropDatabases(session);

            resumed.complete(null);
            assertThatThrownBy(() -> copy.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .hasMessageContaining("delayed DROP DATABASE");
        } finally {
            resumed.complete(null);
        }
    }
}
