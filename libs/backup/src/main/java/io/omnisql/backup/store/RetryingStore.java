package io.omnisql.backup.store;

import static java.lang.System.Logger.Level.WARNING;

import dev.failsafe.Failsafe;
import dev.failsafe.FailsafeException;
import dev.failsafe.RetryPolicy;
import dev.failsafe.function.CheckedSupplier;
import io.omnisql.backup.store.StoreException.Kind;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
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
    private static final Duration PAUSE_MIN = Duration.ofMillis(100);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(4);

    /** Pauses differ by this share, so that parallel requests do not return all at once. */
    private static final double JITTER = 0.25;

    private final ObjectStore store;
    private final Duration retryMax;
    private final Duration refusalMax;
    private final Consumer<StoreException> onRetry;
    private volatile boolean hasAnswered;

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

    /** A token may expire during an outage, so the time for refusals begins anew after each failure to reach the store. */
    private <T> T repeated(CheckedSupplier<T> request) throws IOException {
        T answer = repeated(Set.of(Kind.UNREACHABLE), () -> repeated(Set.of(Kind.DENIED, Kind.FAILED), request));
        hasAnswered = true;
        return answer;
    }

    private <T> T repeated(Set<Kind> kinds, CheckedSupplier<T> request) throws IOException {
        long begun = System.nanoTime();
        RetryPolicy<T> policy = RetryPolicy.<T>builder()
                .handleIf(thrown -> thrown instanceof StoreException failure
                        && kinds.contains(failure.kind())
                        && System.nanoTime() - begun < limitFor(failure).toNanos())
                .withMaxAttempts(Integer.MAX_VALUE)
                .withBackoff(PAUSE_MIN, PAUSE_MAX)
                .withJitter(JITTER)
                .onRetryScheduled(retry -> report(retry.getAttemptCount(), (StoreException) retry.getLastException()))
                .build();
        try {
            return Failsafe.with(policy).get(request);
        } catch (FailsafeException e) { // It wraps the request's exception, or the interrupt of a pause.
            throw e.getCause() instanceof IOException failure
                    ? failure
                    : new InterruptedIOException("The request to the store was cancelled");
        }
    }

    private Duration limitFor(StoreException failure) {
        return switch (failure.kind()) {
            case FULL -> Duration.ZERO; // The retention may free space, but it waits for the job.
            case UNREACHABLE -> hasAnswered ? retryMax : FIRST_ANSWER_MAX;
            case DENIED, FAILED -> hasAnswered ? refusalMax : Duration.ZERO;
        };
    }

    private void report(int attempt, StoreException failure) {
        if (attempt % ATTEMPTS_PER_LOG_LINE == 1) {
            LOG.log(
                    WARNING,
                    "A request to the store is repeated: attempt=" + attempt + " cause=" + failure.getMessage());
        }
        onRetry.accept(failure);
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
