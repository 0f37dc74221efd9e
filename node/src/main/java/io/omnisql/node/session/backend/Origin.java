package io.omnisql.node.session.backend;

import io.omnisql.node.postgres.protocol.Frames;
import io.omnisql.node.postgres.protocol.Messages;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * How a PostgreSQL session has begun. A client's later targets must begin like its first, although roles and their defaults may have
 * changed since.
 *
 * @param roleId the object id of the role that has logged in. Its name can pass to another role
 * @param defaults the settings on which the node and drivers rely, and the search path
 */
record Origin(String roleId, Map<String, String> defaults) {
    private static final String ROLE_ID = "role_id";

    /** Returns rows of name and value, which {@link Survey#of} puts into {@link Survey#changed}. */
    private static final String READ = """
            VALUES ('search_path'::pg_catalog.bytea, pg_catalog.convert_to(pg_catalog.current_setting('search_path'), 'UTF8')),
              ('%s', pg_catalog.textsend(pg_catalog.to_regrole(pg_catalog.quote_ident(session_user))::pg_catalog.oid::pg_catalog.text))""".formatted(ROLE_ID);

    /** The script that every new PostgreSQL session runs first. */
    static final Buffer SCRIPT = Survey.script().add(READ).end();

    private static final Set<String> TEXT_FORMATS =
            Set.of("client_encoding", "standard_conforming_strings", "DateStyle", "IntervalStyle", "TimeZone");

    /** PostgreSQL limits the size of startup parameters, and does not convert their encoding. */
    private static final Pattern STARTUP_VALUE = Pattern.compile("[ -~]{0,1000}");

    /** Reads the answer to a startup and to {@link #SCRIPT}. */
    static Origin of(Answer greeting) {
        Survey survey = Survey.of(greeting);
        var defaults = new HashMap<>(survey.basics());
        defaults.putAll(survey.changed());
        for (Buffer report : greeting.all('S')) {
            String name = Messages.text(report, Frames.HEADER_BYTES);
            if (TEXT_FORMATS.contains(name)) {
                defaults.put(name, Messages.text(report, Frames.HEADER_BYTES + name.length() + 1));
            }
        }
        defaults.keySet().removeAll(Set.of(ROLE_ID, Survey.AUTHORIZATION));
        // A switch to read-only must reach sessions without a backend, which pg_terminate_backend cannot end.
        defaults.remove(Survey.READ_ONLY, "off");
        defaults.values().removeIf(STARTUP_VALUE.asMatchPredicate().negate());
        return new Origin(survey.changed().getOrDefault(ROLE_ID, ""), Map.copyOf(defaults));
    }

    boolean hasRoleOf(Origin other) {
        return !roleId.isEmpty() && roleId.equals(other.roleId);
    }

    /** The client's startup parameters with these defaults. They override those of role and database, and RESET returns to them. */
    Map<String, String> addTo(Map<String, String> parameters) {
        var all = new LinkedHashMap<>(parameters);
        all.putAll(defaults);
        return all;
    }
}
