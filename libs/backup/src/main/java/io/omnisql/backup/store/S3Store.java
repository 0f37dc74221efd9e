package io.omnisql.backup.store;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkServiceException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** The {@link ObjectStore} for S3. It uses the AWS SDK, because OpenDAL lacks private certificate authorities and EKS Pod Identity. */
final class S3Store implements ObjectStore {
    private static final int CAUSES_MAX = 8;

    private final StoreSettings settings;
    private final Duration deadline;
    private final Map<String, String> environment;
    private final Bandwidth bandwidth = new Bandwidth();
    private @Nullable S3Bucket bucket; // Guarded by this.
    private boolean isClosed; // Guarded by this.

    S3Store(StoreSettings settings, Duration deadline) {
        this(settings, deadline, System.getenv());
    }

    S3Store(StoreSettings settings, Duration deadline, Map<String, String> environment) {
        this.environment = environment;
        this.settings = settings;
        this.deadline = deadline;
    }

    @Override
    public void put(String key, byte[] content) throws IOException {
        var _ = required("write " + key, content.length, s3 -> s3.put(key, content));
    }

    @Override
    public Optional<byte[]> get(String key) throws IOException {
        return call("read " + key, Bandwidth.READ_BYTES, s3 -> s3.get(key));
    }

    @Override
    public Optional<Instant> storedAt(String key) throws IOException {
        return call("read " + key, 0, s3 -> s3.storedAt(key));
    }

    @Override
    public List<String> list(String folder) throws IOException {
        return listing(folder).objects();
    }

    @Override
    public List<String> folders(String folder) throws IOException {
        return listing(folder).folders();
    }

    /** Each page has a deadline of its own. */
    private Listing listing(String folder) throws IOException {
        List<String> names = new ArrayList<>();
        String next = null;
        do {
            String from = next;
            S3Bucket.Page page = required("list /" + folder, 0, s3 -> s3.list(folder, from));
            names.addAll(page.names());
            next = page.next();
        } while (next != null);
        return new Listing(names);
    }

    @Override
    public void delete(String key) throws IOException {
        var _ = call("delete " + key, 0, s3 -> s3.delete(key));
    }

    /** An upload is a single request, so it leaves nothing. */
    @Override
    public void deleteLeftovers(Instant reached) {}

    private <T> T required(String action, long bytes, Function<S3Bucket, T> request) throws IOException {
        return call(action, bytes, request)
                .orElseThrow(() -> Failures.of(settings, action, "the bucket does not exist"));
    }

    /** Empty if the object does not exist. */
    private <T> Optional<T> call(String action, long bytes, Function<S3Bucket, T> request) throws IOException {
        S3Bucket used = bucket();
        CompletableFuture<T> answer = used.start(request);
        try (Bandwidth.Share share = bandwidth.share(bytes)) {
            Deadline.failWhenLate(answer, () -> deadline.plus(share.time()));
            return Optional.ofNullable(answer.get());
        } catch (InterruptedException e) {
            answer.cancel(false);
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("Cancelled: " + action);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof S3Exception refusal && isMissingObject(refusal)) {
                return Optional.empty();
            }
            closeIfOutdated(used);
            throw translated(action, Objects.requireNonNullElse(e.getCause(), e));
        }
    }

    private static boolean isMissingObject(S3Exception refusal) {
        return refusal.statusCode() == HttpURLConnection.HTTP_NOT_FOUND
                && !"NoSuchBucket".equals(refusal.awsErrorDetails().errorCode());
    }

    private StoreException translated(String action, Throwable failure) {
        boolean isOutage = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .anyMatch(S3Store::isOutage);
        String message = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
        return switch (failure) {
            case TimeoutException _ -> Failures.late(settings, action);
            case S3Bucket.NoCredentials _ ->
                Failures.of(
                        settings,
                        action,
                        isOutage ? StoreException.Kind.UNREACHABLE : StoreException.Kind.DENIED,
                        message);
            case S3Exception refusal ->
                Failures.of(
                        settings,
                        action,
                        "status: " + refusal.statusCode() + " "
                                + Objects.toString(refusal.awsErrorDetails().errorCode(), "") + " "
                                + Objects.toString(refusal.awsErrorDetails().errorMessage(), ""));
            default ->
                isOutage
                        ? Failures.ofConnection(settings, action, message)
                        : Failures.of(settings, action, StoreException.Kind.FAILED, message);
        };
    }

    private static boolean isOutage(Throwable cause) {
        return cause instanceof IOException
                || (cause instanceof SdkServiceException answer
                        && (answer.isThrottlingException()
                                || answer.statusCode() >= HttpURLConnection.HTTP_INTERNAL_ERROR));
    }

    private synchronized S3Bucket bucket() throws IOException {
        if (isClosed) {
            throw new InterruptedIOException("The store is closed");
        }
        if (bucket == null) {
            try {
                bucket = new S3Bucket(access(), environment);
            } catch (RuntimeException e) {
                throw Failures.of(settings, "open it", e.toString());
            }
        }
        return bucket;
    }

    private S3Bucket.Access access() throws StoreException {
        try {
            return new S3Bucket.Access(
                    Service.of(settings, environment), settings.authorityFile().map(Authorities::read));
        } catch (IllegalArgumentException e) {
            throw Failures.unusable(e);
        }
    }

    /** The next request uses replaced credentials and authorities. Those that still run with the old ones fail. */
    private synchronized void closeIfOutdated(S3Bucket used) throws StoreException {
        if (used.equals(bucket) && !used.access().equals(access())) {
            bucket = null;
            used.close();
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (bucket != null) {
            bucket.close();
            bucket = null;
        }
    }
}
