package io.omnisql.node.api.roles;

import io.omnisql.node.postgres.scram.ScramVerifier;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A role as the catalog has it. The verifier is in PostgreSQL's notation; null if it has no password. */
record StoredRole(
        boolean login, int connectionLimit, @Nullable String verifier, List<Membership> memberships) {
    /** One row for each membership; at least one if the role exists. */
    private static final String QUERY = """
            SELECT a.rolcanlogin, a.rolconnlimit, a.rolpassword, g.rolname, f.rolname IS NOT NULL
              FROM pg_catalog.pg_authid a
              LEFT JOIN pg_catalog.pg_auth_members m ON m.member = a.oid
              LEFT JOIN pg_catalog.pg_authid g ON g.oid = m.roleid
              LEFT JOIN pg_catalog.pg_authid f ON f.oid = m.grantor AND f.rolname = $2::pg_catalog.text
             WHERE a.rolname = $1::pg_catalog.text
             ORDER BY g.rolname""";

    /** A membership in a role. It is own if the first role has granted it, and so can revoke it. */
    record Membership(String group, boolean isOwn) {}

    /** Reads the role in a session of the superuser; empty if it does not exist. */
    static Optional<StoredRole> read(AdminSession session, String role, String firstRole) throws IOException {
        List<List<@Nullable String>> rows = session.rows(QUERY, role, firstRole);
        if (rows.isEmpty()) {
            return Optional.empty();
        }
        List<@Nullable String> first = rows.getFirst();
        var memberships = rows.stream()
                .filter(row -> row.get(3) != null)
                .map(row -> new Membership(Objects.requireNonNull(row.get(3)), "t".equals(row.get(4))))
                .toList();
        int limit = Integer.parseInt(Objects.requireNonNull(first.get(1), "rolconnlimit"));
        return Optional.of(new StoredRole("t".equals(first.get(0)), limit, first.get(2), memberships));
    }

    /** Whether clients can log in with this password. */
    boolean hasPassword(String password) {
        return Optional.ofNullable(verifier)
                .flatMap(ScramVerifier::parse)
                .filter(stored -> stored.matches(password))
                .isPresent();
    }

    boolean isMemberOf(String group) {
        return memberships.stream().anyMatch(membership -> membership.group().equals(group));
    }

    @Override
    public String toString() {
        return "StoredRole[…]"; // The verifier helps attackers.
    }
}
