package io.omnisql.backup.store;

import static io.omnisql.backup.store.ObjectStoreTest.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real S3 server whose certificate is that of a private authority. */
@Tag("long")
class S3StoreTest {
    private static Minio minio;
    private static Path authority;

    @TempDir
    Path folder;

    @BeforeAll
    static void startServer(@TempDir Path files) throws IOException {
        minio = Minio.startWithTls(files);
        authority = minio.settings("").authorityFile().orElseThrow();
    }

    @AfterAll
    static void stopServer() {
        if (minio != null) {
            minio.close();
        }
    }

    @Test
    void storesListsAndDeletesObjectsUnderTheKeysThatOpenDalUses() throws IOException {
        try (ObjectStore store = ObjectStore.open(minio.settings("/some//prefix/"))) {
            ObjectStoreTest.storesListsAndDeletes(store);
        }
        assertThat(minio.bucketFolder().resolve("some/prefix/a/two")).exists();
    }

    @Test
    void prefixMayHaveCharactersThatAUrlEncodes() throws IOException {
        try (ObjectStore store = ObjectStore.open(minio.settings("a b+c=d"))) {
            ObjectStoreTest.storesListsAndDeletes(store);
        }
        assertThat(minio.bucketFolder().resolve("a b+c=d/a/two")).exists();
    }

    @Test
    void replacedAuthorityAndCredentialsNeedNoRestart() throws IOException {
        Path trusted = PrivateAuthority.createIn(folder).file();
        Path keys =
                Files.writeString(folder.resolve("keys"), minio.credentials().replace("KEY=", "KEY=wrong"));
        try (ObjectStore store = ObjectStore.open(at(minio.endpoint(), keys, Optional.of(trusted)))) {
            assertThat(failureOf(store)).hasMessageContaining("check the authority-file");

            Files.writeString(trusted, Files.readString(trusted) + Files.readString(authority));
            var _ = failureOf(store); // The failure makes the store read the files again.
            assertThat(failureOf(store).kind()).isEqualTo(StoreException.Kind.DENIED);

            Files.writeString(keys, minio.credentials());
            var _ = failureOf(store);
            assertThat(store.list("")).isEmpty();
        }
    }

    @Test
    void certificateIsRefusedWithoutItsAuthorityAndForAnotherName() {
        String otherName = minio.endpoint().replace("127.0.0.1", "localhost");
        try (ObjectStore without = ObjectStore.open(at(minio.endpoint(), minio.credentialsFile(), Optional.empty()));
                ObjectStore other = ObjectStore.open(at(otherName, minio.credentialsFile(), Optional.of(authority)))) {
            assertThat(failureOf(without)).hasMessageContaining("check the authority-file");
            assertThat(failureOf(other)).hasMessageContaining("subject alternative");
        }
    }

    @Test
    void missingBucketIsNotAnEmptyOne() throws IOException {
        try (var proxy = new StoreProxy(minio);
                ObjectStore store = ObjectStore.open(proxy.settingsAt("s3://absent"))) {
            assertThatThrownBy(() -> store.list("")).hasMessageContaining("NoSuchBucket");
            assertThatThrownBy(() -> store.get("key")).hasMessageContaining("NoSuchBucket");
        }
    }

    @Test
    void listingHasAllPages() throws IOException {
        List<String> names =
                IntStream.rangeClosed(1000, 2000).mapToObj(Integer::toString).toList();
        try (ObjectStore store = ObjectStore.open(minio.settings("many"))) {
            store.put("first", new byte[0]);
            // Copies of MinIO's files are much quicker than uploads.
            Path first = minio.bucketFolder().resolve("many/first");
            for (String name : names) {
                Files.copy(
                        first.resolve("xl.meta"),
                        Files.createDirectory(first.resolveSibling(name)).resolve("xl.meta"));
            }
            store.delete("first");

            assertThat(store.list("")).isEqualTo(names);
        }
    }

    @Test
    void requestToASilentServerEndsAtItsDeadlineAndFreesTheConnection() throws IOException {
        try (var server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
                var store = new S3Store(
                        at("http://127.0.0.1:" + server.getLocalPort(), minio.credentialsFile(), Optional.empty()),
                        Duration.ofSeconds(3))) {
            ObjectStoreTest.timesOutAndFreesTheConnection(store, server);
        }
    }

    private static StoreSettings at(String endpoint, Path credentials, Optional<Path> trusted) {
        return new StoreSettings(
                minio.location("empty"),
                Optional.of(endpoint),
                Optional.empty(),
                Optional.of(credentials),
                false,
                trusted);
    }
}
