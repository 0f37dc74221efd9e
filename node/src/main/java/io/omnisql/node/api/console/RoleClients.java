package io.omnisql.node.api.console;

import io.omnisql.node.api.client.LocalClient;
import io.omnisql.node.api.client.Result;
import io.omnisql.node.api.client.SqlWithParameters;
import io.omnisql.node.api.client.TransactionEnd;
import io.omnisql.node.api.http.ClientPool;
import io.omnisql.node.api.http.Login;
import io.omnisql.node.cluster.membership.Json;
import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.protocol.ErrorFields;
import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.sql.OwnStatements;
import io.omnisql.session.PgServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Opens SQL sessions as the role that has logged in. PostgreSQL then checks all rights. */
final class RoleClients {
    static final Duration ANSWER_MAX = Duration.ofSeconds(3);

    /** The application name of the console's sessions. */
    static final String APPLICATION = "omnisql-console";

    private static final int NAME_BYTES_MAX = 63;
    private static final Duration POOLED_LIFETIME = Duration.ofMinutes(1);

    /** It is a request of its own, because one that names pg_temp would begin the block on the primary. */
    private static final String BEGIN = "BEGIN ISOLATION LEVEL READ COMMITTED READ ONLY";

    /** The owner of the database must not replace functions or operators for a role with more rights. */
    private static final String SAFE_PATH = "SET LOCAL search_path = pg_catalog, pg_temp";

    private final PgServer server;
    private final ClientPool pool;

    RoleClients(PgServer server) {
        this.server = server;
        this.pool = new ClientPool(server, POOLED_LIFETIME);
    }

    /** Opens a new session, without a name in the default database. Blocks for at most about {@code openingMax}. */
    LocalClient open(Login login, @Nullable String database, ReadLevel level, Duration openingMax) throws CallRefusal {
        try {
            return LocalClient.open(server, startup(login, database, level), System.nanoTime() + openingMax.toNanos());
        } catch (PostgresError refused) {
            throw CallRefusal.of(refused.error());
        }
    }

    /** Like {@link #open}, for a query that a page repeats: starting a process of PostgreSQL costs far more than the query. */
    ClientPool.Lease borrow(Login login, @Nullable String database, ReadLevel level, Duration openingMax)
            throws CallRefusal {
        var key = new ClientPool.Key(login, startup(login, database, level));
        try {
            return pool.acquire(key, System.nanoTime() + openingMax.toNanos());
        } catch (PostgresError refused) {
            throw CallRefusal.of(refused.error());
        }
    }

    private static Map<String, String> startup(Login login, @Nullable String database, ReadLevel level)
            throws CallRefusal {
        String name = database == null ? Names.DATABASE : database;
        if (name.isEmpty()
                || name.indexOf('\0') >= 0
                || !StandardCharsets.UTF_8.newEncoder().canEncode(name)
                || name.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX) {
            throw CallRefusal.badRequest("no database can have this name");
        }
        return Map.of(
                "user",
                login.role(),
                "database",
                name,
                "application_name",
                APPLICATION,
                "omnisql.read_level",
                level.text());
    }

    /** Returns the first row. The open block keeps the query at the server of its read level, whatever functions it calls. */
    static List<@Nullable String> ask(LocalClient client, SqlWithParameters query) throws CallRefusal {
        long deadline = System.nanoTime() + ANSWER_MAX.toNanos();
        List<Result> _ = results(client.query(OwnStatements.marked(BEGIN), deadline));
        List<Result> _ = results(client.query(OwnStatements.marked(SAFE_PATH), deadline));
        var marked = new SqlWithParameters(OwnStatements.marked(query.sql()), query.parameters());
        var rows = results(client.execute(List.of(marked), deadline))
                .getFirst()
                .rows()
                .iterator();
        List<Result> _ = results(client.query("COMMIT", deadline));
        if (!rows.hasNext()) {
            throw unavailable();
        }
        return rows.next();
    }

    /** The elements of a JSON array in a result; none for NULL. */
    static <T> List<T> array(@Nullable String json, Class<T[]> type) {
        try {
            return json == null ? List.of() : List.of(Json.read(json.getBytes(StandardCharsets.UTF_8), type));
        } catch (IOException e) {
            throw new IllegalStateException("The console's query and its record must have the same fields", e);
        }
    }

    private static List<Result> results(TransactionEnd answer) throws CallRefusal {
        return switch (answer) {
            case TransactionEnd.Committed(List<Result> results) -> results;
            case TransactionEnd.Failed(ErrorFields error, int _) -> throw CallRefusal.of(error.toError());
            case TransactionEnd.TooLarge _, TransactionEnd.Unknown _ -> throw unavailable();
        };
    }

    private static CallRefusal unavailable() {
        return new CallRefusal(CallRefusal.Reason.UNAVAILABLE, "this PostgreSQL does not answer now");
    }
}
