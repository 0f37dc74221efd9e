package io.omnisql.backup.store;

import static java.lang.System.Logger.Level.WARNING;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Repeats failed requests, so that long work outlasts an outage, throttling or a change of credentials. Until the store has answered
 * once, wrong settings are the likely cause, and it gives up soon. An interrupt, or closing the store, ends the wait. Thread-safe.
 */
public final class RetryingStore implements ObjectStore {
    /** How long a base backup or a verification repeats one request. */
    public static final Duration JOB_RETRY_MAX = Duration.ofMinutes(15);

    private static final System.Logger LOG = System.getLogger(RetryingStore.class.getName());
    private static final int ATTEMPTS_PER_LOG_LINE = 16;
    private static final Duration REFUSAL_MAX = Duration.ofMinutes(2);
    private static final Duration FIRST_ANSWER_MAX = Duration.ofSeconds(15);
    private static final long PAUSE_MILLIS_MIN = 100;
    private static final long PAUSE_MILLIS_MAX = 5000;

    private final ObjectStore store;
    private final Duration retryMax;
    private final Duration refusalMax;
    private final Consumer<StoreException> onRetry;
    private volatile boolean hasAnswered;

    @FunctionalInterface
    private interface Request<T> {
        T send() throws IOException;
    }

    /**
     * Repeats each request for {@code retryMax}, but a refused one for two minutes. {@code onRetry} gets the failure before each pause,
     * on the request's thread.
     */
    public RetryingStore(ObjectStore store, Duration retryMax, Consumer<StoreException> onRetry) {
        this(store, retryMax, REFUSAL_MAX, onRetry);
    }

    RetryingStore(ObjectStore store, Duration retryMax, Duration refusalMax, Consumer<StoreException> onRetry) {
        this.store = store;
        this.retryMax = retryMax;
        this.refusalMax = refusalMax;
        this.onRetry = onRetry;
    }

    /** The store for requests that may well be refused. It waits only for an unreachable store, as long as the given one does. */
    public static ObjectStore failingOnRefusal(ObjectStore store) {
        return store instanceof RetryingStore retrying
                ? new RetryingStore(retrying.store, retrying.retryMax, Duration.ZERO, retrying.onRetry)
                : store;
    }

    private <T> T repeated(Request<T> request) throws IOException {
        long begun = System.nanoTime();
        long reachableSince = begun; // A token may expire during an outage, so refusals have their own clock.
        long pauseMillis = PAUSE_MILLIS_MIN;
        for (int attempt = 1; ; attempt++) {
            try {
                T answer = request.send();
                hasAnswered = true;
                return answer;
            } catch (StoreException e) {
                long now = System.nanoTime();
                boolean isUnreachable = e.kind() == StoreException.Kind.UNREACHABLE;
                if (now - (isUnreachable ? begun : reachableSince)
                        >= limitFor(e).toNanos()) {
                    throw e;
                }
                reachableSince = isUnreachable ? now : reachableSince;
                if (attempt % ATTEMPTS_PER_LOG_LINE == 1) {
                    LOG.log(
                            WARNING,
                            "A request to the store is repeated: attempt=" + attempt + " cause=" + e.getMessage());
                }
                onRetry.accept(e);
                pause(pauseMillis);
                pauseMillis = Math.min(2 * pauseMillis, PAUSE_MILLIS_MAX);
            }
        }
    }

    private Duration limitFor(StoreException failure) {
        return switch (failure.kind()) {
            case FULL -> Duration.ZERO; // The retention may free space, but it waits for the job.
            case UNREACHABLE -> hasAnswered ? retryMax : FIRST_ANSWER_MAX;
            case DENIED, FAILED -> hasAnswered ? refusalMax : Duration.ZERO;
        };
    }

    /** The length is random, so that parallel requests do not return all at once. */
    private static void pause(long millisMax) throws InterruptedIOException {
        long millis = ThreadLocalRandom.current().nextLong(millisMax / 2, millisMax);
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("The request to the store was cancelled");
        }
    }

    @Override
    public void put(String key, byte[] content) throws IOException {
        var _ = repeated(() -> {
            try {
                store.put(key, content);
            } catch (StoreException e) {
                // Only the answer to an earlier attempt may have been lost, and a locked bucket replaces nothing.
                if (!e.isDenied()
                        || store.get(key)
                                .filter(stored -> Arrays.equals(stored, content))
                                .isEmpty()) {
                    throw e;
                }
            }
            return key;
        });
    }

    @Override
    public Optional<byte[]> get(String key) throws IOException {
        return repeated(() -> store.get(key));
    }

    @Override
    public Optional<Instant> storedAt(String key) throws IOException {
        return repeated(() -> store.storedAt(key));
    }

    @Override
    public List<String> list(String folder) throws IOException {
        return repeated(() -> store.list(folder));
    }

    @Override
    public List<String> folders(String folder) throws IOException {
        return repeated(() -> store.folders(folder));
    }

    /** Is not repeated, because a locked bucket refuses it for days. */
    @Override
    public void delete(String key) throws IOException {
        store.delete(key);
    }

    @Override
    public void deleteLeftovers(Instant reached) throws IOException {
        store.deleteLeftovers(reached);
    }

    @Override
    public void close() {
        store.close();
    }
}
