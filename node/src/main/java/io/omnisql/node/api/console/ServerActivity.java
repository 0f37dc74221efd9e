package io.omnisql.node.api.console;

import com.fasterxml.jackson.annotation.JsonRawValue;
import io.omnisql.admin.SessionList;
import io.omnisql.node.api.admin.NodeFacts;
import io.omnisql.node.api.client.LocalClient;
import io.omnisql.node.api.client.SqlWithParameters;
import io.omnisql.node.api.http.ClientPool;
import io.omnisql.node.api.http.Login;
import io.omnisql.node.cluster.membership.Json;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.server.Names;
import io.omnisql.session.cluster.Replication;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lists the clients of the whole cluster, and lists and cancels the work of the primary and of this node's standby, with the rights of the
 * role that asks. Blocks. Thread-safe.
 */
final class ServerActivity {
    private static final Duration AGE_MAX = Duration.ofMillis(2_950);
    private static final String PRIMARY = "primary";
    private static final String STANDBY = "standby";
    private static final String NONE = "[]";
    private static final int CLIENTS_MAX = 500;

    /**
     * The state of a session is NULL if the role may not see it. A standby's replay repeats the exclusive locks of the primary, which matter
     * there only while a process waits.
     */
    private static final String LIST = """
            SELECT (SELECT coalesce(json_agg(s), '[]') FROM (
                      SELECT pid, usename AS role, datname AS database, application_name AS application, state,
                             CASE WHEN state <> 'idle' THEN query END AS query,
                             extract(epoch FROM query_start)::text AS started,
                             extract(epoch FROM clock_timestamp() - xact_start) AS "transactionSeconds",
                             extract(epoch FROM clock_timestamp() - query_start) AS "statementSeconds",
                             wait_event_type || ': ' || wait_event AS "waitEvent",
                             CASE WHEN wait_event_type = 'Lock' THEN pg_blocking_pids(pid) ELSE '{}' END AS "blockedBy"
                      FROM pg_stat_activity
                      WHERE usename <> $1 AND datname IS NOT NULL AND pid <> pg_backend_pid()
                        AND coalesce(backend_type, 'client backend') = 'client backend'
                      ORDER BY xact_start, pid LIMIT 1000) s),
                   (SELECT coalesce(json_agg(l), '[]') FROM (
                      SELECT pid, locktype AS type, mode, granted, datname AS database,
                             relation::bigint AS oid, nspname AS schema, coalesce(relname::text, relation::text) AS relation
                      FROM pg_locks LEFT JOIN pg_database d ON d.oid = database
                           LEFT JOIN pg_class c ON c.oid = relation AND (database = 0 OR datname = current_database())
                           LEFT JOIN pg_namespace n ON n.oid = relnamespace
                      WHERE pid IS DISTINCT FROM pg_backend_pid() AND NOT (granted AND locktype = 'virtualxid')
                        AND NOT (pg_is_in_recovery() AND mode = 'AccessExclusiveLock' AND locktype = 'relation'
                                 AND NOT EXISTS (SELECT FROM pg_locks WHERE NOT granted))
                      ORDER BY granted, pid LIMIT 500) l),
                   (%s)
            WHERE pg_is_in_recovery() = $2::bool
            """.formatted(SessionList.VISIBLE_ROLES);

    /** The start of the listed statement keeps a late signal from hitting a later one. A session ends while that statement's transaction lasts. */
    private static final String SIGNAL = """
            SELECT coalesce(bool_or(CASE WHEN $1::bool THEN pg_terminate_backend(pid) ELSE pg_cancel_backend(pid) END), false)
            FROM pg_stat_activity
            WHERE pid = $2::int AND pg_is_in_recovery() = $4::bool
              AND (extract(epoch FROM query_start)::text IS NOT DISTINCT FROM $3::text
                   OR ($1::bool AND extract(epoch FROM xact_start) <= $3::text::numeric))
            """;

    private final RoleClients clients;
    private final NodeFacts node;
    private final Map<Viewer, Cached> lists = new ConcurrentHashMap<>();

    private record Viewer(Login login, @Nullable String database) {}

    /**
     * The activity as JSON for the page.
     *
     * @param clients at most 500 of {@code clientCount}: first those at work, and then the pinned ones
     * @param gaps the nodes whose clients are missing
     */
    record Servers(
            long time,
            List<Server> servers,
            List<SessionList.Session> clients,
            int clientCount,
            long pinnedCount,
            List<SessionList.Gap> gaps) {}

    /** The sessions and locks of one PostgreSQL, or the reason why they are missing. */
    record Server(
            String place,
            @Nullable Long node,
            @Nullable String error,
            @JsonRawValue String sessions,
            List<LockNames.Lock> locks) {}

