package io.omnisql.node.replication.engine;

import io.omnisql.node.postgres.guard.SettingGrants;
import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.scram.ScramVerifier;
import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.postgres.server.Superuser;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import org.jboss.logging.Logger;

/**
 * The contents of a new cluster. The first leader creates them right after initdb, before its first timeline. A crash in between starts
 * again with initdb, so each statement takes effect once.
 *
 * @param role the first role; it owns the database
 * @param password of that role
 * @param sql statements that the first role executes
 */
public record Bootstrap(String role, Optional<String> password, List<String> sql) {
    private static final Logger LOG = Logger.getLogger(Bootstrap.class);
    private static final Duration STEP_MAX = Duration.ofMinutes(10);

    /** Creates PostgreSQL's data with these contents, and leaves it stopped. */
    void run(PostgresServer server) throws IOException {
        server.initialise();
        server.startPrimary();
        server.awaitSessions(STEP_MAX);
        String name = Names.quoted(role);
        try (PostgresSession session = server.session(STEP_MAX)) {
            session.deadline(STEP_MAX);
            String verifier = password.map(text -> " PASSWORD '" + ScramVerifier.textOf(text) + "'")
                    .orElse("");
            session.execute("CREATE ROLE " + name + " LOGIN CREATEROLE CREATEDB" + verifier);
            session.execute("CREATE DATABASE " + Names.DATABASE + " STRATEGY file_copy OWNER " + name);
            session.execute(SettingGrants.STATEMENT);
        }
        var options = new HashMap<>(Superuser.UNRESTRICTED);
        options.put("synchronous_commit", "local");
        try (var session = PostgresSession.open(server.socketAddress(), role, Names.DATABASE, options, STEP_MAX)) {
            for (String statement : sql) {
                execute(session, statement);
            }
        }
        if (!server.shutDown(STEP_MAX)) {
            throw new IOException("PostgreSQL did not stop after the initialization");
        }
        LOG.infof("Cluster initialized: role=%s", name);
    }

    private static void execute(PostgresSession session, String statement) throws IOException {
        try {
            session.deadline(STEP_MAX);
            session.execute(statement);
        } catch (PostgresError e) {
            LOG.errorf("A SQL statement of the cluster's initialization failed: sqlState=%s", e.sqlState());
        }
    }

    @Override
    public String toString() {
        return "Bootstrap[role=" + role + "]";
    }
}
