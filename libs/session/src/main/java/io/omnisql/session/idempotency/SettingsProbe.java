package io.omnisql.session.idempotency;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.omnisql.postgres.sql.Statement;
import io.omnisql.session.idempotency.RequestSettings.Kind;
import io.omnisql.session.idempotency.RequestSettings.Value;
import io.omnisql.session.server.Script;
import io.omnisql.session.server.SessionProbe;
import io.omnisql.session.state.SessionState;
import io.vertx.core.buffer.Buffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Asks PostgreSQL for the {@link RequestSettings} of one request. It reads their values, so the way in which they were set does not count. */
public final class SettingsProbe {
    private static final String SEARCH_PATH = "search_path";

    /** Its last column lets the next query use plain names. */
    private static final String READ_BUILT_IN = """
            SELECT pg_catalog.convert_to(current_user, 'UTF8'), pg_catalog.convert_to(pg_catalog.current_setting('search_path'), 'UTF8'),
              pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true)""";

    /**
     * Returns name, digest, and whether a session that lacks the name has the same value. For a name that the session has not begun with,
     * that is the value after a reset. The digest is NULL for a setting of a loaded library, which may have changed its spelling.
     */
    private static final String READ_CUSTOM = """
            SELECT convert_to(name, 'UTF8'), sha256(convert_to(value, 'UTF8')),
              CASE WHEN is_initial OR value IS NULL THEN value = '' ELSE value = set_config(name, NULL, true) END
            FROM (SELECT name, bool_or(is_initial) AS is_initial,
                CASE WHEN 'NO_SHOW_ALL' = ANY (pg_settings_get_flags(name)) THEN current_setting(name) END AS value
              FROM (SELECT lower(given COLLATE "C"), is_initial FROM (
                SELECT unnest(string_to_array(convert_from($1, 'UTF8'), ',')), false
                UNION ALL SELECT unnest(string_to_array(convert_from($2, 'UTF8'), ',')), true
                %s) AS sources (given, is_initial)) AS names (name, is_initial)
              WHERE strpos(name, '.') > 0 AND name !~ '^omnisql(_shard|_client)?[.]' AND pg_settings_get_flags(name) IS NOT NULL
              GROUP BY name OFFSET 0) AS settings""";

    private static final String WITH_DEFAULTS = READ_CUSTOM.formatted("""
            UNION ALL SELECT split_part(unnest(setconfig), '=', 1), true FROM pg_db_role_setting
              WHERE setrole IN (0, to_regrole(quote_ident(session_user)))""");

    private static final String WITHOUT_DEFAULTS = READ_CUSTOM.formatted("");

    private static final Pattern SCHEMA = Pattern.compile("(?:\"[^\"]*+\")++|[^\\s,]++");
    private static final Pattern CAPITALS = Pattern.compile("[A-Z]+");
    private static final Pattern ASCII = Pattern.compile("[ -~]*+");

    private final Set<String> ofStartup;
    private final Set<String> ofSession;
    private final Set<String> replaced;
    private final boolean isComplete;

    /** @param ofStartup the names of the settings in the client's startup */
    public SettingsProbe(Set<String> ofStartup, SessionState state, List<Statement> request) {
        this.ofStartup = ofStartup;
        this.ofSession = state.customNames();
        this.replaced = replacedBy(request);
        this.isComplete = !state.mayHaveUnknownState()
                && Stream.concat(ofStartup.stream(), ofSession.stream()).allMatch(ASCII.asMatchPredicate());
    }

    /** The settings that the request sets before it does anything else. Their values in the session, perhaps of a pool, have no effect. */
    private static Set<String> replacedBy(List<Statement> request) {
        Set<String> names = new HashSet<>();
        for (Statement statement : request) {
            if (statement.kind() == Statement.Kind.SET) {
                names.add(statement.name().equals("schema") ? SEARCH_PATH : statement.name());
            } else if (statement.kind() == Statement.Kind.READ
                    && statement.callsSetConfig()
                    && statement.routines().isEmpty()) {
                names.addAll(statement.names().footprint().unbound().settings());
            } else {
                break;
            }
        }
        return names;
    }

    /**
     * Opens a transaction block, which has no snapshot yet and the session's own settings.
     *
     * @param readsDefaults whether to look for names in the defaults of the role and the database, which needs a privilege
     */
    Script begin(boolean readsDefaults) {
        return new Script()
                .add("BEGIN ISOLATION LEVEL READ COMMITTED")
                .add(READ_BUILT_IN)
                .add(
                        readsDefaults ? WITH_DEFAULTS : WITHOUT_DEFAULTS,
                        SessionProbe.list(ofSession),
                        SessionProbe.list(ofStartup))
                .add("COMMIT")
                .add("BEGIN");
    }

    /** Reads the rows that {@link #begin} has returned. */
    RequestSettings read(List<List<byte @Nullable []>> rows) {
        Map<Buffer, Value> values = new HashMap<>();
        List<byte @Nullable []> builtIn = rows.getFirst();
        values.put(digest(SessionProbe.ROLE), new Value(Kind.OWN, digest(text(builtIn.get(0)))));
        values.put(digest(SEARCH_PATH), new Value(Kind.OWN, digest(schemas(text(builtIn.get(1))))));
        for (List<byte @Nullable []> row : rows.subList(1, rows.size())) {
            values.put(digest(text(row.get(0))), value(row.get(1), row.get(2)));
        }
        replaced.forEach(name -> values.put(digest(name), Value.IGNORED));
        return new RequestSettings(values, isComplete);
    }

    private static Value value(byte @Nullable [] sha256, byte @Nullable [] isDefault) {
        return sha256 == null
                ? Value.IGNORED
                : new Value(Objects.requireNonNull(isDefault)[0] != 0 ? Kind.DEFAULT : Kind.OWN, shortened(sha256));
    }

    /** One spelling for a search path. Its text counts, not the schemas that exist, because the request may create one. */
    private static String schemas(String path) {
        return SCHEMA.matcher(path)
                .results()
                .map(found -> found.group().startsWith("\"") ? found.group() : '"' + folded(found.group()) + '"')
                .collect(Collectors.joining(","));
    }

    private static String folded(String name) {
        return CAPITALS.matcher(name).replaceAll(found -> found.group().toLowerCase(Locale.ROOT));
    }

    private static Buffer digest(String text) {
        return shortened(RequestContent.sha256().digest(text.getBytes(UTF_8)));
    }

    private static Buffer shortened(byte[] sha256) {
        return Buffer.buffer(Arrays.copyOf(sha256, RequestSettings.DIGEST_BYTES));
    }

    private static String text(byte @Nullable [] value) {
        return new String(Objects.requireNonNull(value), UTF_8);
    }
}
