package io.omnisql.router.state;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.catalog.Modes;
import io.omnisql.router.catalog.Range;
import io.omnisql.router.catalog.ShardedTable;
import io.omnisql.router.code.SettingChanges;
import io.omnisql.router.snapshot.SnapshotMode;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Row;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The settings of one client. Its control session keeps them, so SET LOCAL, RESET and rollbacks work as always; this reads them. */
public final class SessionParameters {
    /** The name of the setting for the idempotency key. */
    public static final String KEY = ClientSettings.PREFIX + ClientSettings.IDEMPOTENCY_KEY;

    /** A session can have so many custom settings. */
    public static final int CUSTOM_MAX = 1_000;

    private static final String SHARD_KEY = "omnisql.shard_key";
    private static final String SHARD_TABLE = "omnisql.shard_table";
    private static final ClientSettings DEFAULTS = ClientSettings.defaults(ReadLevel.LEADER, Duration.ofSeconds(30));
    private static final Pattern CUSTOM_NAME = Pattern.compile("[A-Za-z_]\\w{0,62}+\\.[\\w.]{1,127}+");

    /** The router chooses the plans, and passes the modes of a transaction with its BEGIN. */
    private static final String BUILT_IN = """
            SELECT name, setting FROM pg_catalog.pg_settings
            WHERE context = 'user' AND source NOT IN ('default', 'configuration file', 'environment variable', 'override')
              AND name !~ '^(transaction_(isolation|read_only|deferrable)|plan_cache_mode|idle_session_timeout)$'
            UNION ALL SELECT 'role', pg_catalog.current_setting('role')""";

    /** A module such as plpgsql can reserve a setting for superusers. pg_settings is slow, so it is read only for those that a module defines. */
    private static final String CUSTOM = """
            SELECT name, pg_catalog.current_setting(name, true) FROM pg_catalog.unnest($1::pg_catalog.text[]) AS name
            WHERE CASE WHEN 'NO_SHOW_ALL' <> ALL (pg_catalog.pg_settings_get_flags(name))
                       THEN name IN (SELECT name FROM pg_catalog.pg_show_all_settings() WHERE context = 'user') ELSE true END""";

    private static final String OF_ROLE_AND_DATABASE = """
            SELECT split_part(unnest(setconfig), '=', 1) FROM pg_catalog.pg_db_role_setting
            WHERE setrole IN (SELECT oid FROM pg_catalog.pg_roles WHERE rolname = session_user UNION ALL SELECT 0)""";

    private final Backend control;
    private final boolean isOfDump;
    private final Map<String, String> ofStartup;
    private final Set<String> customNames = new HashSet<>(Set.of(SHARD_KEY, SHARD_TABLE));
    private Map<String, String> builtIn = Map.of();
    private Map<String, String> custom = Map.of();
    private Map<String, String> forServers = Map.of();
    private boolean isBuiltInStale = true;
    private boolean isStale = true;
    private boolean hasBuiltInChanged;
    private boolean hasChanged;
    private @Nullable Layout tenantLayout;
    private @Nullable Tenant tenant;

    /** The range of the session's shard key, and the settings that tell its group so. */
    public record Tenant(Range range, Map<String, String> settings) {}

    /** Throws {@link SqlFailure} if the startup parameters have a setting that cannot be used. */
    public SessionParameters(Backend control, Map<String, String> startup) throws IOException {
        this.control = control;
        this.isOfDump = "pg_dump".equals(startup.get("application_name"));
        List<String> texts = new ArrayList<>(startup.keySet());
        texts.addAll(List.of(startup.getOrDefault("options", "")
                .replace("-c", " ")
                .replaceAll("=\\S*", " ")
                .replace("--", " ")
                .replace('-', '_')));
        Set<String> given = new HashSet<>(
                Arrays.asList(String.join(" ", texts).toLowerCase(Locale.ROOT).split("\\s+", -1)));
        control.execute(OF_ROLE_AND_DATABASE).forEach(row -> texts.add(row.text(0)));
        note(CUSTOM_NAME
                .matcher(String.join(" ", texts))
                .results()
                .map(found -> found.group().toLowerCase(Locale.ROOT))
                .toList());
        read();
        ofStartup = new HashMap<>(forServers);
        ofStartup
                .keySet()
                .removeIf(name -> !given.contains(name.toLowerCase(Locale.ROOT)) || !SettingChanges.isCopied(name));
        if (isOfDump) { // A group refuses a login with that name.
            ofStartup.remove("application_name");
        }
    }

