package io.omnisql.node.api.roles;

import static io.omnisql.node.api.roles.RoleStatements.identifier;

import io.omnisql.node.cluster.membership.SchemaRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Derives the SQL statements that give a schema its wanted state. It reads the catalog as the first role. */
final class SchemaStatements {
    private static final String OWNER = "SELECT pg_get_userbyid(nspowner) FROM pg_namespace WHERE nspname = $1::text";
    private static final String USABLE_ROLE =
            "SELECT 1 FROM pg_roles WHERE rolname = $1::text AND pg_has_role(oid, 'USAGE') AND pg_has_role(oid, 'SET')";

    private SchemaStatements() {}

    /** The statements; none if the schema already has the wanted state. */
    static List<String> of(SchemaRequest wanted, AdminSession session, String firstRole) throws IOException {
        var rows = session.rows(OWNER, wanted.name());
        String before = rows.isEmpty() ? null : rows.getFirst().getFirst();
        String after = wanted.isDropped() ? null : Objects.requireNonNullElse(wanted.owner(), firstRole);
        if (Objects.equals(before, after)) {
            return List.of();
        }
        List<String> statements = new ArrayList<>();
        // PostgreSQL requires that the first role is a member of the old and of the new owner.
        for (String owner : Stream.concat(Stream.ofNullable(before), Stream.ofNullable(after))
                .toList()) {
            if (session.rows(USABLE_ROLE, owner).isEmpty()) {
                statements.add("GRANT %s TO %s WITH INHERIT TRUE, SET TRUE"
                        .formatted(identifier(owner), identifier(firstRole)));
            }
        }
        statements.add(change(identifier(wanted.name()), before != null, after));
        return statements;
    }

    private static String change(String schema, boolean exists, @Nullable String owner) {
        if (owner == null) {
            return "DROP SCHEMA " + schema;
        }
        return exists
                ? "ALTER SCHEMA " + schema + " OWNER TO " + identifier(owner)
                : "CREATE SCHEMA " + schema + " AUTHORIZATION " + identifier(owner);
    }
}
