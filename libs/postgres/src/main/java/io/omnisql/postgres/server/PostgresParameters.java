package io.omnisql.postgres.server;

import io.omnisql.base.settings.ParameterCatalog;
import io.omnisql.base.settings.ParameterValue;
import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.postgres.log.TextFormat;
import io.omnisql.postgres.scram.ScramVerifier;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks the names of an administrator's parameters, and the values on which the node depends. PostgreSQL checks the rest. */
public final class PostgresParameters {
    /** The node applies this limit itself, because PostgreSQL would also apply it to the node's own slot. */
    static final String SLOT_SIZE = "max_slot_wal_keep_size";

    /** The sessions of clients. PostgreSQL gets a higher value, which includes the node's own. */
    static final String CONNECTIONS = "max_connections";

    static final String LIBRARIES = "shared_preload_libraries";

    private static final String SIZE = "(\\d{1,9}) ?(kB|MB|GB|TB)?";
    private static final String KEY = ParameterCatalog.KEY_PREFIX;
    private static final Pattern TIME = Pattern.compile("(0|[1-9]\\d{0,9}) ?(ms|s|min|h|d|)");
    private static final int LOGIN_SECONDS_MAX = 5;
    private static final String ON = "(?i)on|true|yes|1";
    private static final Rule BOOLEAN = matching(ON + "|off|false|no|0", "on or off");
    private static final Rule LOG_LEVEL =
            matching("(?i)debug[1-5]|info|notice|warning|error|log|fatal|panic", "a level such as warning");

    /** The values that the node reads itself, or cannot run with. */
    private static final Map<String, Rule> RULES = new TreeMap<>(Map.ofEntries(
            Map.entry(LIBRARIES, matching("(\\s*[\\w-]+\\s*(,\\s*[\\w-]+\\s*)*)?", "names of libraries, with commas")),
            Map.entry(CONNECTIONS, upTo(10_000)),
            Map.entry("scram_iterations", upTo(ScramVerifier.ITERATIONS_MAX)),
            Map.entry(ClientLog.CONNECTIONS, BOOLEAN),
            Map.entry(ClientLog.DISCONNECTIONS, BOOLEAN),
            Map.entry(LogParameters.PREFIX, new Rule(TextFormat::isShort, "a shorter prefix")),
            Map.entry(LogParameters.DESTINATION, matching("(?i)stderr|jsonlog", "stderr or jsonlog")),
            Map.entry(LogParameters.VERBOSITY, matching("(?i)terse|default|verbose", "terse, default or verbose")),
            Map.entry(LogParameters.LEVEL, LOG_LEVEL),
            Map.entry(LogParameters.STATEMENT_LEVEL, LOG_LEVEL),
            Map.entry(
                    "transaction_timeout",
                    new Rule(PostgresParameters::outlastsLogin, "0, or a whole number of at least 5s")),
            // Containers usually forbid io_uring, which PostgreSQL notices only when it starts.
            Map.entry("io_method", matching("worker|sync", "worker or sync")),
            Map.entry("wal_level", matching("replica|logical", "replica or logical")),
            Map.entry("output_plugin_libraries", matching("(.*,)? *\"?pgoutput\"? *(,.*)?", "a list with pgoutput")),
            Map.entry(SLOT_SIZE, matching("-1|" + SIZE, "-1 or a size such as 10GB")),
            Map.entry("logical_decoding_work_mem", matching(SIZE, "a size such as 64MB")),
            Map.entry("max_wal_senders", atLeast(PostgresServer.OWN_WAL_SENDERS)),
            Map.entry("max_replication_slots", atLeast(1)),
            Map.entry("max_worker_processes", atLeast(0)),
            Map.entry("max_locks_per_transaction", atLeast(10)),
            Map.entry("max_prepared_transactions", atLeast(0)),
            Map.entry("max_logical_replication_workers", atLeast(0)),
            Map.entry("max_sync_workers_per_subscription", atLeast(0)),
            Map.entry("max_parallel_apply_workers_per_subscription", atLeast(0))));

    private record Rule(Predicate<String> accepts, String expected) {}

    private PostgresParameters() {}

    private static Rule matching(String pattern, String expected) {
        return new Rule(Pattern.compile(pattern).asMatchPredicate(), expected);
    }

    private static Rule upTo(int maximum) {
        return new Rule(
                value -> value.matches("[1-9]\\d{0,8}") && Integer.parseInt(value) <= maximum,
                "a number from 1 to " + maximum);
    }

    private static Rule atLeast(int minimum) {
        return new Rule(
                value -> value.matches("0|[1-9]\\d{0,5}") && Integer.parseInt(value) >= minimum,
                "a number of at least " + minimum);
    }