    /** The settings of the client's startup parameters that a group must have too. */
    public Map<String, String> ofStartup() {
        return ofStartup;
    }

    /** Whether the client has logged in as pg_dump. */
    public boolean isOfDump() {
        return isOfDump;
    }

    /** Throws {@link SqlFailure} if this SET has a value that a node would refuse. */
    public static void check(Statement statement) {
        if (statement.kind() == Kind.SET) {
            check(statement.name(), statement.value());
        }
    }

    private static void check(String name, @Nullable String value) {
        if (name.equals(SnapshotMode.SETTING)) {
            var _ = SnapshotMode.parse(value);
        } else if (name.startsWith(ClientSettings.PREFIX) && !name.equals(SHARD_KEY) && !name.equals(SHARD_TABLE)) {
            var _ = DEFAULTS.with(name.substring(ClientSettings.PREFIX.length()), value, DEFAULTS);
        }
    }

    /** Throws 0A000 if a statement in a group may change the shard key. The session would go on with the rows of its former key. */
    public static void checkKeepsShardKey(SettingChanges changes) {
        if (!changes.isEmpty() && !Collections.disjoint(changes.names(), Set.of(SHARD_KEY, SHARD_TABLE))) {
            throw Sql.unsupported(
                    "a statement that runs in a group cannot change the shard key",
                    "Send SET as a statement of its own.");
        }
    }

    /** This statement is about to run in the control session. */
    public void changing(Statement statement) throws IOException {
        changing(
                statement.customSettings(),
                statement.kind() == Kind.SET && statement.name().contains("."));
    }

    /** A statement that changes exactly these settings is about to run in the control session. */
    public void changing(Set<String> names) throws IOException {
        List<String> dotted = names.stream().filter(name -> name.contains(".")).toList();
        changing(dotted, dotted.size() == names.size());
    }

    private void changing(Collection<String> names, boolean isCustom) throws IOException {
        if (customNames.size() + names.size() > CUSTOM_MAX) {
            readCustom();
        }
        note(names);
        hasBuiltInChanged |= !isCustom;
        isBuiltInStale |= !isCustom;
        hasChanged = true;
        isStale = true;
    }

    /** PostgreSQL has no list of custom settings. */
    private void note(Collection<String> names) {
        if (customNames.size() + names.size() > CUSTOM_MAX && !customNames.containsAll(names)) {
            throw new SqlFailure(
                    SqlState.PROGRAM_LIMIT_EXCEEDED, "a session can have at most " + CUSTOM_MAX + " custom settings");
        }
        names.stream()
                .filter(name -> !name.startsWith(Modes.PREFIX) && !name.startsWith("postgres_fdw."))
                .forEach(customNames::add);
    }

    /** Those of these settings that groups get from the control session. A computed name stands for all that the client is known to have. */
    public Set<String> copiedAmong(Set<String> names) {
        Set<String> copied = new HashSet<>(names);
        if (names.contains("")) {
            copied.addAll(customNames);
            copied.addAll(builtIn.keySet());
        }
        copied.removeIf(name -> !SettingChanges.isCopied(name));
        return copied;
    }

    /** A rollback or a commit may have changed what was set before. */
    public void reverted(boolean isTransactionOver) {
        isStale |= hasChanged;
        isBuiltInStale |= hasBuiltInChanged;
        hasChanged &= !isTransactionOver;
        hasBuiltInChanged &= !isTransactionOver;
    }

    /** The settings for a session in a group. It is the same object until they change. */
    public Map<String, String> forServers() throws IOException {
        read();
        return forServers;
    }

    /** The settings for a session in this group, with those of the shard key if this is its group. */
    public Map<String, String> forGroup(int group, Layout layout) throws IOException {
        Tenant chosen = tenant(layout);
        return chosen != null && chosen.range.group() == group ? chosen.settings : forServers();
    }

    /** The key for the next write, if the client has set one. */
    public @Nullable String idempotencyKey() throws IOException {
        read();
        return given(KEY);
    }

    /** A key covers only one write. */
    public void clearIdempotencyKey() throws IOException {
        control.execute("SET " + KEY + " = ''");
        isStale = true;
    }

