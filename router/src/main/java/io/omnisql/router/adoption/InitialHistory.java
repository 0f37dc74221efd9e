package io.omnisql.router.adoption;

import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.sql.Classifier;
import io.omnisql.router.catalog.HistoryEntry;
import io.omnisql.router.catalog.Scripts;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Row;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Turns a dump into entries of the history. Each object is created in a session of its owner, because a definition can run its owner's
 * code. An owner may lack the privileges for that by now, so all are members of a temporary role that has them.
 */
final class InitialHistory {
    /** A transaction keeps the locks of all its statements. */
    private static final int STEPS_MAX = 200;

    private static final int EXCERPT_CHARACTERS_MAX = 120;
    private static final String ROLE = "omnisql_adoption";
    private static final Map<String, String> SETTINGS = Map.of("search_path", "", "check_function_bodies", "off");
    private static final Pattern AUTHORIZATION = Pattern.compile("SET SESSION AUTHORIZATION (.*);", Pattern.DOTALL);
    private static final Pattern EXTENSION = Pattern.compile("CREATE EXTENSION IF NOT EXISTS (.*?) WITH SCHEMA ");
    private static final Pattern COLUMN_OPTIONS =
            Pattern.compile("ALTER TABLE ONLY .* ALTER COLUMN .* SET \\([^()]*\\);");
    private static final Pattern OMITTED =
            Pattern.compile("SET |SELECT |COMMENT ON EXTENSION |CREATE EVENT TRIGGER omnisql_adoption_");

    /** In these two, the arguments are GRANT and TO, or REVOKE and FROM. */
    private static final String ON_SCHEMAS = """
            SELECT omnisql.run_all(ARRAY(
                WITH own AS (SELECT FROM pg_database WHERE datname = 'omnisql' AND pg_get_userbyid(datdba) = session_user)
                SELECT '%1$s ALL ON DATABASE omnisql %2$s omnisql_adoption' FROM own
                UNION ALL
                SELECT '%1$s ALL ON SCHEMA ' || quote_ident(nspname) || ' %2$s omnisql_adoption' FROM pg_namespace
                WHERE pg_get_userbyid(nspowner) IN (session_user, (SELECT 'pg_database_owner' FROM own))))""";

    private static final String ON_TABLES = """
            SELECT omnisql.run_all(ARRAY(SELECT '%s REFERENCES ON ' || oid::regclass || ' %s omnisql_adoption' FROM pg_class
                WHERE relkind IN ('r', 'p') AND pg_get_userbyid(relowner) = session_user))""";

    /** An extension that needs a superuser stays in group 1 alone. The rehearsal fails if a definition uses it. */
    private static final String EXTENSION_OWNER = """
            SELECT CASE WHEN rolsuper THEN 'pg_database_owner' ELSE rolname END FROM pg_extension JOIN pg_roles r ON r.oid = extowner
            WHERE quote_ident(extname) = $1
              AND EXISTS (SELECT FROM pg_available_extension_versions WHERE name = extname AND (trusted OR NOT superuser))""";

    /** Consecutive statements of one role. */
    private record Run(String role, List<HistoryEntry.Step> steps) {}

    private final Backend system;
    private final String databaseOwner;
    private final Set<String> ordinaryRoles = new HashSet<>();
    private final List<Run> runs = new ArrayList<>();

    private InitialHistory(Backend system) throws IOException {
        this.system = system;
        this.databaseOwner = system.row(
                        "SELECT pg_get_userbyid(datdba) FROM pg_database WHERE datname = current_database()")
                .text(0);
        system.execute("SELECT rolname FROM pg_roles WHERE oid >= 16384 AND NOT rolsuper")
                .forEach(row -> ordinaryRoles.add(row.text(0)));
        runs.add(new Run(databaseOwner, new ArrayList<>()));
    }

    /** The history of the cluster that this session is in. Throws {@link NotAdoptable} if an object has no ordinary owner. */
    static List<HistoryEntry> of(byte[] dump, Backend system) throws IOException {
        var history = new InitialHistory(system);
        history.addDump(dump);
        for (Row row : system.execute(Scripts.read("adoption/settings.sql"))) {
            history.add(row.text(0), row.text(1));
        }
        return history.entries();
    }

