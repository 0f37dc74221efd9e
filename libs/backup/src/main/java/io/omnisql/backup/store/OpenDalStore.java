package io.omnisql.backup.store;

import static java.lang.System.Logger.Level.WARNING;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.opendal.AsyncOperator;
import org.apache.opendal.Entry;
import org.apache.opendal.OpenDALException;
import org.jspecify.annotations.Nullable;

/**
 * The {@link ObjectStore} for folders, Google Cloud Storage and Azure, on Apache OpenDAL.
 * It adds deadlines, and writes only whole objects: OpenDAL's streams publish partial ones.
 */
final class OpenDalStore implements ObjectStore {
    private static final System.Logger LOG = System.getLogger(OpenDalStore.class.getName());
    private static final int LISTING_DEADLINES_MAX = 128;
    private static final int SLOW_FOLDERS_MAX = 1024;
    private static final int ATTEMPTS_MAX = 10;
    private static final Duration LEFTOVER_AGE = Duration.ofHours(1);
    private static final Duration CLOSING_MAX = Duration.ofSeconds(5);

    private final StoreSettings settings;
    private final Duration deadline;
    private final Bandwidth bandwidth = new Bandwidth();
    private final Optional<GoogleIdentity> identity;

    /** OpenDAL fetches all pages of a listing in one call. So a folder gets twice as many deadlines after each timeout. */
    private final Map<String, Integer> listingDeadlines = new ConcurrentHashMap<>();

    /** The current client, and the retired ones that are not closed yet. Guarded by this. */
    private final Set<OpenDalClient> open = new HashSet<>();

    private @Nullable OpenDalClient client; // Guarded by this.
    private boolean isClosed; // Guarded by this.

    OpenDalStore(StoreSettings settings, Duration deadline) {
        this.settings = settings;
        this.deadline = deadline;
        this.identity = GoogleIdentity.of(settings, System.getenv());
    }

    @Override
    public void put(String key, byte[] content) throws IOException {
        try {
            if (transfer(
                            "write " + key,
                            content.length,
                            store -> store.write(key, content).thenApply(_ -> key))
                    .isEmpty()) {
                throw Failures.of(settings, "write " + key, "the bucket or folder does not exist");
            }
        } catch (StoreException failed) {
            deleteStaged(key.substring(key.lastIndexOf('/') + 1) + ".", Instant.MAX);
            throw failed;
        }
    }

    @Override
    public Optional<byte[]> get(String key) throws IOException {
        return transfer("read " + key, Bandwidth.READ_BYTES, store -> store.read(key));
    }

    @Override
    public Optional<Instant> storedAt(String key) throws IOException {
        return call("read " + key, deadline, store -> store.stat(key)).map(metadata -> metadata.lastModified);
    }

    @Override
    public List<String> list(String folder) throws IOException {
        return listing(folder).objects();
    }

    @Override
    public List<String> folders(String folder) throws IOException {
        return listing(folder).folders();
    }

    private Listing listing(String folder) throws IOException {
        String path = folder.isEmpty() ? "/" : folder;
        return new Listing(entries(path).stream()
                .filter(entry -> !entry.path.equals(path))
                .map(entry -> entry.path.substring(folder.length()))
                .toList());
    }

    private List<Entry> entries(String path) throws IOException {
        int deadlines = listingDeadlines.getOrDefault(path, 1);
        long begun = System.nanoTime();
        try {
            return call("list " + path, deadline.multipliedBy(deadlines), store -> store.list(path))
                    .orElse(List.of());
        } finally {
            long used = (System.nanoTime() - begun) / deadline.toNanos();
            if (used == 0) {
                listingDeadlines.remove(path);
            } else if (deadlines > 1 || listingDeadlines.size() < SLOW_FOLDERS_MAX) {
                listingDeadlines.put(path, (int) Math.min(2 * used, LISTING_DEADLINES_MAX));
            }
        }
    }

    @Override
    public void delete(String key) throws IOException {
        var _ = call("delete " + key, deadline, store -> store.delete(key).thenApply(_ -> key));
    }

    @Override
    public void deleteLeftovers(Instant reached) throws IOException {
        deleteStaged("", reached.minus(LEFTOVER_AGE));
    }

    /** Only a folder has staged files. OpenDAL leaves them after a failed write, and they would keep a full disk full. */
    private void deleteStaged(String prefix, Instant before) throws IOException {
        if (service().folder().isEmpty()) {
            return;
        }
        for (String name : list(Service.STAGING_FOLDER + "/")) {
            String key = Service.STAGING_FOLDER + "/" + name;
            if (name.startsWith(prefix) && storedAt(key).filter(before::isAfter).isPresent()) {
                delete(key);
            }
        }
    }

