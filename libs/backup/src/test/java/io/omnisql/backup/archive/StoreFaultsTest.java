package io.omnisql.backup.archive;

import static io.omnisql.backup.store.StoreProxy.PASS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnisql.backup.store.Minio;
import io.omnisql.backup.store.ObjectStore;
import io.omnisql.backup.store.RetryingStore;
import io.omnisql.backup.store.StoreException;
import io.omnisql.backup.store.StoreProxy;
import io.omnisql.base.time.ClusterTime;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** An archive on a real S3 server that is slow, fails, or protects its objects. Each test runs with both clients. */
@Tag("long")
@ParameterizedClass(name = "AWS SDK: {0}")
@ValueSource(booleans = {false, true})
class StoreFaultsTest {
    private static final ArchiveInfo INFO = new ArchiveInfo(ArchiveInfo.VERSION, "a", "demo", "7", 17, Instant.EPOCH);
    private static final int SEGMENT = WalPosition.SEGMENT_BYTES;
    private static final Duration WAIT_MAX = Duration.ofSeconds(90);
    private static final byte[] CONTENT = {1, 2, 3};

    private static Minio minio;

    @Parameter
    boolean usesSdk;

    private StoreProxy proxy;
    private ObjectStore store;
    private Archive archive;

    @BeforeAll
    static void startServer(@TempDir Path folder) throws IOException {
        minio = Minio.start(folder);
    }

    @AfterAll
    static void stopServer() {
        if (minio != null) {
            minio.close();
        }
    }

    @BeforeEach
    void open() throws IOException {
        proxy = new StoreProxy(minio);
        store = proxy.open(minio.location(UUID.randomUUID().toString()), usesSdk);
        archive = Archive.create(store, INFO, Keys.NONE);
    }

    @AfterEach
    void close() throws IOException {
        store.close();
        proxy.close();
    }

    @Test
    void transfersOutlastThrottlingAndARefusedToken() throws IOException {
        List<StoreException> failures = new CopyOnWriteArrayList<>();
        archive = Archive.open(new RetryingStore(store, WAIT_MAX, failures::add), "a", Keys.NONE);

        proxy.follow(head -> head.contains("base.tar") && failures.size() < 5 ? 503 : PASS);
        BaseBackup backup = backUp("one", 1);
        proxy.follow(_ -> failures.size() < 10 ? 403 : PASS);

        try (InputStream tar = archive.readBase(backup)) {
            assertThat(tar.readAllBytes()).isEqualTo(CONTENT);
        }
        assertThat(failures).hasSize(10);
    }

    @Test
    void answerThatBreaksOffIsAnOutageAndNoShorterObject() throws IOException {
        store.put("key", CONTENT);
        proxy.follow(_ -> StoreProxy.CUT);

        assertThatThrownBy(() -> store.get("key")).hasMessageContaining("is unreachable");
    }

    @Test
    void keptPieceIsDownloadedAgainOnlyIfItIsDamaged(@TempDir Path copies) throws IOException {
        BaseBackup backup = backUp("one", 1);
        List<String> requests = new CopyOnWriteArrayList<>();
        proxy.follow(head -> {
            requests.add(head);
            return PASS;
        });

        assertReadable(backup, copies);
        assertReadable(backup, copies);
        assertThat(requests).filteredOn(head -> head.contains("base.tar")).hasSize(1);

        try (Stream<Path> kept = Files.list(copies)) {
            Path piece = kept.findFirst().orElseThrow();
            Files.write(piece, new byte[(int) Files.size(piece)]);
        }
        assertReadable(backup, copies);
        assertThat(requests).filteredOn(head -> head.contains("base.tar")).hasSize(2);
    }

    private void assertReadable(BaseBackup backup, Path copies) throws IOException {
        try (InputStream tar = archive.readBase(backup, Optional.of(copies))) {
            assertThat(tar.readAllBytes()).isEqualTo(CONTENT);
        }
    }

    @Test
    void credentialsThatHaveNeverWorkedAreNotTriedAgain() {
        List<StoreException> retried = new ArrayList<>();
        proxy.follow(_ -> 403);

        assertThatThrownBy(() -> Archive.list(new RetryingStore(store, WAIT_MAX, retried::add)))
                .hasMessageContaining("refuses access");
        assertThat(retried).isEmpty();
    }

    @Test
    void segmentsThatOvertakeAFailedUploadLeaveNoGap() throws IOException {
        WalArchive wal = archive.wal();
        wal.putCompleteness(segment(255), Instant.now());
        proxy.follow(head -> head.contains("000000FF.zst") ? 503 : PASS);

        WalWriter failing = send(254, 258);
        await().atMost(WAIT_MAX).until(() -> wal.objects().size() == 3);

        assertThatThrownBy(() -> failing.flush(1)).isInstanceOf(StoreException.class);
        assertThat(failing.stored()).isEqualTo(segment(255).bytes());
        assertThat(wal.end()).contains(segment(255));
        assertThat(wal.ranges()).extracting(WalRange::end).containsExactly(segment(255));

        // The next writer succeeds even if it may not replace those segments.
        proxy.follow(head -> head.startsWith("PUT") && head.contains("/wal/00000001/") ? 403 : PASS);
        send(255, 258).flush(1);
        wal.putCompleteness(segment(258), Instant.now());
        assertThat(wal.ranges()).extracting(WalRange::end).containsExactly(segment(258));

        store.delete(wal.objects().get(1).key());
        assertThat(wal.ranges()).as("the loss of a confirmed segment is a gap").hasSize(2);
    }

