package io.omnisql.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.backup.store.ObjectStore;
import io.omnisql.backup.store.StoreSettings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class ArchiveTest {
    private static final ArchiveInfo INFO = new ArchiveInfo(ArchiveInfo.VERSION, "a", "demo", "7", 17, Instant.EPOCH);
    private static final byte[] MANIFEST = "{}".getBytes(StandardCharsets.UTF_8);

    @TempDir
    Path folder;

    private ObjectStore store;

    @BeforeEach
    void open() {
        store = ObjectStore.open(StoreSettings.of(folder.toString()));
    }

    @AfterEach
    void close() {
        store.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void backupOfSeveralPiecesIsReadAsItWasWritten(boolean isEncrypted) throws IOException {
        Archive archive =
                Archive.create(store, INFO, isEncrypted ? newKey("key").keys() : Keys.NONE);
        byte[] tar = random(Piece.BYTES + 100_000);

        BaseBackup backup = write(archive, tar, isEncrypted);
        assertThat(archive.catalog().incomplete()).containsExactly("one");
        archive.commit(backup);

        assertThat(archive.catalog().backups()).containsExactly(backup);
        assertThat(archive.catalog().restorable()).as("its WAL is missing").isEmpty();
        try (InputStream base = archive.readBase(backup);
                InputStream manifest = archive.readManifest(backup)) {
            assertThat(Arrays.mismatch(base.readAllBytes(), tar)).isEqualTo(-1);
            assertThat(manifest.readAllBytes()).isEqualTo(MANIFEST);
        }
    }

    @Test
    void verificationWithADateInTheFutureHidesNoLaterOne() throws IOException {
        Archive archive = Archive.create(store, INFO, Keys.NONE);
        archive.commit(write(archive, random(1), false));
        var future = new Verification(Instant.now().plus(Duration.ofDays(30)), true, "good");
        var last = new Verification(Instant.now(), false, "damaged");

        for (Verification result : List.of(future, future, last)) {
            archive.putVerification("one", result);
        }

        assertThat(archive.catalog().verifications()).containsEntry("one", last);
    }

    @Test
    void missingOrDamagedPieceIsNamed() throws IOException {
        Archive archive = Archive.create(store, INFO, Keys.NONE);
        BaseBackup backup = write(archive, random(Piece.BYTES + 1), false);
        String key = "a/base/one/base.tar.zst.000001";

        store.put(key, new byte[] {1});
        assertThatThrownBy(() -> readAll(archive, backup))
                .isInstanceOf(DamagedObject.class)
                .hasMessageContaining(key + " is damaged");
        store.delete(key);
        assertThatThrownBy(() -> readAll(archive, backup)).hasMessageContaining(key + " is missing");
    }

    @Test
    void encryptedBackupNeedsTheIdentityOfOneOfItsRecipients() throws IOException {
        AgeKey second = newKey("second");
        Keys publicOnly = Keys.of(List.of(newKey("first").recipient(), second.recipient()), Optional.empty());
        Archive archive = Archive.create(store, INFO, publicOnly);
        BaseBackup backup = write(archive, random(10), true);

        assertThatThrownBy(() -> readAll(archive, backup)).hasMessageContaining("is encrypted");
        assertThatThrownBy(
                        () -> readAll(Archive.open(store, "a", newKey("other").keys()), backup))
                .hasMessageContaining("another age identity");
        assertThat(readAll(Archive.open(store, "a", second.keys()), backup)).isEqualTo(random(10));
    }

    @Test
    void identityInThePlaceOfARecipientIsRefusedWithoutShowingIt() throws IOException {
        String identity = Files.readAllLines(newKey("key").identityFile()).getLast();

        assertThatThrownBy(() -> Keys.of(List.of(identity), Optional.empty()))
                .hasMessageContaining("age1")
                .hasMessageNotContaining(identity)
                .hasNoCause();
    }

    @Test
    void unfinishedBackupCannotBeCommitted() throws IOException {
        Archive archive = Archive.create(store, INFO, Keys.NONE);
        try (BackupWriter writer = archive.writeBackup("one")) {
            writer.beginTar().write(random(1000));
        }

        assertThatThrownBy(() -> archive.commit(described(0, false))).hasMessageContaining("SHA256SUMS is missing");
        assertThat(archive.catalog().backups()).isEmpty();
    }

    @Test
    void archiveOfAnotherVersionOrPostgresIsRefused() throws IOException {
        assertThat(Archive.create(store, INFO, Keys.NONE).info()).isEqualTo(INFO);
        assertThat(Archive.list(store)).containsExactly(INFO);
        var other = new ArchiveInfo(ArchiveInfo.VERSION, "a", "demo", "8", 17, Instant.EPOCH);
        assertThatThrownBy(() -> Archive.create(store, other, Keys.NONE)).hasMessageContaining("another PostgreSQL");

        store.put("a/archive.json", "{\"version\":2}".getBytes(StandardCharsets.UTF_8));
        assertThatThrownBy(() -> Archive.create(store, INFO, Keys.NONE))
                .isInstanceOf(IncompatibleArchive.class)
                .hasMessageContaining("version 2");
    }

    private AgeKey newKey(String name) throws IOException {
        return AgeKey.generate(folder.resolve(name));
    }

    private static byte[] readAll(Archive archive, BaseBackup backup) throws IOException {
        try (InputStream in = archive.readBase(backup)) {
            return in.readAllBytes();
        }
    }

    private static BaseBackup write(Archive archive, byte[] tar, boolean isEncrypted) throws IOException {
        try (BackupWriter writer = archive.writeBackup("one")) {
            writer.beginTar().write(tar);
            writer.beginManifest().write(MANIFEST);
            return described(writer.finish(), isEncrypted);
        }
    }

    private static BaseBackup described(long storedBytes, boolean isEncrypted) {
        var start = WalPosition.parse("0/2000028");
        var end = WalPosition.parse("1/20");
        return new BaseBackup("one", null, 2, Instant.EPOCH, Instant.EPOCH, 1, start, end, 1, storedBytes, isEncrypted);
    }

    private static byte[] random(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }
}
