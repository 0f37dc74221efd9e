package io.omnisql.postgres.login;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the roles that {@code +name} matches in pg_hba.conf. pg_has_role cannot, because it counts a superuser as a member of all. */
public final class Memberships {
    private Memberships() {}

    /** A query with one row and one column, for the role whose name is bound to this placeholder. */
    public static String query(String placeholder) {
        return """
                WITH RECURSIVE reached (id) AS (
                  SELECT oid FROM pg_catalog.pg_authid WHERE rolname = %s::pg_catalog.text
                  UNION SELECT roleid FROM pg_catalog.pg_auth_members JOIN reached ON member = id)
                SELECT pg_catalog.string_agg(pg_catalog.encode(pg_catalog.namesend(rolname), 'hex'), ',')
                FROM reached JOIN pg_catalog.pg_authid ON oid = id
                """.formatted(placeholder);
    }

    /** The names in the query's result: the role itself, and those of which it is a direct or indirect member. */
    public static Set<String> parse(@Nullable String result) {
        if (result == null) {
            return Set.of();
        }
        return Stream.of(result.split(",", -1))
                .map(name -> new String(HexFormat.of().parseHex(name), StandardCharsets.UTF_8))
                .collect(Collectors.toUnmodifiableSet());
    }
}
