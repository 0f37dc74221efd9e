package io.omnisql.node.apply;

import io.omnisql.node.pgclient.PostgresSession;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * What the applier must know about the catalog to execute statement entries. Reading it takes long in a database with many objects.
 *
 * @param hasDeferrableConstraints a command may fail as late as COMMIT, so each command needs its own transaction
 * @param hasSettingFunctions a function may change settings that other commands use, so each command needs its own transaction
 * @param hasSequences sequences must be reset after a rollback
 */
record CatalogTraits(boolean hasDeferrableConstraints, boolean hasSettingFunctions, boolean hasSequences) {
    /** PostgreSQL stores BEGIN ATOMIC bodies, defaults and views as trees that name functions by their object ids. */
    private static final String QUERY = """
            SELECT
              EXISTS (SELECT FROM pg_constraint WHERE condeferrable)
                OR EXISTS (SELECT FROM pg_trigger WHERE tgdeferrable AND NOT tgisinternal),
              EXISTS (SELECT FROM pg_proc p JOIN pg_namespace n ON n.oid = p.pronamespace
                      WHERE p.oid >= 16384 AND n.nspname NOT IN ('pg_catalog', 'information_schema', 'omnisql')
                        AND p.prosrc ~* 'set_config|setval|(^|[;''$]|\\m(begin|then|loop|else))\\s*(set|reset|discard)\\M')
                OR EXISTS (SELECT FROM pg_proc WHERE oid >= 16384 AND prosqlbody::text LIKE ANY (setting.calls))
                OR EXISTS (SELECT FROM pg_attrdef WHERE adbin::text LIKE ANY (setting.calls))
                OR EXISTS (SELECT FROM pg_rewrite WHERE ev_class >= 16384 AND ev_action::text LIKE ANY (setting.calls)),
              EXISTS (SELECT FROM pg_sequence)
            FROM (SELECT array_agg(concat('%:funcid ', oid, ' %')) AS calls FROM pg_proc
                  WHERE proname IN ('set_config', 'setval') AND pronamespace = 'pg_catalog'::regnamespace) setting
            """;

    private static final String ROLES = """
            SELECT md5(concat(
                (SELECT string_agg(concat_ws(' ', r.oid, rolname, rolsuper, rolcanlogin, rolconnlimit), ',' ORDER BY r.oid)
                   FROM pg_roles r),
                (SELECT string_agg(concat_ws(' ', setdatabase, setrole, setconfig), ',' ORDER BY setdatabase, setrole)
                   FROM pg_db_role_setting),
                (SELECT concat_ws(' ', datacl, datconnlimit) FROM pg_database WHERE datname = current_database())))
            """;

    /** Returns a digest of the role and database properties that a session reads when it is opened. */
    static String readRolesDigest(PostgresSession session) throws IOException {
        return session.single(ROLES);
    }

    static CatalogTraits read(PostgresSession session) throws IOException {
        @Nullable String[] row = session.rows(QUERY).getFirst();
        return new CatalogTraits(isTrue(row, 0), isTrue(row, 1), isTrue(row, 2));
    }

    /** Whether every command needs a transaction of its own. */
    boolean forbidsGroups() {
        return hasDeferrableConstraints || hasSettingFunctions;
    }

    private static boolean isTrue(@Nullable String[] row, int column) {
        return "t".equals(row[column]);
    }
}
