package io.omnisql.session.pool;

import io.omnisql.admin.SessionList;
import io.omnisql.admin.SessionList.Session;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies a CONNECTION LIMIT to the sessions that PostgreSQL cannot count: those that began before the limit and share their backends, and
 * those that have lost theirs with a server. Thread-safe.
 */
final class ConnectionLimits {
    private static final int REMEMBERED_MAX = 1_000;

    /** A node that has not answered is asked again after this time. */
    private static final Duration REMEMBERED = Duration.ofSeconds(10);

    /**
     * The limits for one role in one database. A negative one is none.
     *
     * @param version changes when the role or the database is altered. A limit may have been lifted meanwhile
     */
    record Limits(String role, String roleId, int ofRole, String database, int ofDatabase, String version) {
        static final Limits NONE = new Limits("", "", -1, "", -1, "");

        boolean exist() {
            return ofRole >= 0 || ofDatabase >= 0;
        }

        private boolean countsForRole(Session session) {
            return ofRole >= 0 && session.roleId().equals(roleId);
        }

        private boolean countsForDatabase(Session session) {
            return ofDatabase >= 0 && session.database().equals(database);
        }
    }

    private record Key(Object server, Limits limits) {}

    /** The logins that need no new listing. */
    private record Allowance(long sinceNanos, AtomicLong logins) {
        boolean take() {
            return System.nanoTime() - sinceNanos < REMEMBERED.toNanos() && logins.getAndDecrement() > 0;
        }
    }

    private final Supplier<CompletionStage<SessionList>> cluster;

    private final Map<Key, Allowance> allowances = new ConcurrentHashMap<>();

    private CompletableFuture<SessionList> running =
            CompletableFuture.completedFuture(new SessionList(List.of(), List.of()));
    private @Nullable CompletableFuture<SessionList> next;

    /** @param cluster lists the sessions of all nodes, within a few seconds */
    ConnectionLimits(Supplier<CompletionStage<SessionList>> cluster) {
        this.cluster = cluster;
    }

    /**
     * Returns the error for a new client, or nothing if PostgreSQL is to decide.
     *
     * @param server stands for the current run of PostgreSQL
     */
    CompletionStage<Optional<SqlError>> refusal(Object server, Limits limits) {
        var key = new Key(server, limits);
        Allowance allowance = allowances.get(key);
        if (!limits.exist() || (allowance != null && allowance.take())) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return listing().thenApply(list -> {
            int ofRole = freePlaces(list, limits::countsForRole, limits.ofRole);
            int ofDatabase = freePlaces(list, limits::countsForDatabase, limits.ofDatabase);
            allow(key, Math.min(ofRole, ofDatabase) / 2); // The other half is for logins that the listing lacks.
            return refusal(ofRole, "role", limits.role).or(() -> refusal(ofDatabase, "database", limits.database));
        });
    }

    /** Unlimited if PostgreSQL sees all sessions that count. Later ones keep their backends, so it goes on seeing them. */
    private static int freePlaces(SessionList list, Predicate<Session> counts, int limit) {
        List<Session> sessions = list.sessions().stream().filter(counts).toList();
        return sessions.stream().anyMatch(Session::sharesBackend) ? limit - sessions.size() : Integer.MAX_VALUE;
    }

    private static Optional<SqlError> refusal(int freePlaces, String kind, String name) {
        return freePlaces > 0
                ? Optional.empty()
                : Optional.of(SqlError.of(
                        SqlState.TOO_MANY_CONNECTIONS, "too many connections for " + kind + " \"" + name + "\""));
    }

    private void allow(Key key, int logins) {
        if (allowances.size() >= REMEMBERED_MAX) {
            allowances.clear();
        }
        allowances.put(key, new Allowance(System.nanoTime(), new AtomicLong(logins)));
    }

    /** A listing that begins after this call. One runs at a time, and the logins that arrive meanwhile share the next. */
    private synchronized CompletableFuture<SessionList> listing() {
        if (next != null) {
            return next;
        }
        var result = new CompletableFuture<SessionList>();
        next = result;
        var _ = running.whenComplete((_, _) -> begin(result));
        return result;
    }

    private synchronized void begin(CompletableFuture<SessionList> result) {
        running = result;
        next = null;
        var _ = cluster.get().whenComplete((list, failure) -> {
            boolean _ = failure == null ? result.complete(list) : result.completeExceptionally(failure);
        });
    }
}