    /** A request to cancel a listed statement, or to end its session. */
    record Signal(
            String place,
            int pid,
            @Nullable String started,
            @Nullable Boolean terminate,
            @Nullable String database) {
        Signal {
            if (!PRIMARY.equals(place) && !STANDBY.equals(place)) {
                throw new IllegalArgumentException("place must be primary or standby");
            }
            if (started != null && !started.matches("[0-9.]{1,32}")) {
                throw new IllegalArgumentException("started must be a value from the list of sessions");
            }
        }
    }

    ServerActivity(RoleClients clients, NodeFacts node) {
        this.clients = clients;
        this.node = node;
    }

    /** The {@link Servers} as JSON, about three seconds old at most. Locked tables have names in the databases that admit the role. */
    byte[] list(Login login, @Nullable String database, Predicate<String> isAdmitted) {
        var viewer = new Viewer(login, database);
        lists.entrySet()
                .removeIf(entry ->
                        !entry.getKey().equals(viewer) && entry.getValue().isOld());
        return lists.computeIfAbsent(viewer, any -> new Cached(AGE_MAX))
                .get(() -> Json.write(collect(viewer, isAdmitted)));
    }

    private Servers collect(Viewer viewer, Predicate<String> isAdmitted) {
        // First, because the queries below would be among the sessions.
        SessionList cluster = node.sessions().collect().toCompletableFuture().join();
        Replication replication = node.replicator();
        Set<String> visibleRoles = new HashSet<>();
        var names = new LockNames(
                clients,
                viewer.login,
                isAdmitted.and(name -> !name.equals(Objects.requireNonNullElse(viewer.database, Names.DATABASE))));
        List<Server> servers = new ArrayList<>();
        if (!replication.isReadReplica()) {
            servers.add(list(viewer, PRIMARY, names, visibleRoles));
        }
        if (replication.isReadReplica() || replication.standby() != null) {
            servers.add(list(viewer, STANDBY, names, visibleRoles));
        }
        var all = cluster.visibleTo(visibleRoles::contains).sessions().stream()
                .filter(session -> !isPooled(session))
                .sorted(Comparator.comparing((SessionList.Session session) -> !isAtWork(session))
                        .thenComparing(session -> session.pinReason() == null))
                .toList();
        return new Servers(
                System.currentTimeMillis(),
                servers,
                all.stream().limit(CLIENTS_MAX).toList(),
                all.size(),
                all.stream().filter(session -> session.pinReason() != null).count(),
                cluster.gaps());
    }

    private static boolean isAtWork(SessionList.Session session) {
        return session.state() != null && !"idle".equals(session.state());
    }

    /** The console keeps these for its own queries. A script's session has a statement of its user. */
    private static boolean isPooled(SessionList.Session session) {
        return session.application().equals(RoleClients.APPLICATION)
                && session.clientAddress() == null
                && "DISCARD ALL".equals(session.statement());
    }

    /** Also adds the ids of the roles whose sessions PostgreSQL shows to the viewer. */
    private Server list(Viewer viewer, String place, LockNames names, Set<String> visibleRoles) {
        try (ClientPool.Lease lease = borrow(viewer, place)) {
            LocalClient client = lease.client();
            List<@Nullable String> row =
                    RoleClients.ask(client, SqlWithParameters.of(LIST, Names.SUPERUSER, isStandby(place)));
            NodeId answering = client.answeredBy();
            visibleRoles.addAll(RoleClients.array(row.get(2), String[].class));
            return new Server(
                    place,
                    answering == null ? null : answering.value(),
                    null,
                    Objects.requireNonNull(row.getFirst()),
                    names.complete(RoleClients.array(row.get(1), LockNames.Lock[].class), levelOf(place)));
        } catch (CallRefusal refusal) {
            return new Server(place, null, refusal.getMessage(), NONE, List.of());
        }
    }

    /** Sends the signal if PostgreSQL allows it. Returns false if it comes too late. */
    boolean signal(Login login, Signal signal) throws CallRefusal {
        List<@Nullable String> parameters = Arrays.asList(
                String.valueOf(Boolean.TRUE.equals(signal.terminate)),
                String.valueOf(signal.pid),
                signal.started,
                isStandby(signal.place));
        try (ClientPool.Lease lease = borrow(new Viewer(login, signal.database), signal.place)) {
            boolean isSent = "t"
                    .equals(RoleClients.ask(lease.client(), new SqlWithParameters(SIGNAL, parameters))
                            .getFirst());
            lists.keySet().removeIf(viewer -> viewer.login.equals(login));
            return isSent;
        }
    }

    private ClientPool.Lease borrow(Viewer viewer, String place) throws CallRefusal {
        return clients.borrow(viewer.login, viewer.database, levelOf(place), RoleClients.ANSWER_MAX);
    }

    private static ReadLevel levelOf(String place) {
        return place.equals(STANDBY) ? ReadLevel.LOCAL : ReadLevel.LEADER;
    }

    private static String isStandby(String place) {
        return String.valueOf(place.equals(STANDBY));
    }
}
