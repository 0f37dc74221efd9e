package io.omnisql.node.api.roles;

import static io.omnisql.postgres.server.Names.quoted;

import io.omnisql.admin.DatabaseRequest;
import io.omnisql.admin.SchemaRequest;
import io.omnisql.postgres.client.PostgresError;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Derives the SQL statements that create a schema or a database, change its owner or drop it. The session is the first role's. */
record Ownership(AdminSession session, String firstRole) {
    private static final String USABLE_ROLE =
            "SELECT 1 FROM pg_roles WHERE rolname = $1::text AND pg_has_role(oid, 'USAGE') AND pg_has_role(oid, 'SET')";

    private enum Kind {
        SCHEMA("AUTHORIZATION", "SELECT pg_get_userbyid(nspowner) FROM pg_namespace WHERE nspname = $1::text"),
        DATABASE("OWNER", "SELECT pg_get_userbyid(datdba) FROM pg_database WHERE datname = $1::text");

        private final String ownerKeyword;
        private final String ownerQuery;

        Kind(String ownerKeyword, String ownerQuery) {
            this.ownerKeyword = ownerKeyword;
            this.ownerQuery = ownerQuery;
        }
    }

    /** The statements; none if the schema already has the wanted state. */
    List<String> of(SchemaRequest wanted) throws PostgresError {
        String after = wanted.isDropped() ? null : Objects.requireNonNullElse(wanted.owner(), firstRole);
        return statements(Kind.SCHEMA, wanted.name(), owner(Kind.SCHEMA, wanted.name()), after);
    }

    /** The statements for a database, without its extensions; none if it already has the wanted state. */
    List<String> of(DatabaseRequest wanted) throws PostgresError {
        String before = owner(Kind.DATABASE, wanted.name());
        String after = Objects.requireNonNullElse(wanted.owner(), Objects.requireNonNullElse(before, firstRole));
        return statements(Kind.DATABASE, wanted.name(), before, wanted.isDropped() ? null : after);
    }

    private @Nullable String owner(Kind kind, String name) throws PostgresError {
        var rows = session.rows(kind.ownerQuery, name);
        return rows.isEmpty() ? null : rows.getFirst().getFirst();
    }

    /** An owner is null if the object does not exist. */
    private List<String> statements(Kind kind, String name, @Nullable String before, @Nullable String after)
            throws PostgresError {
        if (Objects.equals(before, after)) {
            return List.of();
        }
        List<String> statements = new ArrayList<>();
        // PostgreSQL requires that the first role is a member of the old and of the new owner.
        for (String owner : Stream.concat(Stream.ofNullable(before), Stream.ofNullable(after))
                .toList()) {
            if (session.rows(USABLE_ROLE, owner).isEmpty()) {
                statements.add(
                        "GRANT %s TO %s WITH INHERIT TRUE, SET TRUE".formatted(quoted(owner), quoted(firstRole)));
            }
        }
        String object = kind + " " + quoted(name);
        if (after == null) {
            statements.add("DROP " + object);
        } else if (before == null) {
            statements.add("CREATE " + object + " " + kind.ownerKeyword + " " + quoted(after));
        } else {
            statements.add("ALTER " + object + " OWNER TO " + quoted(after));
        }
        return statements;
    }
}