    @Test
    void nothingOvertakesTheFirstSegmentOfARun() throws IOException {
        proxy.follow(head -> head.contains("000000FF.zst") ? 503 : PASS);

        assertThatThrownBy(() -> send(255, 257)).isInstanceOf(StoreException.class);
        assertThat(archive.wal().end()).isEmpty();
    }

    @Test
    void leaseOfAFailedAttemptStaysUntilTheNextReplacesIt() throws IOException {
        Lease failed = archive.lease(backUp("old", 1));
        failed.suspend();
        assertThat(archive.leased(now())).containsExactly("old");

        try (Lease next = archive.lease(backUp("new", 2))) {
            next.replace(failed);
            assertThat(archive.leased(now())).containsExactly("new");
        }
        assertThat(archive.leased(now())).isEmpty();
    }

    @Test
    void laterVerificationsAreOutsideTheBackupAndGoWithIt() throws IOException {
        fill();
        assertThat(store.folders("a/base/new/")).isEmpty();
        assertThat(store.folders("a/verifications/")).containsExactly("new");

        archive.expire(new Expiry(List.of("new"), List.of(), 0, Optional.empty()), now());

        assertThat(store.folders("a/verifications/")).isEmpty();
    }

    @Test
    void bucketThatReplacesAndDeletesNothingAndDemandsChecksumsGetsBackups() throws IOException {
        Set<String> written = ConcurrentHashMap.newKeySet();
        proxy.follow(head -> {
            String path = head.split(" ", -1)[1];
            if (head.startsWith("PUT")) {
                return head.toLowerCase(Locale.ROOT).contains("content-md5: ") && written.add(path) ? PASS : 403;
            }
            return head.startsWith("DELETE") && written.contains(path) ? 403 : PASS;
        });
        fill();

        expire(Instant.EPOCH);
        assertThatThrownBy(() -> expire(Instant.now())).hasMessageContaining("old/backup.json");
        assertThat(archive.catalog().restorable()).hasSize(2);
    }

    @Test
    void bucketWithObjectLockGetsBackupsAndRetention() throws IOException {
        try (ObjectStore locked = proxy.open(minio.createLockedBucket(), usesSdk)) {
            archive = Archive.create(locked, INFO, Keys.NONE);
            fill();

            expire(Instant.now());

            assertThat(archive.catalog().restorable())
                    .extracting(BaseBackup::id)
                    .containsExactly("new");
            assertThat(archive.wal().objects()).hasSize(1);
        }
    }

    @Test
    void retentionSparesALeasedBackupAndGoesOnAfterAFailure() throws IOException {
        fill();
        try (Lease _ = archive.lease(archive.catalog().backups().getFirst())) {
            expire(Instant.now());
            assertThat(archive.catalog().restorable()).hasSize(2);
        }
        proxy.follow(head -> head.contains("old/base.tar") ? 503 : PASS);

        assertThatThrownBy(() -> expire(Instant.now())).isInstanceOf(StoreException.class);
        assertThat(archive.wal().objects()).hasSize(1);

        proxy.follow(_ -> PASS);
        expire(Instant.now());
        assertThat(store.folders("a/base/")).containsExactly("new");
    }

    @Test
    void restoreThatMayOnlyReadGoesOnWithoutALease() throws IOException {
        BaseBackup backup = backUp("one", 1);
        proxy.follow(head -> head.startsWith("PUT") ? 403 : PASS);

        try (Lease _ = archive.lease(backup)) {
            assertThat(archive.leased(now())).isEmpty();
        }
    }

    /** Two backups with their WAL, and repeated records of completeness and verification. */
    private void fill() throws IOException {
        send(0, 3).flush(1);
        var _ = backUp("old", 1);
        var _ = backUp("new", 2);
        for (int i = 0; i < 2; i++) {
            var result = new Verification(Instant.now(), true, "good");
            archive.putVerification("new", result);
            archive.wal().putCompleteness(segment(3), result.at());

            Catalog catalog = archive.catalog();
            assertThat(catalog.verifications()).containsEntry("new", result);
            assertThat(catalog.wal()).extracting(WalRange::completeUntil).containsExactly(result.at());
        }
    }

    private void expire(Instant oldest) throws IOException {
        archive.expire(Expiry.of(archive.catalog(), now(), oldest, archive.leased(now())), now());
    }

    private static ClusterTime now() {
        return ClusterTime.agreed(Instant.now());
    }

    private WalWriter send(int from, int until) throws IOException {
        var writer = new WalWriter(
                archive.wal(), segment(from).bytes(), segment(from).bytes(), _ -> {});
        for (int i = from; i < until; i++) {
            writer.append(ByteBuffer.allocate(SEGMENT));
            writer.send(1);
        }
        return writer;
    }

    private BaseBackup backUp(String id, int at) throws IOException {
        try (BackupWriter writer = archive.writeBackup(id)) {
            writer.beginTar().write(CONTENT);
            var backup = new BaseBackup(
                    id,
                    null,
                    1,
                    Instant.now(),
                    Instant.now(),
                    1,
                    segment(at),
                    segment(at + 1),
                    1,
                    writer.finish(),
                    false);
            archive.commit(backup);
            return backup;
        }
    }

    private static WalPosition segment(long number) {
        return new WalPosition(number * SEGMENT);
    }
}
