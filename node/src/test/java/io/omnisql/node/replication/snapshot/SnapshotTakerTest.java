package io.omnisql.node.replication.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.node.replication.damage.RunningCheck;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.TestPostgres;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots of a real PostgreSQL. */
class SnapshotTakerTest {
    private static final String BACKUP_WAITS =
            "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'omnisql-snapshot' AND wait_event = 'ClientWrite'";

    @AutoClose
    static TestPostgres postgres;

    @BeforeAll
    static void startPostgres() throws IOException {
        postgres = TestPostgres.start();
    }

    @Test
    void snapshotWithoutAReceiverGivesWayToDropDatabase(@TempDir Path path) throws IOException {
        SnapshotFolder folder = SnapshotFolder.open(path);
        var upload = new Upload(1, LogPoint.ORIGIN, new SendBuffer(folder.head(1), 1_000, 1_000), System::nanoTime);
        var source = new SnapshotSource(
                postgres.server(),
                () -> LogPoint.ORIGIN,
                Optional::empty,
                _ -> CompletableFuture.completedFuture(Optional.empty()),
                SnapshotSource.UNLIMITED,
                () -> false);
        try (PostgresSession session = postgres.session()) {
            StalledSender.createDatabases(session);
            Thread.ofPlatform().daemon().start(new SnapshotTaker(source, folder, upload)::take);
            await().atMost(Duration.ofSeconds(30))
                    .until(() ->
                            upload.bytes() > 0 && session.single(BACKUP_WAITS).equals("1"));

            StalledSender.dropDatabases(session);

            assertThat(upload.hasFailed()).isTrue();
        } finally {
            upload.delete();
        }
    }

    @Test
    void snapshotGoesOnWhileItsCheckWaitsForDropDatabase(@TempDir Path path) throws IOException {
        SnapshotFolder folder = SnapshotFolder.open(path);
        var buffer = new SendBuffer(folder.head(1), Integer.MAX_VALUE, 1_000);
        var upload = new Upload(1, LogPoint.ORIGIN, buffer, System::nanoTime);
        var check = new StuckCheck();
        var source = new SnapshotSource(
                postgres.server(),
                () -> LogPoint.ORIGIN,
                () -> Optional.of(check),
                _ -> CompletableFuture.completedFuture(Optional.empty()),
                SnapshotSource.UNLIMITED,
                () -> false);
        try (PostgresSession session = postgres.session()) {
            StalledSender.createDatabases(session);
            Thread.ofPlatform().daemon().start(new SnapshotTaker(source, folder, upload)::take);
            await().atMost(Duration.ofSeconds(30)).until(check.isAwaited::get);

            StalledSender.dropDatabases(session);

            await().atMost(Duration.ofSeconds(60)).until(() -> check.isAwaitedAtTheEnd.get() || upload.hasFailed());
            assertThat(upload.hasFailed()).isFalse();
        } finally {
            check.end.complete(null);
            upload.delete();
        }
    }

    /** Lets the backup begin, and then makes no progress. */
    private static final class StuckCheck implements RunningCheck {
        private final AtomicBoolean hasBegun = new AtomicBoolean();
        private final AtomicBoolean isAwaited = new AtomicBoolean();
        private final AtomicBoolean isAwaitedAtTheEnd = new AtomicBoolean();
        private final CompletableFuture<Void> end = new CompletableFuture<>();

        @Override
        public boolean awaitRead(long bytes, Duration time) {
            if (!hasBegun.getAndSet(true)) {
                return true;
            }
            isAwaited.set(true);
            LockSupport.parkNanos(time.toNanos());
            return false;
        }

        @Override
        public void awaitIntact() {
            isAwaitedAtTheEnd.set(true);
            end.join();
        }
    }

    @Test
    void backupWithAnInvalidPageIsCompleteAndShowsWhereItsWalBegins(@TempDir Path target) throws IOException {
        var page = new byte[8192];
        page[14] = 1; // Without this upper bound of the free space, the page would count as new.
        Path orphan = Files.write(postgres.server().files().data().resolve("global/4000000000"), page);
        var tar = new ByteArrayOutputStream();
        var hasWal = new AtomicBoolean();

        BaseBackupReader.Written backup =
                BaseBackupReader.write(postgres.server(), SnapshotSource.UNLIMITED, Channels.newChannel(tar)::write);
        Files.delete(orphan);
        SnapshotArchive.extract(new ByteArrayInputStream(tar.toByteArray()), target, () -> {
            assertThat(target.resolve("global/pg_control")).exists();
            hasWal.set(true);
        });

        assertThat(backup.hasInvalidPages()).isTrue();
        assertThat(backup.end()).isPositive();
        assertThat(hasWal).isTrue();
    }
}