    /** A login is a transaction that begins before its startup parameters apply, so the node's own cannot override this timeout. */
    private static boolean outlastsLogin(String timeout) {
        Matcher time = TIME.matcher(timeout);
        if (!time.matches()) {
            return false;
        }
        long amount = Long.parseLong(time.group(1));
        return amount == 0
                || switch (time.group(2)) {
                    case "", "ms" -> amount >= LOGIN_SECONDS_MAX * 1_000L;
                    case "s" -> amount >= LOGIN_SECONDS_MAX;
                    default -> true;
                };
    }

    /**
     * Returns the settings sorted by name, without the quotes and comments of postgresql.conf. Throws {@link IllegalArgumentException} with
     * the key's name if one is not allowed.
     */
    public static Map<String, String> checked(Map<String, String> chosen) {
        Map<String, String> flat = byFlatName(chosen);
        String listed = flat.getOrDefault(LIBRARIES, "");
        String libraries = ParameterValue.decoded(LIBRARIES, listed).orElse(listed);
        var parameters = new TreeMap<String, String>();
        flat.forEach((given, written) -> {
            String name = ParameterCatalog.names().contains(given) ? given : ofLibrary(given, libraries);
            String value = ParameterValue.decoded(name, written).orElseGet(() -> literal(name, written));
            Rule rule = RULES.get(name);
            if (rule != null && !rule.accepts.test(value)) {
                throw new IllegalArgumentException(KEY + name + ": expected " + rule.expected + ", got " + value);
            }
            parameters.put(name, value);
        });
        return parameters;
    }

    /** The name of an environment variable arrives with dots for its underscores. The exact spelling sorts last, and wins. */
    static Map<String, String> byFlatName(Map<String, String> chosen) {
        var flat = new TreeMap<String, String>();
        new TreeMap<>(chosen)
                .forEach((name, value) -> flat.put(name.replace('.', '_').toLowerCase(Locale.ROOT), value));
        return flat;
    }

    private static String literal(String name, String value) {
        if (value.isEmpty() || value.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(
                    KEY + name + ": a value is one line, and not empty; an empty text is ''");
        }
        return value;
    }

    /** Puts the dot after the name of a library. Some, such as pg_cron, call their settings without the pg_. */
    private static String ofLibrary(String name, String libraries) {
        return Stream.of(("pg_stat_statements," + libraries).split("[\\s,]+", -1))
                .flatMap(library -> Stream.of(library, library.replaceFirst("^pg_", "")))
                .filter(prefix -> name.matches("\\w+") && name.matches(Pattern.quote(prefix) + "_[a-z].*"))
                .max(Comparator.comparingInt(String::length))
                .map(prefix -> prefix + "." + name.substring(prefix.length() + 1))
                .orElseThrow(() -> new IllegalArgumentException(KEY + name
                        + ": not among the settings of PostgreSQL that may be chosen. It is misspelt, reserved by OmniSQL,"
                        + " or belongs to a library that is not in shared_preload_libraries"));
    }

    /** Like {@link #checked}, for a group of a sharded database. A statement must mean the same there and at a router. */
    public static Map<String, String> checkedForGroup(Map<String, String> chosen) {
        Map<String, String> parameters = checked(chosen);
        for (String name : parameters.keySet()) {
            if (ParameterCatalog.isSessionDefault(name)) {
                throw new IllegalArgumentException(KEY + name
                        + ": the routers of a sharded database would not know this default. Use ALTER ROLE ... SET");
            }
        }
        return parameters;
    }

    /** Throws {@link IllegalArgumentException} with the key's name if this version does not allow one of these checked settings. */
    public static void checkVersion(Map<String, String> parameters, PostgresVersion version) {
        for (String name : ParameterCatalog.missingIn(version)) {
            if (parameters.containsKey(name)) {
                throw new IllegalArgumentException(KEY + name + ": PostgreSQL " + version + " has no such parameter");
            }
        }
        if (Internals.of(version).needsLogicalWal() && "replica".equals(parameters.get("wal_level"))) {
            throw new IllegalArgumentException(KEY + "wal_level: it must be logical with PostgreSQL " + version
                    + ", because clients could otherwise create slots that a failover loses");
        }
    }

    /** Whether these checked settings turn a switch on that the node applies itself. */
    static boolean isOn(Map<String, String> parameters, String name) {
        return parameters.getOrDefault(name, "off").matches(ON);
    }

    /** The limit of clients in these checked settings; empty if they have none. */
    public static Optional<Integer> connectionsMax(Map<String, String> parameters) {
        return Optional.ofNullable(parameters.get(CONNECTIONS)).map(Integer::valueOf);
    }

    /** The bytes of WAL that a client's replication slot may keep, according to these checked settings. */
    static long slotBytesMax(Map<String, String> parameters) {
        Matcher size = Pattern.compile(SIZE).matcher(parameters.getOrDefault(SLOT_SIZE, "-1"));
        if (!size.matches()) {
            return Long.MAX_VALUE;
        }
        int unit = List.of("kB", "MB", "GB", "TB").indexOf(Objects.requireNonNullElse(size.group(2), "MB"));
        return (long) Math.scalb(Double.parseDouble(size.group(1)), 10 * (unit + 1));
    }
}
