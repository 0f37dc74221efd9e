package io.omnisql.node.upgrade;

import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.jdbc.JdbcSession;
import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What the databases need of an installation: extensions, libraries, options of columns, settings, and the versions of their collations.
 *
 * @param settings each stored {@code name = value}, with the description of one of its places
 */
record Requirements(
        Set<String> extensions,
        Set<String> libraries,
        Set<String> columnOptions,
        Map<String, String> settings,
        Set<Collation> collations) {
    private static final Duration QUERY_MAX = Duration.ofMinutes(10);

    private static final String LIBRARIES = """
            SELECT quote_literal(probin) FROM pg_proc WHERE oid >= 16384 AND probin IS NOT NULL
            UNION SELECT quote_literal(plugin) FROM pg_replication_slots WHERE plugin IS NOT NULL""";

    private static final String COLUMN_OPTIONS = """
            SELECT format('%I = %L', option_name, min(option_value)) FROM pg_attribute, pg_options_to_table(attoptions)
             WHERE attrelid >= 16384 AND NOT attisdropped GROUP BY option_name""";

    private static final String SETTINGS = """
            SELECT format('%I = %L', option_name, option_value), format('the setting %s of %s', option_name, min(place)) FROM (
                SELECT setconfig, coalesce(nullif(concat_ws(' in ', 'the role ' || rolname, 'the database ' || datname), ''), 'all roles')
                  FROM pg_db_role_setting LEFT JOIN pg_roles r ON r.oid = setrole LEFT JOIN pg_database d ON d.oid = setdatabase
                UNION ALL
                SELECT proconfig, format('the function %s in the database %s', oid::regprocedure, current_database())
                  FROM pg_proc WHERE oid >= 16384 AND proconfig IS NOT NULL AND NOT pg_is_other_temp_schema(pronamespace)
            ) AS stored (options, place), pg_options_to_table(options) GROUP BY option_name, option_value""";

    private static final String COLLATIONS = """
            SELECT format('provider = %s, locale = %L', CASE provider WHEN 'i' THEN 'icu' ELSE 'libc' END, locale), version FROM (
                SELECT datlocprovider, coalesce(datlocale, datcollate), pg_database_collation_actual_version(oid)
                  FROM pg_database WHERE datname = current_database()
                UNION
                SELECT collprovider, coalesce(colllocale, collcollate), pg_collation_actual_version(oid) FROM pg_collation WHERE oid IN (
                    SELECT attcollation FROM pg_attribute UNION SELECT unnest(indcollation) FROM pg_index
                    UNION SELECT refobjid FROM pg_depend WHERE refclassid = 'pg_collation'::regclass)
            ) AS used (provider, locale, version) WHERE provider IN ('c', 'i') AND version IS NOT NULL""";

    /** @param options of CREATE COLLATION */
    record Collation(String options, String version) {}

    /** Reads them from a primary or a standby. */
    static Requirements of(PostgresServer server) throws IOException {
        var found = new Requirements(
                new TreeSet<>(), new TreeSet<>(), new TreeSet<>(), new TreeMap<>(), new LinkedHashSet<>());
        for (String database : server.queries().databases()) {
            try (JdbcSession session = server.queries().open(database, QUERY_MAX)) {
                found.extensions.addAll(session.list("SELECT extname FROM pg_extension", row -> row.getString(1)));
                found.libraries.addAll(session.list(LIBRARIES, row -> row.getString(1)));
                found.columnOptions.addAll(session.list(COLUMN_OPTIONS, row -> row.getString(1)));
                session.list(SETTINGS, row -> Map.entry(row.getString(1), row.getString(2)))
                        .forEach(setting -> found.settings.putIfAbsent(setting.getKey(), setting.getValue()));
                found.collations.addAll(
                        session.list(COLLATIONS, row -> new Collation(row.getString(1), row.getString(2))));
            }
        }
        return found;
    }

    /** What this running, empty server lacks. */
    List<String> missingIn(PostgresServer next) throws IOException {
        List<String> missing = new ArrayList<>();
        try (JdbcSession session = next.queries().open(Names.MAINTENANCE_DATABASE, QUERY_MAX)) {
            List<String> available = session.list("SELECT name FROM pg_available_extensions", row -> row.getString(1));
            extensions.stream()
                    .filter(name -> !available.contains(name))
                    .forEach(name -> missing.add("lacks the extension " + name));
            missing.addAll(refusedSettings(session)); // As in pg_upgrade, no library has reserved its prefix yet.
            for (String library : libraries) {
                try {
                    session.execute("LOAD " + library);
                } catch (PostgresError e) {
                    missing.add("cannot load the library " + library + ": "
                            + e.error().message());
                }
            }
            missing.addAll(unknownOptions(session));
            for (Collation collation : collations) {
                String version = versionOf(collation, session);
                if (!version.equals(collation.version)) {
                    missing.add("has version " + version + " instead of " + collation.version + " of the collation ("
                            + collation.options + "), so it could misread indexes. Use programs with the same library");
                }
            }
        }
        return missing.stream()
                .map(text -> "PostgreSQL " + next.version() + " " + text)
                .toList();
    }

    /** pg_upgrade stores them again, but its check does not try that. A value may name an object that the empty server lacks. */
    private List<String> refusedSettings(JdbcSession session) throws IOException {
        List<String> refused = new ArrayList<>();
        session.execute("CREATE ROLE probe");
        for (Map.Entry<String, String> setting : settings.entrySet()) {
            try {
                session.execute("ALTER ROLE probe RESET ALL; ALTER ROLE probe SET " + setting.getKey());
            } catch (PostgresError e) {
                refused.add("refuses " + setting.getValue() + ": " + e.error().message() + ". Reset it");
            }
        }
        session.execute("DROP ROLE probe");
        return refused;
    }

    /** A minor release can add an option, as 17.12 has one that 18.6 lacks. {@code pg_upgrade --check} does not notice that. */
    private List<String> unknownOptions(JdbcSession session) throws IOException {
        List<String> unknown = new ArrayList<>();
        session.execute("CREATE TEMPORARY TABLE probe (c int)");
        for (String option : columnOptions) {
            try {
                session.execute("ALTER TABLE pg_temp.probe ALTER c SET (" + option + ")");
            } catch (PostgresError e) {
                if (e.error().message().startsWith("unrecognized parameter")) {
                    unknown.add("does not know the column option (" + option + "). Install its latest minor release");
                }
            }
        }
        session.execute("DROP TABLE pg_temp.probe");
        return unknown;
    }

    /** pg_upgrade takes the versions of predefined collations from the new programs, so PostgreSQL would never warn of a difference. */
    private static String versionOf(Collation collation, JdbcSession session) throws IOException {
        session.execute("CREATE COLLATION public.probe (" + collation.options + ")");
        String version = session.single(
                "SELECT coalesce(pg_collation_actual_version('public.probe'::regcollation), 'none')",
                row -> row.getString(1));
        session.execute("DROP COLLATION public.probe");
        return version;
    }
}
