package io.omnisql.session.server;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.sql.OwnStatements;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What PostgreSQL says about the state of a session. The queries run with the client's rights and search path, so they qualify all names.
 *
 * @param basics the settings {@code omnisql.*}, the roles, and the settings that the node acts on
 * @param changed the other settings that the session has changed; complete only if they were asked for
 * @param reals those of them that belong to an extension and have a floating-point value, which is shown rounded
 * @param roleIds the object ids behind the settings for roles; 0 for none
 * @param needsPrivileges whether only a privileged role may set one of those, so that a copy may fail
 * @param holdings known only if they were asked for
 */
public record SessionProbe(
        Map<String, String> basics,
        Map<String, String> changed,
        Set<String> reals,
        Map<String, String> roleIds,
        boolean needsPrivileges,
        Holdings holdings) {
    public static final String ROLE = "role";
    public static final String AUTHORIZATION = "session_authorization";
    public static final String READ_ONLY = "default_transaction_read_only";
    public static final String ISOLATION = "default_transaction_isolation";
    public static final String COMMIT_MODE = "synchronous_commit";
    public static final String IDLE_TIMEOUT = "idle_session_timeout";
    public static final String CONNECTION_CHECK = "client_connection_check_interval";
    public static final String STATEMENT_TIMEOUT = "statement_timeout";

    /** The limits that the node applies while PostgreSQL cannot. */
    static final List<String> TIMERS = List.of(IDLE_TIMEOUT, CONNECTION_CHECK, STATEMENT_TIMEOUT);

    /** The names in the parameter that {@link #list} makes. */
    public static final String LIST = "pg_catalog.string_to_array(pg_catalog.convert_from($1, 'UTF8'), ',')";

    private static final List<String> OWN = Stream.concat(
                    ClientSettings.NAMES.stream(), Stream.of(ClientSettings.APPLIED_INDEX, ClientSettings.PINNED))
            .map(name -> ClientSettings.PREFIX + name)
            .toList();
    private static final List<String> BUILT_IN = Stream.concat(
                    Stream.of(AUTHORIZATION, ROLE, READ_ONLY, ISOLATION, COMMIT_MODE), TIMERS.stream())
            .toList();
    private static final List<String> BASICS =
            Stream.concat(OWN.stream(), BUILT_IN.stream()).toList();

    /** These belong to a transaction. */
    private static final Set<String> TRANSIENT =
            Set.of("transaction_isolation", "transaction_read_only", "transaction_deferrable");

    /** Setting a custom setting to its own value defines it, so that SHOW accepts its name from then on. */
    private static final String READ_BASICS = Stream.concat(
                    OWN.stream()
                            .map(
                                    "pg_catalog.set_config('%1$s', coalesce(pg_catalog.current_setting('%1$s', true), ''), true)"
                                            ::formatted),
                    BUILT_IN.stream().map("pg_catalog.current_setting('%s')"::formatted))
            .map("pg_catalog.convert_to(%s, 'UTF8')"::formatted)
            .collect(Collectors.joining(", ", "SELECT ", ""));

    private static final String READ_CHANGED = """
            SELECT pg_catalog.convert_to(name, 'UTF8'), pg_catalog.convert_to(setting, 'UTF8'), context OPERATOR(pg_catalog.<>) 'user',
              vartype OPERATOR(pg_catalog.=) 'real' AND pg_catalog.strpos(name, '.') OPERATOR(pg_catalog.>) 0
            FROM pg_catalog.pg_settings WHERE source OPERATOR(pg_catalog.=) 'session'""";

    private static final String ID = " id";

    private static final String READ_ROLE_IDS = """
            SELECT name, pg_catalog.textsend(coalesce(pg_catalog.to_regrole(pg_catalog.quote_ident(held))::pg_catalog.oid, 0)::pg_catalog.text)
            FROM (VALUES ('%s'::pg_catalog.bytea, session_user),
              ('%s', CASE WHEN pg_catalog.current_setting('role') OPERATOR(pg_catalog.<>) 'none' THEN current_user END)) AS roles (name, held)""".formatted(AUTHORIZATION + ID, ROLE + ID);

    /** pg_settings lacks custom settings. */
    private static final String READ_CUSTOM = """
            SELECT pg_catalog.convert_to(name, 'UTF8'), pg_catalog.convert_to(pg_catalog.current_setting(name, true), 'UTF8')
            FROM pg_catalog.unnest(%s) AS candidates (name)
            WHERE 'NO_SHOW_ALL' OPERATOR(pg_catalog.=) ANY (pg_catalog.pg_settings_get_flags(name))""".formatted(LIST);

    /** Nothing may interrupt the count, or tell the client of it. */
    private static final String BEFORE_COUNT = """
            SELECT WHERE pg_catalog.concat(pg_catalog.set_config('statement_timeout', '0', true), pg_catalog.set_config('client_min_messages', 'error', true),
              pg_catalog.set_config('application_name', '%s', true)) IS NULL""".formatted(OwnStatements.COPYING);

    /** A script that asks for the basics. */
    public static Script script() {
        return Script.readCommitted().add(READ_BASICS);
    }

    /** Also asks for the changed settings. Custom ones are found only by their names. */
    public static void addSettings(Script script, Set<String> customNames) {
        script.add(READ_CHANGED).add(READ_ROLE_IDS);
        if (!customNames.isEmpty()) {
            script.add(READ_CUSTOM, list(customNames));
        }
    }

    /** Also asks for the {@link Holdings}. This must come last. If it fails while it counts, the session may have lost locks. */
    public static void addHoldings(Script script, boolean countsLocks) {
        script.add(Holdings.FIND);
        if (countsLocks) {
            script.add(BEFORE_COUNT).add(Holdings.BUILT_IN_NAMES).add(Holdings.COUNT_LOCKS);
        }
    }

    /** Reads the answer. The number of columns tells which query a row belongs to. */
    public static SessionProbe of(Answer answer) {
        Map<String, String> basics = new HashMap<>();
        Map<String, String> changed = new HashMap<>();
        Set<String> reals = new HashSet<>();
        boolean needsPrivileges = false;
        List<String> holdings = new ArrayList<>();
        for (List<byte @Nullable []> row : answer.rows()) {
            if (row.size() == BASICS.size()) {
                for (int i = 0; i < row.size(); i++) {
                    basics.put(BASICS.get(i), text(row.get(i)));
                }
            } else if (row.size() > 1) {
                String name = text(row.get(0)).toLowerCase(Locale.ROOT);
                changed.put(name, text(row.get(1)));
                needsPrivileges |= isTrue(row, 2);
                if (isTrue(row, 3)) {
                    reals.add(name);
                }
            } else {
                holdings.add(text(row.getFirst()));
            }
        }
        changed.keySet().removeIf(name -> TRANSIENT.contains(name) || isCopiedAsBasic(name));
        Map<String, String> roleIds = new HashMap<>();
        for (String name : List.of(AUTHORIZATION, ROLE)) {
            roleIds.compute(name, (_, _) -> changed.remove(name + ID));
        }
        return new SessionProbe(basics, changed, reals, roleIds, needsPrivileges, Holdings.of(holdings));
    }

    private static boolean isTrue(List<byte @Nullable []> row, int column) {
        return column < row.size() && text(row.get(column)).equals("\1");
    }

    /** Whether only the basics tell if the session has changed this setting. */
    public static boolean isCopiedAsBasic(String name) {
        return isRole(name) || isOwn(name);
    }

    /** Whether the setting chooses the role of the session. */
    public static boolean isRole(String name) {
        return name.equals(AUTHORIZATION) || name.equals(ROLE);
    }

    /** Whether the setting is one of the node's own. */
    public static boolean isOwn(String name) {
        return OWN.contains(name);
    }

    /** The names as one parameter, with commas between them and in printable ASCII. */
    public static byte[] list(Collection<String> rawNames) {
        String names = String.join(",", rawNames);
        // Other bytes may be invalid in the database's encoding.
        return names.replaceAll("[^ -~]", "?").getBytes(StandardCharsets.US_ASCII);
    }

    private static String text(byte @Nullable [] value) {
        return value == null ? "" : new String(value, StandardCharsets.UTF_8);
    }
}