    /** Null without a shard key. */
    @SuppressWarnings("ReferenceEquality") // The catalog keeps the object until the layout changes.
    public @Nullable Tenant tenant(Layout layout) throws IOException {
        read();
        String key = given(SHARD_KEY);
        if (key == null) {
            if (!Objects.requireNonNullElse(given("omnisql.not_before"), "0").equals("0")) {
                throw Sql.unsupported(
                        "omnisql.not_before is a position in the log of one group", "Set omnisql.shard_key too.");
            }
            return null;
        }
        if (tenant == null || tenantLayout != layout) {
            Range range = layout.rangeOf(shardTable(layout), key, control);
            tenant = new Tenant(range, with(forServers, Modes.RANGE, Long.toString(range.id())));
            tenantLayout = layout;
        }
        return tenant;
    }

    private ShardedTable shardTable(Layout layout) {
        String name = given(SHARD_TABLE);
        List<ShardedTable> tables = layout.tables().stream()
                .filter(table -> name == null || name.equals(table.name()) || name.equals(table.qualifiedName()))
                .toList();
        if (tables.stream().map(ShardedTable::distribution).distinct().count() != 1) {
            throw new SqlFailure(SqlError.withHint(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "it is not clear to which table omnisql.shard_key belongs",
                    "Set omnisql.shard_table to the name of a sharded table."));
        }
        return tables.getFirst();
    }

    /** Values travel between servers as text, so that must lose nothing. */
    public void checkExactText() throws IOException {
        read();
        if (!builtIn.getOrDefault("DateStyle", "ISO").startsWith("ISO")
                || Integer.parseInt(builtIn.getOrDefault("extra_float_digits", "1")) < 1
                || builtIn.getOrDefault("array_nulls", "on").equals("off")) {
            throw Sql.unsupported(
                    "statements across groups need exact text forms",
                    "Set DateStyle to ISO, extra_float_digits to 1 or more, and array_nulls to on.");
        }
    }

    /** A copy of the settings in which one has this value. */
    public static Map<String, String> with(Map<String, String> settings, String name, String value) {
        var changed = new HashMap<>(settings);
        changed.put(name, value);
        return changed;
    }

    private @Nullable String given(String name) {
        String value = custom.get(name);
        return value == null || value.isEmpty() ? null : value;
    }

    private void read() throws IOException {
        if (!isStale) {
            return;
        }
        if (isBuiltInStale) {
            builtIn = byName(control.execute(BUILT_IN));
        }
        readCustom();
        custom.forEach((name, value) -> check(name, value));
        if (!Set.of("UTF8", "UNICODE", "SQL_ASCII").contains(builtIn.getOrDefault("client_encoding", "UTF8"))
                || builtIn.getOrDefault("standard_conforming_strings", "on").equals("off")) {
            throw Sql.unsupported(
                    "a router needs the client encoding UTF8 and standard strings",
                    "Set client_encoding to UTF8, and standard_conforming_strings to on.");
        }
        var all = new HashMap<>(builtIn);
        all.putAll(custom);
        Optional.ofNullable(all.remove(SnapshotMode.SETTING)).ifPresent(mode -> all.put(SnapshotMode.IN_GROUPS, mode));
        all.keySet().removeIf(name -> Set.of(KEY, SHARD_KEY, SHARD_TABLE).contains(name));
        all.entrySet()
                .removeIf(setting -> setting.getKey().startsWith(ClientSettings.PREFIX)
                        && setting.getValue().isEmpty());
        forServers = all.equals(forServers) ? forServers : all;
        tenant = null;
        isBuiltInStale = false;
        isStale = false;
    }

    /** Forgets the names that PostgreSQL does not know: values such as host names only look like settings. */
    private void readCustom() throws IOException {
        custom = byName(control.query(CUSTOM, Sql.array(List.copyOf(customNames))));
        customNames.retainAll(custom.keySet());
    }

    /** The values of those of these settings that a session knows. */
    public static Map<String, String> valuesIn(Backend session, Set<String> names) throws IOException {
        return names.isEmpty()
                ? new HashMap<>()
                : byName(session.query(
                        "SELECT name, pg_catalog.current_setting(name, true) FROM pg_catalog.unnest($1::pg_catalog.text[]) AS name",
                        Sql.array(List.copyOf(names))));
    }

    private static Map<String, String> byName(List<Row> rows) {
        return rows.stream()
                .filter(row -> row.optional(1) != null)
                .collect(Collectors.toMap(row -> row.text(0), row -> row.text(1)));
    }
}
