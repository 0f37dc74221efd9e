package io.omnisql.node.apply;

import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.postgres.PostgresInstance;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;

/**
 * Creates the replicated database with the schema {@code omnisql} and the ledger, in the same way on every node before the first entry.
 * All later changes come from the log.
 */
public final class DatabaseBootstrap {
    /** The one database that is replicated. */
    public static final String DATABASE = "omnisql";

    /** The node's own schema in it. */
    public static final String SCHEMA_NAME = "omnisql";

    /**
     * Settings of superusers' sessions. Clients can create objects in the schema public: PostgreSQL would prefer an operator there that
     * matches the operands' types exactly to its own, and call it with a superuser's rights.
     */
    public static final Map<String, String> SUPERUSER_OPTIONS = Map.of("search_path", "pg_catalog");

    private static final String SCHEMA = "/io/omnisql/node/sql/omnisql-schema.sql";
    private static final String LEDGER = "/io/omnisql/node/apply/ledger.sql";
    private static final String CAPTURE = "/io/omnisql/node/capture/capture.sql";
    private static final String ROLES = "/io/omnisql/node/capture/roles.sql";
    private static final String REPLAY = "/io/omnisql/node/replay/replay.sql";
    private static final String LARGE_OBJECTS = "/io/omnisql/node/capture/large-objects.sql";
    private static final String INDEX_BUILDS = "/io/omnisql/node/capture/index-builds.sql";
    private static final String PREPARED = "/io/omnisql/node/apply/prepared.sql";
    private static final String CLIENT_VIEW = "/io/omnisql/node/apply/client-view.sql";
    private static final Duration SESSION_MAX = Duration.ofSeconds(10);
    private static final Duration STEP_MAX = Duration.ofMinutes(2);

    private DatabaseBootstrap() {}

    /** Creates the database or upgrades it for this version of the node. Idempotent. */
    public static void prepare(PostgresInstance postgres) throws IOException {
        try (PostgresSession session = session(postgres, "postgres")) {
            if ("f"
                    .equals(session.single(
                            "SELECT EXISTS (SELECT FROM pg_catalog.pg_database WHERE datname = $1)", DATABASE))) {
                session.execute("CREATE DATABASE " + DATABASE);
            }
        }
        try (PostgresSession session = session(postgres, DATABASE)) {
            // The event triggers are for the statements of clients.
            session.execute("SET client_min_messages TO warning; SET event_triggers TO off");
            PostgresPreparedTransactions.settle(session); // They hold locks on the node's own tables.
            session.execute(
                    "BEGIN;\n" + text(SCHEMA) + text(LEDGER) + text(REPLAY) + text(LARGE_OBJECTS) + text(CAPTURE)
                            + text(ROLES) + text(INDEX_BUILDS) + text(PREPARED) + text(CLIENT_VIEW) + "\nCOMMIT");
        }
    }

    /** The applied index of the prepared database. To be called only while nothing is applied. */
    public static long appliedIndex(PostgresInstance postgres) throws IOException {
        try (PostgresSession session = session(postgres, DATABASE)) {
            return Long.parseLong(session.single("SELECT omnisql.recorded_until()"));
        }
    }

    /** Opens a session of the superuser for the node's own queries. It must never evaluate a client's text or a client's object. */
    public static PostgresSession session(PostgresInstance postgres, String database) throws IOException {
        PostgresSession session = PostgresSession.open(
                postgres.socketAddress(), postgres.superuser(), database, SUPERUSER_OPTIONS, SESSION_MAX);
        session.deadline(STEP_MAX);
        return session;
    }

    private static String text(String resource) throws IOException {
        try (InputStream in = DatabaseBootstrap.class.getResourceAsStream(resource)) {
            if (in == null) {
                throw new IOException("The node's jar lacks " + resource);
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8) + "\n";
        }
    }
}
