package io.omnisql.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.backup.store.StoreException.Kind;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RetryingStoreTest {
    private static final Duration LONG = Duration.ofDays(1);
    private static final Duration REFUSAL_MAX = Duration.ofMillis(400);

    private final Queue<Kind> nextFailures = new ArrayDeque<>();
    private final List<StoreException> retried = new ArrayList<>();

    /** A store that has answered once, and then fails in these ways before it answers again. */
    private ObjectStore failing(Duration retryMax, Consumer<StoreException> onRetry, Kind... kinds) throws IOException {
        var listing = (ObjectStore)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {ObjectStore.class}, (_, _, _) -> {
                    if (nextFailures.isEmpty()) {
                        return List.of("key");
                    }
                    throw new StoreException(nextFailures.remove(), "failed");
                });
        var store = new RetryingStore(listing, retryMax, REFUSAL_MAX, onRetry);
        assertThat(store.list("")).containsExactly("key");
        Stream.of(kinds).forEach(nextFailures::add);
        return store;
    }

    @Test
    void refusalAfterAnOutageGetsItsOwnTime() throws IOException {
        ObjectStore store =
                failing(LONG, retried::add, Kind.UNREACHABLE, Kind.UNREACHABLE, Kind.UNREACHABLE, Kind.DENIED);

        assertThat(store.list("")).containsExactly("key");
        assertThat(retried).hasSize(4);
    }

    @Test
    void outageThatLastsTooLongGivesTheStoresOwnFailure() throws IOException {
        ObjectStore store =
                failing(Duration.ofMillis(50), retried::add, Kind.UNREACHABLE, Kind.UNREACHABLE, Kind.UNREACHABLE);

        assertThatThrownBy(() -> store.list("")).isInstanceOf(StoreException.class);
        assertThat(nextFailures).isNotEmpty();
    }

    @Test
    void fullStoreIsNotWaitedFor() throws IOException {
        ObjectStore store = failing(LONG, retried::add, Kind.FULL);

        assertThatThrownBy(() -> store.list("")).isInstanceOf(StoreException.class);
        assertThat(retried).isEmpty();
    }

    @Test
    void interruptEndsThePauseAndStaysSet() throws IOException {
        ObjectStore store = failing(LONG, _ -> Thread.currentThread().interrupt(), Kind.UNREACHABLE);

        assertThatThrownBy(() -> store.list("")).isInstanceOf(InterruptedIOException.class);
        assertThat(Thread.interrupted()).isTrue();
    }
}
