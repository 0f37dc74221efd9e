package io.omnisql.session.pool;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Counts the backends that the pools of all nodes have at this node's PostgreSQL. Thread-safe. */
final class BackendLimit {
    /** A request waits this long for a place. Its pool then decides again, because it may have found a backend of its own meanwhile. */
    static final Duration WAIT_MAX = Duration.ofMillis(200);

    /** Further places, for administrators. It is PostgreSQL's default of superuser_reserved_connections. */
    static final int RESERVED = 3;

    /** Further places for each {@link Urgency}. */
    static final int URGENT = 2;

    private enum Quota {
        ORDINARY,
        ADMINISTRATORS,
        ENDS_OF_TRANSACTIONS,
        INTERVENTIONS
    }

    private record Request(long pool, CompletableFuture<Optional<Place>> answer) {}

    private final int placesMax;
    private final Deque<Request> queue = new ArrayDeque<>();
    private final Map<Long, LinkedHashSet<Place>> byPool = new HashMap<>();
    private final Map<Quota, Integer> used = new EnumMap<>(Quota.class);

    BackendLimit(int placesMax) {
        this.placesMax = placesMax;
    }

    /** The right to run one backend. */
    final class Place {
        private final long pool;
        private final Quota quota;
        private volatile Consumer<Duration> onClaim = _ -> {};

        private Place(long pool, Quota quota) {
            this.pool = pool;
            this.quota = quota;
        }

        boolean isReserved() {
            return quota != Quota.ORDINARY;
        }

        /** The listener learns how long a request of another pool has waited. It runs on any thread, and must not block. */
        void onClaim(Consumer<Duration> listener) {
            onClaim = listener;
        }

        /** May be repeated. */
        void release() {
            remove(this);
        }
    }

    /** The result is empty if there is no place. */
    synchronized CompletableFuture<Optional<Place>> acquire(Ticket ticket, boolean isAdministrator) {
        Optional<Quota> free = quotasOf(ticket.urgency(), isAdministrator).stream()
                .filter(this::hasRoom)
                .findFirst();
        if (free.isPresent()) {
            return CompletableFuture.completedFuture(Optional.of(add(new Place(ticket.pool(), free.get()))));
        }
        boolean waits = switch (ticket.mode()) {
            case TRY -> false;
            case REPLACE -> true;
            case CLAIM -> askOtherPools(ticket);
        };
        if (!waits) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        var request = new Request(ticket.pool(), new CompletableFuture<>());
        queue.add(request);
        var _ = request.answer
                .completeOnTimeout(Optional.empty(), WAIT_MAX.toNanos(), TimeUnit.NANOSECONDS)
                .thenRun(() -> forget(request));
        return request.answer;
    }

    private static List<Quota> quotasOf(Urgency urgency, boolean isAdministrator) {
        List<Quota> quotas = new ArrayList<>(List.of(Quota.ORDINARY));
        switch (urgency) {
            case NONE -> {}
            case ENDS_TRANSACTION -> quotas.add(Quota.ENDS_OF_TRANSACTIONS);
            case INTERVENES -> quotas.add(Quota.INTERVENTIONS);
        }
        if (isAdministrator) {
            quotas.add(Quota.ADMINISTRATORS);
        }
        return quotas;
    }

    private boolean hasRoom(Quota quota) {
        int limit = switch (quota) {
            case ORDINARY -> placesMax;
            case ADMINISTRATORS -> RESERVED;
            case ENDS_OF_TRANSACTIONS, INTERVENTIONS -> URGENT;
        };
        return used.getOrDefault(quota, 0) < limit;
    }

    /** Each time another backend carries the claim, because a busy one may not pass it on. */
    private boolean askOtherPools(Ticket ticket) {
        boolean hasAsked = false;
        for (LinkedHashSet<Place> places : byPool.values()) {
            Place carrier = places.getFirst();
            if (carrier.pool != ticket.pool()) {
                places.addLast(carrier);
                carrier.onClaim.accept(ticket.waited());
                hasAsked = true;
            }
        }
        return hasAsked;
    }

    private synchronized void forget(Request request) {
        queue.remove(request);
    }

    private Place add(Place place) {
        byPool.computeIfAbsent(place.pool, _ -> new LinkedHashSet<>()).add(place);
        count(place, 1);
        return place;
    }

    private synchronized void remove(Place place) {
        LinkedHashSet<Place> places = byPool.get(place.pool);
        if (places == null || !places.remove(place)) {
            return;
        }
        if (places.isEmpty()) {
            byPool.remove(place.pool);
        }
        count(place, -1);
        if (hasRoom(Quota.ORDINARY) && !queue.isEmpty()) {
            Request next = queue.remove();
            Place granted = add(new Place(next.pool, Quota.ORDINARY));
            if (!next.answer.complete(Optional.of(granted))) {
                remove(granted);
            }
        }
    }

    private void count(Place place, int change) {
        used.merge(place.quota, change, Integer::sum);
    }
}