    /** pg_dump names an owner by a string. It names another grantor by an identifier, and then resets that. */
    private void addDump(byte[] dump) throws IOException {
        String owner = databaseOwner;
        String role = owner;
        for (Classifier.Span span : Classifier.split(dump, Integer.MAX_VALUE)) {
            String sql = new String(dump, span.start(), span.end() - span.start(), StandardCharsets.UTF_8);
            Matcher authorization = AUTHORIZATION.matcher(sql);
            Matcher extension = EXTENSION.matcher(sql);
            if (authorization.matches()) {
                String name = authorization.group(1);
                role = name.equals("DEFAULT") ? databaseOwner : unquoted(name);
                owner = name.startsWith("'") ? role : owner;
            } else if (sql.equals("RESET SESSION AUTHORIZATION;")) {
                role = owner;
            } else if (extension.lookingAt()) {
                system.query(EXTENSION_OWNER, extension.group(1)).forEach(row -> add(row.text(0), sql));
            } else if (COLUMN_OPTIONS.matcher(sql).matches()) {
                addColumnOptions(role, sql);
            } else if (!OMITTED.matcher(sql).lookingAt()) {
                add(sql.startsWith("ALTER SCHEMA public OWNER TO ") ? databaseOwner : role, sql);
            }
        }
    }

    /** Recent minor versions keep a version of each column among its options. An older pg_dump takes that for a client's option. */
    private void addColumnOptions(String role, String sql) {
        String own = sql.replaceFirst(", pg_attver=\\d+|pg_attver=\\d+(, )?", "");
        if (!own.endsWith("();")) {
            add(role, own);
        }
    }

    private static String unquoted(String name) {
        String quote = name.substring(0, 1);
        return "'\"".contains(quote) ? name.substring(1, name.length() - 1).replace(quote + quote, quote) : name;
    }

    private void add(String owner, String sql) {
        String role = owner.equals("pg_database_owner") ? databaseOwner : owner;
        if (!ordinaryRoles.contains(role)) {
            throw new NotAdoptable("\"%s\" would have to run as %s. Give the object to an ordinary role, or remove it"
                    .formatted(excerpt(sql), role));
        }
        if (!runs.getLast().role.equals(role) || runs.getLast().steps.size() == STEPS_MAX) {
            runs.add(new Run(role, new ArrayList<>()));
        }
        runs.getLast().steps.add(step(sql));
    }

    private List<HistoryEntry> entries() throws IOException {
        var owners = new LinkedHashSet<>(runs.stream().map(Run::role).toList());
        String roles = roles(owners);
        List<HistoryEntry> entries = new ArrayList<>();
        for (Run run : runs) {
            run.steps.add(step(ON_SCHEMAS.formatted("GRANT", "TO")));
            run.steps.add(step(ON_TABLES.formatted("GRANT", "TO")));
            entries.add(new HistoryEntry(run.role, roles, run.steps));
        }
        for (String privileges : List.of(ON_TABLES, ON_SCHEMAS)) {
            for (String owner : owners.reversed()) { // The owner of the database goes last, because it revokes CONNECT.
                entries.add(new HistoryEntry(owner, roles, List.of(step(privileges.formatted("REVOKE", "FROM")))));
            }
        }
        entries.add(new HistoryEntry(anyLogin(), roles(Set.of()), List.of())); // This drops the temporary role.
        return entries;
    }

    /** The roles, changed so that these can log in and are members of the temporary one. The cluster stays as it is. */
    private String roles(Set<String> members) throws IOException {
        try {
            system.execute("BEGIN;" + Scripts.read("common/tables.sql", "common/roles.sql")
                    + (members.isEmpty() ? "" : "CREATE ROLE " + ROLE));
            for (String member : members) {
                system.execute("ALTER ROLE %1$s LOGIN; GRANT %2$s TO %1$s WITH INHERIT TRUE"
                        .formatted(Names.quoted(member), ROLE));
            }
            return system.row("SELECT omnisql.roles()").text(0);
        } finally {
            system.rollBack();
        }
    }

    private String anyLogin() throws IOException {
        return system
                .execute(
                        "SELECT rolname FROM pg_roles WHERE rolcanlogin AND NOT rolsuper AND has_database_privilege(oid, current_database(), 'CONNECT') ORDER BY oid")
                .stream()
                .findFirst()
                .orElseThrow(() -> new NotAdoptable("no ordinary role can log in"))
                .text(0);
    }

    private static HistoryEntry.Step step(String sql) {
        return new HistoryEntry.Step(sql, SETTINGS);
    }

    /** The beginning of a statement, for a message. */
    static String excerpt(String sql) {
        String line = sql.replaceAll("\\s+", " ");
        return line.length() <= EXCERPT_CHARACTERS_MAX ? line : line.substring(0, EXCERPT_CHARACTERS_MAX) + " ...";
    }
}
