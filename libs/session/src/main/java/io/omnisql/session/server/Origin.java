package io.omnisql.session.server;

import io.omnisql.postgres.client.SessionDefaults;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.session.pool.RoleFacts;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * How a PostgreSQL session has begun. A client's later targets must begin like its first, although roles and their defaults may have
 * changed since.
 *
 * @param roleId the object id of the role that has logged in. Its name can pass to another role
 * @param database the object id and the name of the database. That name can pass on too
 * @param defaults the settings on which the node and drivers rely, and the search path
 */
public record Origin(String roleId, String database, Map<String, String> defaults) {
    /** An expression for {@link #database}, in ASCII. It avoids pg_database, which some owners hide from their clients. */
    public static final String DATABASE = """
            (SELECT pg_catalog.textsend(pg_catalog.concat(datid, '/', pg_catalog.hashnameextended(pg_catalog.current_database(), 0)))
              FROM pg_catalog.pg_stat_get_activity(pg_catalog.pg_backend_pid()))""";

    private static final String ROLE_ID = "role_id";
    private static final String DATABASE_ID = "database_id";

    /** Returns rows of name and value, which {@link SessionProbe#of} puts into {@link SessionProbe#changed}. */
    private static final String READ = """
            VALUES ('search_path'::pg_catalog.bytea, pg_catalog.convert_to(pg_catalog.current_setting('search_path'), 'UTF8')),
              ('%s', pg_catalog.textsend(pg_catalog.to_regrole(pg_catalog.quote_ident(session_user))::pg_catalog.oid::pg_catalog.text)),
              ('%s', %s)""".formatted(ROLE_ID, DATABASE_ID, DATABASE);

    /** The script that every new PostgreSQL session runs first. */
    public static final Buffer SCRIPT = SessionProbe.script().add(READ).end();

    /** The first script for the superuser, whose sessions ignore what the owner of a database has set. */
    public static final Buffer SUPERUSER_SCRIPT =
            Script.readCommitted().add(SessionDefaults.IGNORE).closed().appendBuffer(SCRIPT);

    private static final Set<String> TEXT_FORMATS =
            Set.of("client_encoding", "standard_conforming_strings", "DateStyle", "IntervalStyle", "TimeZone");

    /** Reads the answer to a startup and to {@link #SCRIPT}. */
    public static Origin of(Answer greeting) {
        SessionProbe survey = SessionProbe.of(greeting);
        var defaults = new HashMap<>(survey.basics());
        defaults.putAll(survey.changed());
        for (Buffer report : greeting.all('S')) {
            String name = Messages.text(report, Frames.HEADER_BYTES);
            if (TEXT_FORMATS.contains(name)) {
                defaults.put(name, Messages.text(report, Frames.HEADER_BYTES + name.length() + 1));
            }
        }
        defaults.keySet().removeAll(Set.of(ROLE_ID, DATABASE_ID, SessionProbe.AUTHORIZATION));
        SessionProbe.TIMERS.forEach(defaults::remove);
        // A switch to read-only must show in the next backend; see isReadOnly.
        defaults.remove(SessionProbe.READ_ONLY, "off");
        defaults.values().removeIf(value -> !RoleFacts.isStartupValue(value));
        return new Origin(
                survey.changed().getOrDefault(ROLE_ID, ""),
                survey.changed().getOrDefault(DATABASE_ID, ""),
                Map.copyOf(defaults));
    }

    /** Otherwise it matters whether a function was first called before or after a client has turned them on. */
    public boolean hasStandardStrings() {
        return !"off".equals(defaults.get(Traces.STANDARD_STRINGS));
    }

    /**
     * A switch to read-only is meant to stop all writes once pg_terminate_backend has run. That misses the sessions without a backend, so
     * they end when their next backend is read-only.
     */
    public boolean isReadOnly() {
        return defaults.containsKey(SessionProbe.READ_ONLY);
    }

    /** Whether both are known to have the same role, by its object id. */
    public boolean hasRoleOf(Origin other) {
        return !roleId.isEmpty() && roleId.equals(other.roleId);
    }

    /** The client's startup parameters with these defaults. They override those of role and database, and RESET returns to them. */
    public Map<String, String> addTo(Map<String, String> parameters) {
        var all = new LinkedHashMap<>(parameters);
        all.putAll(defaults);
        return all;
    }
}
