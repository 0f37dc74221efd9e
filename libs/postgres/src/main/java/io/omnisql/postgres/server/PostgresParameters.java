package io.omnisql.postgres.server;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The PostgreSQL settings that an administrator may change: memory, disk, planner costs, keepalives, logging, libraries and logical replication.
 * The node controls all settings that could make replicas diverge, lose acknowledged writes or allow unauthorized access.
 */
public final class PostgresParameters {
    /** The node applies this limit itself, because PostgreSQL would also apply it to the node's own slot. */
    static final String SLOT_SIZE = "max_slot_wal_keep_size";

    /** The sessions of clients. PostgreSQL gets a higher value, which includes the node's own. */
    static final String CONNECTIONS = "max_connections";

    private static final String LIBRARIES = "shared_preload_libraries";
    private static final String SIZE = "(\\d{1,9}) ?(kB|MB|GB|TB)?";
    private static final String KEY = "omnisql.postgres.parameters.";
    private static final Set<String> ALLOWED = new TreeSet<>(Set.of("""
            autovacuum_analyze_scale_factor autovacuum_analyze_threshold autovacuum_max_workers autovacuum_naptime
            autovacuum_vacuum_cost_delay autovacuum_vacuum_cost_limit autovacuum_vacuum_scale_factor
            autovacuum_vacuum_threshold autovacuum_work_mem bgwriter_delay bgwriter_lru_maxpages
            checkpoint_completion_target checkpoint_timeout effective_cache_size effective_io_concurrency huge_pages
            log_autovacuum_min_duration log_checkpoints log_line_prefix log_lock_waits log_min_duration_statement
            log_temp_files maintenance_work_mem max_parallel_maintenance_workers max_parallel_workers
            max_parallel_workers_per_gather max_wal_size min_wal_size random_page_cost seq_page_cost shared_buffers
            tcp_keepalives_count tcp_keepalives_idle tcp_keepalives_interval
            temp_buffers temp_file_limit track_io_timing wal_buffers wal_compression work_mem""".split("\\s+", -1)));

    /** Settings for connections, extensions and logical replication. Their values have rules of their own. */
    private static final Map<String, Rule> RULES = new TreeMap<>(Map.ofEntries(
            Map.entry(LIBRARIES, matching("(\\s*[\\w-]+\\s*(,\\s*[\\w-]+\\s*)*)?", "names of libraries, with commas")),
            Map.entry(CONNECTIONS, matching("[1-9]\\d{0,3}|10000", "a number from 1 to 10000")),
            Map.entry("wal_level", matching("replica|logical", "replica or logical")),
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

    private static Rule atLeast(int minimum) {
        return new Rule(
                value -> value.matches("0|[1-9]\\d{0,5}") && Integer.parseInt(value) >= minimum,
                "a number of at least " + minimum);
    }

    /** The names of the settings whose values only PostgreSQL checks. */
    static Set<String> names() {
        return Set.copyOf(ALLOWED);
    }

    /** Returns the settings sorted by name. Throws {@link IllegalArgumentException} with the key's name if one is not allowed. */
    public static Map<String, String> checked(Map<String, String> chosen) {
        var flat = new TreeMap<String, String>();
        // The name of an environment variable arrives with dots for its underscores.
        chosen.forEach((name, value) -> flat.put(name.replace('.', '_'), value));
        var parameters = new TreeMap<String, String>();
        flat.forEach((given, value) -> {
            String name = ALLOWED.contains(given) || RULES.containsKey(given)
                    ? given
                    : ofLibrary(given, flat.getOrDefault(LIBRARIES, ""));
            if (value.chars().anyMatch(Character::isISOControl)) {
                throw new IllegalArgumentException(KEY + name + ": a value is one line");
            }
            Rule rule = RULES.get(name);
            if (rule != null && !rule.accepts.test(value)) {
                throw new IllegalArgumentException(KEY + name + ": expected " + rule.expected + ", got " + value);
            }
            parameters.put(name, value);
        });
        return parameters;
    }

    /** Puts the dot after the name of a library. Some, such as pg_cron, call their settings without the pg_. */
    private static String ofLibrary(String name, String libraries) {
        return Stream.of(("pg_stat_statements," + libraries).split("[\\s,]+", -1))
                .flatMap(library -> Stream.of(library, library.replaceFirst("^pg_", "")))
                .filter(prefix -> name.matches("\\w+") && name.matches(Pattern.quote(prefix) + "_[a-z].*"))
                .max(Comparator.comparingInt(String::length))
                .map(prefix -> prefix + "." + name.substring(prefix.length() + 1))
                .orElseThrow(() -> new IllegalArgumentException(KEY + name
                        + ": not among the settings of PostgreSQL that may be chosen, " + ALLOWED + ", "
                        + RULES.keySet() + ", and those of pg_stat_statements and of preloaded libraries"));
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
