package io.omnisql.node.postgres;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The PostgreSQL settings that an administrator may change: memory, disk, planner costs and logging. The node controls all settings
 * that could make replicas diverge, lose acknowledged writes or allow unauthorized access.
 */
public final class PostgresParameters {
    private static final String KEY = "omnisql.postgres.parameters.";
    private static final Set<String> ALLOWED = new TreeSet<>(Set.of("""
            autovacuum_analyze_scale_factor autovacuum_analyze_threshold autovacuum_max_workers autovacuum_naptime
            autovacuum_vacuum_cost_delay autovacuum_vacuum_cost_limit autovacuum_vacuum_scale_factor
            autovacuum_vacuum_threshold autovacuum_work_mem bgwriter_delay bgwriter_lru_maxpages
            checkpoint_completion_target checkpoint_timeout effective_cache_size effective_io_concurrency huge_pages
            log_autovacuum_min_duration log_checkpoints log_line_prefix log_lock_waits log_min_duration_statement
            log_temp_files maintenance_work_mem max_parallel_maintenance_workers max_parallel_workers
            max_parallel_workers_per_gather max_wal_size min_wal_size random_page_cost seq_page_cost shared_buffers
            temp_buffers track_io_timing wal_buffers wal_compression work_mem""".split("\\s+", -1)));

    private PostgresParameters() {}

    /** The names of the settings that may be chosen. */
    static Set<String> names() {
        return Set.copyOf(ALLOWED);
    }

    /** Returns the settings sorted by name. Throws {@link IllegalArgumentException} with the key's name if one is not allowed. */
    public static Map<String, String> checked(Map<String, String> chosen) {
        var parameters = new TreeMap<String, String>();
        // The name of an environment variable arrives with dots for its underscores.
        chosen.forEach((name, value) -> parameters.put(name.replace('.', '_'), value));
        parameters.forEach((name, value) -> {
            if (!ALLOWED.contains(name)) {
                throw new IllegalArgumentException(
                        KEY + name + ": not among the settings of PostgreSQL that may be chosen, " + ALLOWED);
            }
            if (value.chars().anyMatch(Character::isISOControl)) {
                throw new IllegalArgumentException(KEY + name + ": a value is one line");
            }
        });
        return parameters;
    }
}
