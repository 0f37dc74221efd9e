package io.omnisql.node.api.roles;

import io.omnisql.admin.DatabaseRequest;
import io.omnisql.admin.RoleRequest;
import io.omnisql.admin.SchemaRequest;
import io.omnisql.admin.SuperuserRequest;
import io.omnisql.node.cluster.membership.Reply;
import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.server.Names;
import io.omnisql.session.PgServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jboss.logging.Logger;

/**
 * Gives roles, databases, schemas and extensions their wanted state. The statements run like those of a client, with the rights of the
 * cluster's first role, so PostgreSQL decides what can be changed. The superuser only manages extensions, REPLICATION, predefined roles
 * and the clients' superuser. Methods block.
 *
 * @param firstRole name of the cluster's first role, without quotes
 */
public record CatalogChanges(PgServer server, String firstRole) {
    private static final Logger LOG = Logger.getLogger(CatalogChanges.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** The scripts of large extensions take many seconds. */
    private static final Duration DATABASE_TIMEOUT = Duration.ofSeconds(60);

    /** SQLSTATEs of errors that may not occur again: conflicts, lack of resources, a stop, and failures of the system. */
    private static final List<String> PASSING = List.of("08", "40", "53", "55P03", "57", "58", "XX");

    /** Brings one object into its wanted state, and returns whether that has changed it. */
    @FunctionalInterface
    private interface Change {
        boolean make(long deadlineNanos) throws PostgresError;
    }

    /** Creates, changes or drops the role in one transaction if its state differs. */
    public Reply apply(RoleRequest wanted) {
        return reply("role", wanted.name(), TIMEOUT, deadline -> change(wanted, deadline));
    }

    /** Gives the clients' superuser its wanted state, in one transaction. */
    public Reply apply(SuperuserRequest wanted) {
        return reply("superuser", Names.CLIENT_SUPERUSER, TIMEOUT, deadline -> {
            try (var superuser = maintenance(Names.SUPERUSER, deadline)) {
                return superuser.execute(
                        RoleStatements.of(wanted, StoredRole.read(superuser, Names.CLIENT_SUPERUSER, firstRole)));
            }
        });
    }

    /** Creates or drops a schema, or changes its owner, in one transaction. A schema that contains objects is not dropped. */
    public Reply apply(SchemaRequest wanted) {
        String database = Objects.requireNonNullElse(wanted.database(), Names.DATABASE);
        return reply("schema", wanted.name(), TIMEOUT, deadline -> {
            if (!exists(database, deadline) && wanted.isDropped()) {
                return false;
            }
            try (var session = AdminSession.open(server, firstRole, database, deadline)) {
                return session.execute(new Ownership(session, firstRole).of(wanted));
            }
        });
    }

    /** Creates, changes or drops the database, and then each extension in a transaction of its own. Stops at the first error. */
    public Reply apply(DatabaseRequest wanted) {
        return reply("database", wanted.name(), DATABASE_TIMEOUT, deadline -> change(wanted, deadline));
    }

    private boolean change(RoleRequest wanted, long deadline) throws PostgresError {
        List<String> ordinary;
        try (var superuser = maintenance(Names.SUPERUSER, deadline)) {
            Optional<StoredRole> stored = StoredRole.read(superuser, wanted.name(), firstRole);
            ordinary = RoleStatements.of(wanted, stored);
            List<String> privileged = RoleStatements.privileged(wanted, stored);
            if (!privileged.isEmpty()) {
                List<String> all = new ArrayList<>(List.of("SET LOCAL ROLE " + Names.quoted(firstRole)));
                all.addAll(ordinary);
                all.add("SET LOCAL ROLE NONE");
                all.addAll(privileged);
                return superuser.execute(all);
            }
        }
        if (ordinary.isEmpty()) {
            return false;
        }
        // In this database PostgreSQL names the objects that keep a role from being dropped.
        try (var session = AdminSession.open(server, firstRole, Names.DATABASE, deadline)) {
            return session.execute(ordinary);
        }
    }

    private boolean change(DatabaseRequest wanted, long deadline) throws PostgresError {
        boolean isChanged = false;
        try (var session = maintenance(firstRole, deadline)) {
            for (String statement : new Ownership(session, firstRole).of(wanted)) {
                isChanged |= session.execute(List.of(statement)); // Some cannot share a transaction.
            }
        }
        List<DatabaseRequest.Extension> extensions = Objects.requireNonNullElse(wanted.extensions(), List.of());
        if (!extensions.isEmpty() && exists(wanted.name(), deadline)) {
            try (var superuser = AdminSession.open(server, Names.SUPERUSER, wanted.name(), deadline)) {
                for (DatabaseRequest.Extension extension : extensions) {
                    isChanged |= Extensions.apply(extension, superuser);
                }
            }
        }
        return isChanged;
    }

    /** Also waits until this node's PostgreSQL has a database that was just created, so that a session can be opened in it. */
    private boolean exists(String database, long deadline) throws PostgresError {
        try (var session = maintenance(Names.SUPERUSER, deadline)) {
            return !session.rows("SELECT 1 FROM pg_database WHERE datname = $1::text", database)
                    .isEmpty();
        }
    }

    /** Opens a session in a database whose settings and objects no client controls. */
    private AdminSession maintenance(String role, long deadline) throws PostgresError {
        return AdminSession.open(server, role, Names.MAINTENANCE_DATABASE, deadline);
    }

    private static Reply reply(String kind, String name, Duration timeout, Change change) {
        try {
            boolean isChanged = change.make(System.nanoTime() + timeout.toNanos());
            if (isChanged) {
                LOG.infof("Database object changed: %s=%s", kind, name);
            }
            return new Reply.Done(Map.of("changed", isChanged));
        } catch (PostgresError error) {
            return refused(kind, error.error());
        }
    }

    private static Reply refused(String kind, SqlError error) {
        String detail = error.detail();
        String message = detail == null ? error.message() : error.message() + ": " + detail;
        return switch (error.sqlState()) {
            case SqlState.CANNOT_CONNECT_NOW -> Reply.unavailable("no_majority", message);
            // The first role does not exist yet.
            case SqlState.INVALID_AUTHORIZATION_SPECIFICATION -> Reply.unavailable("not_initialized", message);
            default ->
                PASSING.stream().anyMatch(error.sqlState()::startsWith)
                        ? Reply.unavailable("failed", message)
                        : Reply.conflict(kind + "_refused", message, null);
        };
    }
}