    private <T> Optional<T> transfer(String action, long bytes, Function<AsyncOperator, CompletableFuture<T>> request)
            throws IOException {
        try (Bandwidth.Share share = bandwidth.share(bytes)) {
            return call(action, () -> deadline.plus(share.time()), request);
        }
    }

    /** Empty if the object does not exist. */
    private <T> Optional<T> call(String action, Duration timeout, Function<AsyncOperator, CompletableFuture<T>> request)
            throws IOException {
        return call(action, () -> timeout, request);
    }

    /** A new token closes the client, which can break the request. So only the first attempt asks for one. */
    private <T> Optional<T> call(
            String action, Supplier<Duration> timeout, Function<AsyncOperator, CompletableFuture<T>> request)
            throws IOException {
        if (identity.isPresent()) {
            identity.get().renewIfDue(this::retireCurrent);
        }
        return send(action, timeout, request, 1);
    }

    /** Repeats a request whose connection a closing client may have broken; that client can have several. All requests are idempotent. */
    private <T> Optional<T> send(
            String action,
            Supplier<Duration> timeout,
            Function<AsyncOperator, CompletableFuture<T>> request,
            int attempt)
            throws IOException {
        BooleanSupplier wasAnyClosed = OpenDalClient.watchClosings();
        OpenDalClient used;
        CompletableFuture<T> answer;
        synchronized (this) { // Otherwise a retired client could be closed in between.
            used = client();
            answer = used.submit(timeout, request);
        }
        try {
            return Optional.of(answer.get());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("Cancelled: " + action);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TimeoutException) {
                retire(used);
                throw Failures.late(settings, action);
            }
            if (e.getCause() instanceof OpenDALException known && known.getCode() == OpenDALException.Code.NotFound) {
                return Optional.empty();
            }
            String cause = String.valueOf(e.getCause());
            if (attempt < ATTEMPTS_MAX && !Failures.hasErrorStatus(cause) && wasAnyClosed.getAsBoolean()) {
                return send(action, timeout, request, attempt + 1);
            }
            if (!used.service().equals(service())) { // The credentials have been replaced.
                retire(used);
            }
            throw Failures.of(settings, action, cause);
        }
    }

    private synchronized OpenDalClient client() throws IOException {
        if (isClosed) {
            throw new InterruptedIOException("The store is closed");
        }
        if (client != null && client.isFull()) {
            retire(client);
        }
        if (client == null) {
            Service service = service();
            try {
                client = new OpenDalClient(service);
                open.add(client);
            } catch (IOException | RuntimeException e) {
                throw Failures.of(settings, "open it", e.toString());
            } catch (LinkageError e) {
                throw Failures.of(
                        settings, "load OpenDAL's library; java.io.tmpdir must allow execution", e.toString());
            }
        }
        return client;
    }

    private Service service() throws StoreException {
        try {
            Service service = Service.of(settings, System.getenv());
            return identity.map(google -> service.withGoogleToken(google.token()))
                    .orElse(service);
        } catch (IllegalArgumentException e) {
            throw Failures.unusable(e);
        }
    }

    private synchronized void retireCurrent() {
        if (client != null) {
            retire(client);
        }
    }

    /** Further requests get a new client. Those that still run may end first. */
    private synchronized void retire(OpenDalClient used) {
        if (used.equals(client)) {
            client = null;
            var _ = inBackground(used::closeWhenIdle).thenRun(() -> forget(used));
        }
    }

    private synchronized void forget(OpenDalClient closed) {
        open.remove(closed);
    }

    /** Closing a client waits for system calls, which hang on a lost network file system. */
    private static CompletableFuture<Void> inBackground(Runnable closing) {
        return CompletableFuture.runAsync(
                closing,
                task -> Thread.ofPlatform().name("store-close").daemon().start(task));
    }

    /** An interrupt does not end the wait, because a cancelled job closes its store too. */
    @Override
    public void close() {
        CompletableFuture<?>[] closings;
        synchronized (this) {
            isClosed = true;
            client = null;
            closings = open.stream().map(each -> inBackground(each::close)).toArray(CompletableFuture<?>[]::new);
            open.clear();
        }
        try {
            CompletableFuture.allOf(closings)
                    .orTimeout(CLOSING_MAX.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        } catch (CompletionException e) {
            LOG.log(WARNING, "A request to the store may still run after its close: cause=" + e.getCause());
        }
    }
}
