package io.omnisql.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpServer;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class ObjectStoreTest {
    private static final byte[] CONTENT = {1, 2, 3};

    @TempDir
    Path folder;

    @Test
    void folderStoresListsAndDeletesObjects() throws IOException {
        Path root = folder.resolve("new/store");
        try (ObjectStore store = ObjectStore.open(StoreSettings.of(root.toString()))) {
            storesListsAndDeletes(store);
        }
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(root)))
                .isEqualTo("rwx------");
    }

    @Test
    void closeLeavesNoClientThatIsStillClosing() throws IOException {
        for (int round = 0; round < 20; round++) {
            try (ObjectStore store = ObjectStore.open(StoreSettings.of(folder.toString()))) {
                store.put("key", CONTENT);
            }

            assertThat(Thread.getAllStackTraces().values().stream().flatMap(Stream::of))
                    .noneMatch(frame -> frame.getClassName().equals(OpenDalClient.class.getName()));
        }
    }

    @Test
    void nativeLibraryLeavesNoFileForAKilledProcess() throws IOException {
        try (ObjectStore store = ObjectStore.open(StoreSettings.of(folder.toString()))) {
            store.put("key", CONTENT);
        }

        assertThat(Files.readAllLines(Path.of("/proc/self/maps")))
                .filteredOn(mapping -> mapping.contains("libopendal"))
                .isNotEmpty()
                .allMatch(mapping -> mapping.endsWith("(deleted)"));
    }

    @Test
    void readsOfSeveralThreadsNeedLessMemoryThanTheirSum() throws IOException {
        int bytes = 8 << 20;
        int reads = (int) (Runtime.getRuntime().maxMemory() / bytes) + 1;
        try (ObjectStore store = ObjectStore.open(StoreSettings.of(folder.toString()));
                var threads = Executors.newFixedThreadPool(3)) {
            store.put("piece", new byte[bytes]);

            var lengths = IntStream.range(0, reads)
                    .mapToObj(_ -> threads.submit(() -> store.get("piece").orElseThrow().length))
                    .toList();

            assertThat(lengths).allSatisfy(length -> assertThat(length.get()).isEqualTo(bytes));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void s3StoresObjectsAndTellsItsFailuresApart(boolean usesSdk) throws IOException {
        try (Minio minio = Minio.start(folder);
                ObjectStore store = open(minio.settings("a/prefix"), usesSdk)) {
            storesListsAndDeletes(store);

            Path file = Files.writeString(
                    folder.resolve("wrong"), minio.credentials().replace("KEY=", "KEY=wrong"));
            try (ObjectStore refused = open(at(minio.location("a"), minio.endpoint(), file), usesSdk)) {
                assertThat(failureOf(refused).kind()).isEqualTo(StoreException.Kind.DENIED);
                Files.writeString(file, minio.credentials());
                var _ = failureOf(refused); // The failure makes the store read the file again.
                refused.put("key", CONTENT);
            }
            try (ObjectStore lost = open(at("s3://no-such-bucket", minio.endpoint(), file), usesSdk)) {
                assertThat(failureOf(lost)).hasMessageContaining("bucket");
            }

            minio.stop();
            assertThat(failureOf(store).kind()).isEqualTo(StoreException.Kind.UNREACHABLE);
        }
    }

    @Test
    void closingAStoreFailsNoRequestOfAnother() throws IOException {
        try (Minio minio = Minio.start(folder);
                ObjectStore store = new OpenDalStore(minio.settings("shared"), Deadline.SMALL_REQUEST)) {
            for (int round = 0; round < 100; round++) {
                try (ObjectStore other = new OpenDalStore(minio.settings("shared"), Deadline.SMALL_REQUEST)) {
                    other.put("key", CONTENT);
                }
                assertThat(store.get("key")).contains(CONTENT);
            }
        }
    }

    static void storesListsAndDeletes(ObjectStore store) throws IOException {
        assertThat(store.folders("")).isEmpty();
        assertThat(store.list("a/")).isEmpty();
        store.put("a/two", CONTENT);
        store.put("a/one", new byte[0]);
        store.put("a/b/three", CONTENT);

        assertThat(store.get("a/two")).contains(CONTENT);
        assertThat(store.get("a/one")).contains(new byte[0]);
        assertThat(store.get("a/none")).isEmpty();
        assertThat(store.storedAt("a/two")).isPresent();
        assertThat(store.list("a/")).containsExactly("one", "two");
        assertThat(store.folders("a/")).containsExactly("b");
        assertThat(store.folders("")).containsExactly("a");

        store.delete("a/b/three");
        store.delete("a/b/three");
        store.delete("a/b/");
        assertThat(store.folders("a/")).isEmpty();
    }

    @Test
    void requestToASilentServerEndsAtItsDeadlineAndFreesTheConnection() throws IOException {
        try (var server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
                var store = new OpenDalStore(s3At(server.getLocalPort()), Duration.ofSeconds(2))) {
            timesOutAndFreesTheConnection(store, server);
        }
    }

    /** On a slow machine the deadline can pass before the store connects, so this repeats the request until one has connected. */
    static void timesOutAndFreesTheConnection(ObjectStore store, ServerSocket silent) throws IOException {
        silent.setSoTimeout(1000);
        Callable<Socket> attempt = () -> {
            StoreException failure = failureOf(store);
            assertThat(failure).hasMessageContaining("in time");
            assertThat(failure.kind()).isEqualTo(StoreException.Kind.UNREACHABLE);
            return silent.accept();
        };
        try (Socket connection = await().atMost(Duration.ofMinutes(2))
                .ignoreException(SocketTimeoutException.class)
                .until(attempt, Socket::isConnected)) {
            connection.setSoTimeout(60_000);
            assertThatThrownBy(() -> connection.getInputStream().skipNBytes(1 << 20))
                    .isInstanceOfAny(EOFException.class, SocketException.class);
        }
    }

    @Test
    void slowListingGetsMoreTimeAndItsTimeoutCancelsNoOtherRequest() throws Exception {
        var uploading = new CountDownLatch(1);
        var timedOut = new CountDownLatch(1);
        try (Minio minio = Minio.start(folder);
                var proxy = new StoreProxy(minio);
                var store = new OpenDalStore(proxy.settings("slow"), Duration.ofMillis(500));
                var thread = Executors.newSingleThreadExecutor()) {
            proxy.follow(_ -> {
                uploading.countDown();
                return timedOut.await(1, TimeUnit.MINUTES) ? StoreProxy.PASS : 500;
            });
            var upload = thread.submit(() -> {
                store.put("a/large", new byte[8 << 20]); // Its size gives it a minute.
                return "stored";
            });
            assertThat(uploading.await(1, TimeUnit.MINUTES)).isTrue();
            assertThatThrownBy(() -> store.list("a/")).hasMessageContaining("in time");
            timedOut.countDown();
            assertThat(upload.get()).isEqualTo("stored");

            Executor late = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);
            proxy.follow(_ ->
                    CompletableFuture.supplyAsync(() -> StoreProxy.PASS, late).join());
            await().atMost(Duration.ofMinutes(2))
                    .ignoreExceptions()
                    .until(() -> store.list("a/").contains("large"));
        }
    }

    @Test
    void outageIsWaitedForLongerThanARefusal() throws IOException {
        List<StoreException> retried = new ArrayList<>();
        try (Minio minio = Minio.start(folder);
                var proxy = new StoreProxy(minio);
                var store = new RetryingStore(
                        ObjectStore.open(proxy.settings("a")),
                        Duration.ofDays(1),
                        Duration.ofMillis(200),
                        retried::add)) {
            ObjectStore planning = RetryingStore.failingOnRefusal(store);
            store.put("key", CONTENT);
            assertThat(planning.list("")).containsExactly("key");
            var requests = new AtomicInteger();
            proxy.follow(_ -> requests.incrementAndGet() <= 4 ? 503 : 403);

            assertThatThrownBy(() -> planning.list("")).hasMessageContaining("refuses access");
            assertThat(retried).isNotEmpty().noneMatch(StoreException::isDenied);
            assertThat(CompletableFuture.supplyAsync(() -> failureOf(store).kind()))
                    .succeedsWithin(Duration.ofMinutes(1))
                    .isEqualTo(StoreException.Kind.DENIED);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void serverWithoutSpaceIsReportedAsFull(boolean usesSdk) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(507, -1);
            exchange.close();
        });
        server.start();
        try (ObjectStore store = open(s3At(server.getAddress().getPort()), usesSdk)) {
            assertThat(failureOf(store).kind()).isEqualTo(StoreException.Kind.FULL);
        } finally {
            server.stop(0);
        }
    }

    @Test
    void failureDoesNotShowTheTokenInTheUrl() throws IOException {
        int port;
        try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        Path file = Files.writeString(folder.resolve("azure"), "AZURE_STORAGE_SAS_TOKEN=sv=1&sig=topsecret");
        try (ObjectStore store = ObjectStore.open(at("azblob://container", "http://127.0.0.1:" + port, file))) {
            assertThat(failureOf(store)).hasMessageContaining("unreachable").hasMessageNotContaining("topsecret");
        }
    }

    @Test
    void leftoversOfOldWritesAreDeleted() throws IOException {
        try (ObjectStore store = ObjectStore.open(StoreSettings.of(folder.toString()))) {
            store.put("key", CONTENT);
            Path fresh = Files.write(folder.resolve(Service.STAGING_FOLDER).resolve("fresh"), CONTENT);
            Path old = Files.write(fresh.resolveSibling("old"), CONTENT);
            Files.setLastModifiedTime(old, FileTime.from(Instant.now().minus(Duration.ofHours(2))));

            store.deleteLeftovers(Instant.now());

            assertThat(old).doesNotExist();
            assertThat(fresh).exists();
        }
    }

    /** OpenDAL serves the clouds for which no server is at hand, so it is tested with S3 too. */
    static ObjectStore open(StoreSettings s3, boolean usesSdk) {
        return usesSdk ? ObjectStore.open(s3) : new OpenDalStore(s3, Deadline.SMALL_REQUEST);
    }

    private StoreSettings s3At(int port) throws IOException {
        Path file = Files.writeString(folder.resolve("keys"), "AWS_ACCESS_KEY_ID=id\nAWS_SECRET_ACCESS_KEY=secret");
        return at("s3://bucket", "http://127.0.0.1:" + port, file);
    }

    private static StoreSettings at(String location, String endpoint, Path credentials) {
        return new StoreSettings(
                location, Optional.of(endpoint), Optional.empty(), Optional.of(credentials), false, Optional.empty());
    }

    static StoreException failureOf(ObjectStore store) {
        return assertThrows(StoreException.class, () -> store.put("key", CONTENT));
    }
}
