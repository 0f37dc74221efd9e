package io.omnisql.node.api.roles;

import static io.omnisql.postgres.server.Names.quoted;

import io.omnisql.admin.RoleRequest;
import io.omnisql.admin.SuperuserRequest;
import io.omnisql.node.api.roles.StoredRole.Grantor;
import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.scram.ScramVerifier;
import io.omnisql.postgres.server.Names;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Derives the SQL statements that give a role its wanted state. They contain the verifier of a password, never the password. */
final class RoleStatements {
    /** The predefined roles that the superuser grants. The others give access to the server's files or programs. */
    private static final Set<String> PREDEFINED = Set.of("""
            pg_checkpoint pg_create_subscription pg_maintain pg_monitor pg_read_all_data pg_read_all_settings pg_read_all_stats
            pg_signal_autovacuum_worker pg_signal_backend pg_stat_scan_tables pg_use_reserved_connections
            pg_write_all_data""".split("\\s+", -1));

    private RoleStatements() {}

    /** The statements for the first role; none if it has nothing to change. */
    static List<String> of(RoleRequest wanted, Optional<StoredRole> stored) {
        String name = quoted(wanted.name());
        if (wanted.isDropped()) {
            return stored.map(role -> List.of("DROP ROLE " + name)).orElse(List.of());
        }
        StoredRole role = stored.orElse(StoredRole.NEW);
        Integer limit = wanted.connectionLimit();
        String options = flag("LOGIN", wanted.login(), role.login())
                + flag("CREATEDB", wanted.createdb(), role.createdb())
                + (limit == null || limit == role.connectionLimit() ? "" : " CONNECTION LIMIT " + limit)
                + password(wanted.password(), role);
        List<String> statements = new ArrayList<>();
        if (stored.isEmpty() || !options.isEmpty()) {
            statements.add((stored.isEmpty() ? "CREATE ROLE " : "ALTER ROLE ") + name + options);
        }
        statements.addAll(memberships(wanted, role, Grantor.FIRST_ROLE));
        return statements;
    }

    /** The statements for the superuser, which follow those of the first role. Throws if they would change a role of the system. */
    static List<String> privileged(RoleRequest wanted, Optional<StoredRole> stored) throws PostgresError {
        if (wanted.isDropped()) {
            return List.of();
        }
        StoredRole role = stored.orElse(StoredRole.NEW);
        List<String> statements = new ArrayList<>(memberships(wanted, role, Grantor.SUPERUSER));
        String replication = flag("REPLICATION", wanted.replication(), role.replication());
        if (!replication.isEmpty()) {
            statements.add("ALTER ROLE " + quoted(wanted.name()) + replication);
        }
        if (!statements.isEmpty() && (role.isSuperuser() || wanted.name().startsWith("pg_"))) {
            throw new PostgresError(
                    SqlState.INSUFFICIENT_PRIVILEGE, "permission denied to alter role " + quoted(wanted.name()));
        }
        return statements;
    }

    /**
     * The statements for the clients' superuser. It stays a superuser when it is disabled, so that its objects keep working. An ordinary
     * role never becomes one, because other roles may be its members.
     */
    static List<String> of(SuperuserRequest wanted, Optional<StoredRole> stored) throws PostgresError {
        String name = quoted(Names.CLIENT_SUPERUSER);
        StoredRole role = stored.orElse(StoredRole.NEW);
        if (!wanted.enabled()) {
            boolean isEnabled = role.isSuperuser() && (role.login() || role.verifier() != null);
            return isEnabled ? List.of("ALTER ROLE " + name + " NOLOGIN PASSWORD NULL") : List.of();
        }
        String options = flag("LOGIN", true, role.login()) + password(wanted.password(), role);
        if (stored.isEmpty()) {
            return List.of("CREATE ROLE " + name + " SUPERUSER" + options);
        }
        if (!role.isSuperuser()) {
            throw new PostgresError(
                    SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "an ordinary role is called " + name + "; rename it or drop it first");
        }
        return options.isEmpty() ? List.of() : List.of("ALTER ROLE " + name + options);
    }

    private static List<String> memberships(RoleRequest wanted, StoredRole role, Grantor grantor) {
        List<String> groups = wanted.memberOf();
        List<String> statements = new ArrayList<>();
        if (groups != null) {
            String name = quoted(wanted.name());
            groups.stream()
                    .distinct()
                    .filter(group -> grantorOf(group) == grantor && !role.isMemberOf(group))
                    .forEach(group -> statements.add("GRANT " + quoted(group) + " TO " + name));
            role.memberships().stream()
                    .filter(membership -> membership.grantor() == grantor)
                    .map(StoredRole.Membership::group)
                    .filter(group -> grantorOf(group) == grantor && !groups.contains(group))
                    .forEach(group -> statements.add("REVOKE " + quoted(group) + " FROM " + name));
        }
        return statements;
    }

    private static Grantor grantorOf(String group) {
        return PREDEFINED.contains(group) ? Grantor.SUPERUSER : Grantor.FIRST_ROLE;
    }

    /** The option after a space; empty if the role needs no change. */
    private static String flag(String name, @Nullable Boolean wanted, boolean stored) {
        return wanted == null || wanted == stored ? "" : (wanted ? " " : " NO") + name;
    }

    /** The option for the password, after a space; empty if it needs no change. A verifier has no quotes. */
    private static String password(@Nullable String wanted, StoredRole role) {
        return wanted == null || role.hasPassword(wanted) ? "" : " PASSWORD '" + ScramVerifier.textOf(wanted) + "'";
    }
}
