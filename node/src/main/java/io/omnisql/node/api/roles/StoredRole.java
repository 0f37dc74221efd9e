package io.omnisql.node.api.roles;

import static java.util.Objects.requireNonNull;

import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.scram.ScramVerifier;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A role as the catalog has it. The verifier is in PostgreSQL's notation; null if it has no password. */
record StoredRole(
        boolean isSuperuser,
        boolean login,
        boolean createdb,
        boolean replication,
        int connectionLimit,
        @Nullable String verifier,
        List<Membership> memberships) {
    /** The result of CREATE ROLE without options. */
    static final StoredRole NEW = new StoredRole(false, false, false, false, -1, null, List.of());

    /** One row for each membership; at least one if the role exists. */
    private static final String QUERY = """
            SELECT a.rolsuper, a.rolcanlogin, a.rolcreatedb, a.rolreplication, a.rolconnlimit, a.rolpassword, g.rolname,
                   CASE WHEN f.rolsuper THEN 'SUPERUSER' WHEN f.rolname = $2::pg_catalog.text THEN 'FIRST_ROLE' ELSE 'OTHER' END
              FROM pg_catalog.pg_authid a
              LEFT JOIN pg_catalog.pg_auth_members m ON m.member = a.oid
              LEFT JOIN pg_catalog.pg_authid g ON g.oid = m.roleid
              LEFT JOIN pg_catalog.pg_authid f ON f.oid = m.grantor
             WHERE a.rolname = $1::pg_catalog.text
             ORDER BY g.rolname""";

    /** The role that has granted a membership, and so can revoke it. */
    enum Grantor {
        SUPERUSER,
        FIRST_ROLE,
        OTHER
    }

    /** A membership in a role. */
    record Membership(String group, Grantor grantor) {}

    /** Reads the role in a session of the superuser; empty if it does not exist. */
    static Optional<StoredRole> read(AdminSession session, String role, String firstRole) throws PostgresError {
        List<List<@Nullable String>> rows = session.rows(QUERY, role, firstRole);
        if (rows.isEmpty()) {
            return Optional.empty();
        }
        List<@Nullable String> first = rows.getFirst();
        var memberships = rows.stream()
                .filter(row -> row.get(6) != null)
                .map(row -> new Membership(requireNonNull(row.get(6)), Grantor.valueOf(requireNonNull(row.get(7)))))
                .toList();
        return Optional.of(new StoredRole(
                "t".equals(first.get(0)),
                "t".equals(first.get(1)),
                "t".equals(first.get(2)),
                "t".equals(first.get(3)),
                Integer.parseInt(requireNonNull(first.get(4))),
                first.get(5),
                memberships));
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
