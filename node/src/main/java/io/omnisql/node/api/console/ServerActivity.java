package io.omnisql.node.api.console;

import com.fasterxml.jackson.annotation.JsonRawValue;
import io.omnisql.node.api.client.LocalClient;
import io.omnisql.node.api.client.SqlWithParameters;
import io.omnisql.node.api.http.ClientPool;
import io.omnisql.node.api.http.Login;
import io.omnisql.node.cluster.membership.Json;
import io.omnisql.node.replication.Replication;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.server.Names;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Lists and cancels the work of the primary and of this node's standby, with the rights of the role that asks. Blocks. Thread-safe. */
final class ServerActivity {
    private static final Duration AGE_MAX = Duration.ofMillis(2_950);
    private static final String PRIMARY = "primary";
    private static final String STANDBY = "standby";
    private static final String NONE = "[]";

    /** The state of a session is NULL if the role may not see it. */
    private static final String LIST = """
            SELECT (SELECT coalesce(json_agg(s), '[]') FROM (
                      SELECT pid, usename AS role, datname AS database, application_name AS application, state,
                             CASE WHEN state IS NOT NULL THEN query END AS query,
                             extract(epoch FROM query_start)::text AS started,
                             extract(epoch FROM clock_timestamp() - xact_start) AS "transactionSeconds",
                             extract(epoch FROM clock_timestamp() - query_start) AS "statementSeconds",
                             wait_event_type || ': ' || wait_event AS "waitEvent",
                             CASE WHEN wait_event_type = 'Lock' THEN pg_blocking_pids(pid) ELSE '{}' END AS "blockedBy"
                      FROM pg_stat_activity
                      WHERE usename <> $1 AND datname IS NOT NULL AND pid <> pg_backend_pid()
                        AND coalesce(backend_type, 'client backend') = 'client backend' AND state IS DISTINCT FROM 'idle'
                      ORDER BY xact_start, pid LIMIT 500) s),
                   (SELECT coalesce(json_agg(l), '[]') FROM (
                      SELECT pid, locktype AS type, mode, granted, datname AS database,
                             CASE WHEN datname = current_database() THEN relation::regclass::text ELSE relation::text END AS relation
                      FROM pg_locks LEFT JOIN pg_database d ON d.oid = database
                      WHERE pid IS DISTINCT FROM pg_backend_pid() AND NOT (granted AND locktype = 'virtualxid')
                      ORDER BY granted, pid LIMIT 500) l)
            WHERE pg_is_in_recovery() = $2::bool
            """;

    /** The start of the statement keeps a late signal from hitting a later statement, or a process of another server. */
    private static final String SIGNAL = """
            SELECT coalesce(bool_or(CASE WHEN $1::bool THEN pg_terminate_backend(pid) ELSE pg_cancel_backend(pid) END), false)
            FROM pg_stat_activity
            WHERE pid = $2::int AND extract(epoch FROM query_start)::text IS NOT DISTINCT FROM $3::text
              AND pg_is_in_recovery() = $4::bool
            """;

    private final RoleClients clients;
    private final Replication replication;
    private final Map<Viewer, Cached> lists = new ConcurrentHashMap<>();

    private record Viewer(Login login, @Nullable String database) {}

    /** The activity as JSON for the page. */
    record Servers(long time, List<Server> servers) {}

    /** The sessions and locks of one PostgreSQL, which has encoded them itself, or the reason why they are missing. */
    record Server(
            String place,
            @Nullable Long node,
            @Nullable String error,
            @JsonRawValue String sessions,
            @JsonRawValue String locks) {}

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

    ServerActivity(RoleClients clients, Replication replication) {
        this.clients = clients;
        this.replication = replication;
    }

    /** The {@link Servers} as JSON, about three seconds old at most. Tables have names only in this database. */
    byte[] list(Login login, @Nullable String database) {
        var viewer = new Viewer(login, database);
        lists.entrySet()
                .removeIf(entry ->
                        !entry.getKey().equals(viewer) && entry.getValue().isOld());
        return lists.computeIfAbsent(viewer, any -> new Cached(AGE_MAX)).get(() -> {
            List<Server> servers = new ArrayList<>();
            if (!replication.isReadReplica()) {
                servers.add(list(viewer, PRIMARY));
            }
            if (replication.isReadReplica() || replication.standby() != null) {
                servers.add(list(viewer, STANDBY));
            }
            return Json.write(new Servers(System.currentTimeMillis(), servers));
        });
    }

    private Server list(Viewer viewer, String place) {
        try (ClientPool.Lease lease = borrow(viewer, place)) {
            LocalClient client = lease.client();
            List<@Nullable String> row =
                    RoleClients.ask(client, SqlWithParameters.of(LIST, Names.SUPERUSER, isStandby(place)));
            NodeId node = client.answeredBy();
            return new Server(
                    place,
                    node == null ? null : node.value(),
                    null,
                    Objects.requireNonNull(row.getFirst()),
                    Objects.requireNonNull(row.getLast()));
        } catch (CallRefusal refusal) {
            return new Server(place, null, refusal.getMessage(), NONE, NONE);
        }
    }

    /** Sends the signal if PostgreSQL allows it. Returns false if the statement is over. */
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
        ReadLevel level = place.equals(STANDBY) ? ReadLevel.LOCAL : ReadLevel.LEADER;
        return clients.borrow(viewer.login, viewer.database, level, RoleClients.ANSWER_MAX);
    }

    private static String isStandby(String place) {
        return String.valueOf(place.equals(STANDBY));
    }
}
