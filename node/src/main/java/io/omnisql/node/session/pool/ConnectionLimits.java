package io.omnisql.node.session.pool;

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

    /** The limits for one role in one database. A negative one is none. */
    record Limits(String role, String roleId, int ofRole, String database, int ofDatabase) {
        static final Limits NONE = new Limits("", "", -1, "", -1);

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

    private record Key(Object server, long catalogVersion, Limits limits) {}

    private final Supplier<CompletionStage<SessionList>> cluster;

    /** When PostgreSQL was last found to see all sessions that count. Later ones keep their backends, so it goes on seeing them. */
    private final Map<Key, Long> completeNanos = new ConcurrentHashMap<>();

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
    CompletionStage<Optional<SqlError>> refusal(Object server, long catalogVersion, Limits limits) {
        var key = new Key(server, catalogVersion, limits);
        Long complete = completeNanos.get(key);
        if (!limits.exist() || (complete != null && System.nanoTime() - complete < REMEMBERED.toNanos())) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return listing().thenApply(list -> {
            List<Session> ofRole =
                    list.sessions().stream().filter(limits::countsForRole).toList();
            List<Session> ofDatabase =
                    list.sessions().stream().filter(limits::countsForDatabase).toList();
            if (areSeen(ofRole) && areSeen(ofDatabase)) {
                remember(key);
            }
            return refusal(ofRole, limits.ofRole, "role", limits.role)
                    .or(() -> refusal(ofDatabase, limits.ofDatabase, "database", limits.database));
        });
    }

    private static Optional<SqlError> refusal(List<Session> sessions, int limit, String kind, String name) {
        return areSeen(sessions) || sessions.size() < limit
                ? Optional.empty()
                : Optional.of(SqlError.of(
                        SqlState.TOO_MANY_CONNECTIONS, "too many connections for " + kind + " \"" + name + "\""));
    }

    private static boolean areSeen(List<Session> sessions) {
        return sessions.stream().noneMatch(Session::sharesBackend);
    }

    private void remember(Key key) {
        if (completeNanos.size() >= REMEMBERED_MAX) {
            completeNanos.clear();
        }
        completeNanos.put(key, System.nanoTime());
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
