package io.omnisql.node.api.console;

import io.omnisql.node.api.client.LocalClient;
import io.omnisql.node.api.client.SqlWithParameters;
import io.omnisql.node.api.http.Login;
import io.omnisql.postgres.login.ReadLevel;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the names of locked tables in other databases, whose catalogs only a session there can read. For one list of locks; blocks. */
final class LockNames {
    /** A lock on a catalog can block a login. No further database is opened after this time. */
    private static final Duration SEARCH_MAX = Duration.ofSeconds(1);

    private static final String NAMES = """
            SELECT json_agg(json_build_object('oid', c.oid::bigint, 'schema', nspname, 'name', relname))
            FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE c.oid = ANY ($1::oid[])""";

    private final RoleClients clients;
    private final Login login;
    private final Predicate<String> isWanted;

    /** A lock as JSON for the page. Without a schema, {@code relation} is the object id: the name is unknown. */
    record Lock(
            @Nullable Integer pid,
            String type,
            String mode,
            boolean granted,
            @Nullable String database,
            @Nullable Long oid,
            @Nullable String schema,
            @Nullable String relation) {}

    record Name(long oid, String schema, String name) {}

    /** {@code isWanted} chooses the databases in which to look. */
    LockNames(RoleClients clients, Login login, Predicate<String> isWanted) {
        this.clients = clients;
        this.login = login;
        this.isWanted = isWanted;
    }

    /** The same locks, with the names that the role can read. Databases are visited in the order of their first lock. */
    List<Lock> complete(List<Lock> locks, ReadLevel level) {
        long deadline = System.nanoTime() + SEARCH_MAX.toNanos();
        Map<String, String> unnamed = locks.stream()
                .filter(lock -> lock.oid != null && lock.schema == null && lock.database != null)
                .collect(Collectors.groupingBy(
                        lock -> Objects.requireNonNull(lock.database),
                        LinkedHashMap::new,
                        Collectors.mapping(lock -> String.valueOf(lock.oid), Collectors.joining(",", "{", "}"))));
        Map<String, Map<Long, Name>> names = new HashMap<>();
        unnamed.forEach((database, oids) -> {
            if (isWanted.test(database) && System.nanoTime() - deadline < 0) {
                names.put(database, read(database, oids, level));
            }
        });
        return locks.stream()
                .map(lock -> named(
                        lock, names.getOrDefault(lock.database, new HashMap<>()).get(lock.oid)))
                .toList();
    }

    private static Lock named(Lock lock, @Nullable Name name) {
        return name == null
                ? lock
                : new Lock(
                        lock.pid, lock.type, lock.mode, lock.granted, lock.database, lock.oid, name.schema, name.name);
    }

    /** A pooled session would keep clients from dropping or copying the database. */
    private Map<Long, Name> read(String database, String oids, ReadLevel level) {
        Map<Long, Name> names = new HashMap<>();
        try (LocalClient client = clients.open(login, database, level, SEARCH_MAX)) {
            String json =
                    RoleClients.ask(client, SqlWithParameters.of(NAMES, oids)).getFirst();
            RoleClients.array(json, Name[].class).forEach(name -> names.put(name.oid, name));
        } catch (CallRefusal _) {
            // The page says that the names are unknown.
        }
        return names;
    }
}
