package io.omnisql.node.api.roles;

import io.omnisql.node.api.client.Answer;
import io.omnisql.node.cluster.membership.Reply;
import io.omnisql.node.cluster.membership.RoleRequest;
import io.omnisql.node.cluster.membership.SchemaRequest;
import io.omnisql.node.postgres.Names;
import io.omnisql.node.postgres.client.PostgresError;
import io.omnisql.node.postgres.protocol.SqlError;
import io.omnisql.node.postgres.protocol.SqlState;
import io.omnisql.node.session.PgServer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jboss.logging.Logger;

/**
 * Gives database roles, and the schemas that they own, their wanted state. The statements run like those of a client, with the rights of
 * the cluster's first role and never with those of a superuser. PostgreSQL therefore decides what can be changed. Methods block.
 *
 * @param firstRole name of the cluster's first role, without quotes
 */
public record RoleChanges(PgServer server, String firstRole) {
    private static final Logger LOG = Logger.getLogger(RoleChanges.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** SQLSTATE classes of errors that may not occur again: conflicts, lack of resources, a stop, and failures of the system. */
    private static final List<String> PASSING = List.of("08", "40", "53", "57", "58", "XX");

    private static final String UNAVAILABLE = "no_majority";

    /** Creates, changes or drops the role in one transaction if its state differs. Throws if the cluster does not answer in time. */
    public Reply apply(RoleRequest wanted) throws IOException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        try {
            List<String> statements = RoleStatements.of(wanted, stored(wanted.name(), deadline));
            if (statements.isEmpty()) {
                return changed(false);
            }
            try (var session = AdminSession.open(server, firstRole, Names.DATABASE, deadline)) {
                return reply("role", wanted.name(), session.execute(statements));
            }
        } catch (PostgresError error) {
            return refused("role", error.error());
        }
    }

    /** The same for a schema and its owner. A schema that contains objects is not dropped. */
    public Reply apply(SchemaRequest wanted, String database) throws IOException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        try (var session = AdminSession.open(server, firstRole, database, deadline)) {
            List<String> statements = SchemaStatements.of(wanted, session, firstRole);
            return statements.isEmpty() ? changed(false) : reply("schema", wanted.name(), session.execute(statements));
        } catch (PostgresError error) {
            return refused("schema", error.error());
        }
    }

    /** Only the superuser can read verifiers. It does so in a database whose settings and objects no client controls. */
    private Optional<StoredRole> stored(String role, long deadline) throws IOException {
        try (var session = AdminSession.open(server, Names.SUPERUSER, Names.MAINTENANCE_DATABASE, deadline)) {
            return StoredRole.read(session, role, firstRole);
        }
    }

    private static Reply reply(String kind, String name, Answer answer) {
        return switch (answer) {
            case Answer.Committed _ -> {
                LOG.infof("Database object changed: %s=%s", kind, name);
                yield changed(true);
            }
            case Answer.Failed failed -> refused(kind, failed.error().toError());
            case Answer.TooLarge _ -> Reply.unavailable("failed", "PostgreSQL's answer is too large");
            case Answer.Unknown(String reason) -> Reply.unavailable(UNAVAILABLE, reason);
        };
    }

    private static Reply changed(boolean changed) {
        return new Reply.Done(Map.of("changed", changed));
    }

    private static Reply refused(String kind, SqlError error) {
        String detail = error.detail();
        String message = detail == null ? error.message() : error.message() + ": " + detail;
        return switch (error.sqlState()) {
            case SqlState.CANNOT_CONNECT_NOW -> Reply.unavailable(UNAVAILABLE, message);
            // The first role does not exist yet.
            case SqlState.INVALID_AUTHORIZATION_SPECIFICATION -> Reply.unavailable("not_initialized", message);
            default ->
                PASSING.stream().anyMatch(error.sqlState()::startsWith)
                        ? Reply.unavailable("failed", message)
                        : Reply.conflict(kind + "_refused", message, null);
        };
    }
}
