package io.omnisql.base.settings;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The parameters of PostgreSQL that an administrator may set, by their names in lower case. They are all except those that the manual
 * lists as reserved; a test compares both with {@code pg_settings}. So a parameter of a new version is allowed only after a review.
 */
public final class ParameterCatalog {
    /** What precedes a parameter's name in a node's settings. */
    public static final String KEY_PREFIX = "omnisql.postgres.parameters.";

    private static final Set<String> AT_SERVER_START = parse("""
            autovacuum_freeze_max_age autovacuum_max_workers autovacuum_multixact_freeze_max_age cluster_name
            commit_timestamp_buffers huge_page_size huge_pages max_connections max_files_per_process max_locks_per_transaction
            max_logical_replication_workers max_notify_queue_pages max_pred_locks_per_transaction max_prepared_transactions
            max_replication_slots max_wal_senders max_worker_processes min_dynamic_shared_memory multixact_member_buffers
            multixact_offset_buffers notify_buffers serializable_buffers shared_buffers shared_preload_libraries
            subtransaction_buffers track_activity_query_size track_commit_timestamp transaction_buffers wal_buffers
            wal_decode_buffer_size wal_level wal_log_hints autovacuum_worker_slots io_max_combine_limit io_max_concurrency
            io_method max_active_replication_origins max_repack_replication_slots""");

    /** A client's session spans two servers, and keeps these as it began. A reload would change them at only one of the two. */
    private static final Set<String> AT_SESSION_START = parse("""
            datestyle default_transaction_isolation default_transaction_read_only intervalstyle search_path
            standard_conforming_strings timezone""");

    private static final Set<String> OTHER_SESSION_DEFAULTS = parse("""
            array_nulls backslash_quote bytea_output check_function_bodies client_min_messages createrole_self_grant
            default_table_access_method default_tablespace default_text_search_config default_toast_compression
            default_transaction_deferrable escape_string_warning extra_float_digits gin_fuzzy_search_limit gin_pending_list_limit
            icu_validation_level idle_in_transaction_session_timeout idle_session_timeout lc_monetary lc_numeric lc_time
            lock_timeout quote_all_identifiers restrict_nonsystem_relation_kind row_security statement_timeout
            synchronize_seqscans temp_tablespaces timezone_abbreviations transaction_timeout transform_null_equals xmlbinary
            xmloption""");

    private static final Set<String> OTHERS = parse("""
            autovacuum autovacuum_analyze_scale_factor autovacuum_analyze_threshold autovacuum_naptime
            autovacuum_vacuum_cost_delay autovacuum_vacuum_cost_limit autovacuum_vacuum_insert_scale_factor
            autovacuum_vacuum_insert_threshold autovacuum_vacuum_scale_factor autovacuum_vacuum_threshold autovacuum_work_mem
            backend_flush_after bgwriter_delay bgwriter_flush_after bgwriter_lru_maxpages bgwriter_lru_multiplier
            checkpoint_completion_target checkpoint_flush_after checkpoint_timeout checkpoint_warning
            client_connection_check_interval compute_query_id constraint_exclusion cpu_index_tuple_cost cpu_operator_cost
            cpu_tuple_cost cursor_tuple_fraction deadlock_timeout default_statistics_target effective_cache_size
            effective_io_concurrency enable_async_append enable_bitmapscan enable_gathermerge enable_group_by_reordering
            enable_hashagg enable_hashjoin enable_incremental_sort enable_indexonlyscan enable_indexscan enable_material
            enable_memoize enable_mergejoin enable_nestloop enable_parallel_append enable_parallel_hash enable_partition_pruning
            enable_partitionwise_aggregate enable_partitionwise_join enable_presorted_aggregate enable_seqscan enable_sort
            enable_tidscan file_extend_method from_collapse_limit geqo geqo_effort geqo_generations geqo_pool_size geqo_seed
            geqo_selection_bias geqo_threshold hash_mem_multiplier io_combine_limit jit jit_above_cost jit_inline_above_cost
            jit_optimize_above_cost join_collapse_limit lo_compat_privileges log_autovacuum_min_duration log_checkpoints
            log_connections log_destination log_disconnections log_duration log_error_verbosity log_executor_stats log_line_prefix
            log_lock_waits log_min_duration_sample log_min_duration_statement log_min_error_statement log_min_messages
            log_parameter_max_length log_parameter_max_length_on_error log_parser_stats log_planner_stats log_recovery_conflict_waits
            log_replication_commands log_startup_progress_interval log_statement log_statement_sample_rate log_statement_stats
            log_temp_files log_timezone log_transaction_sample_rate logical_decoding_work_mem maintenance_io_concurrency
            maintenance_work_mem max_parallel_apply_workers_per_subscription max_parallel_maintenance_workers max_parallel_workers
            max_parallel_workers_per_gather max_pred_locks_per_page max_pred_locks_per_relation max_slot_wal_keep_size
            max_stack_depth max_standby_streaming_delay max_sync_workers_per_subscription max_wal_size min_parallel_index_scan_size
            min_parallel_table_scan_size min_wal_size output_plugin_libraries parallel_leader_participation parallel_setup_cost
            parallel_tuple_cost plan_cache_mode random_page_cost recovery_init_sync_method recovery_prefetch
            recursive_worktable_factor scram_iterations seq_page_cost stats_fetch_consistency tcp_keepalives_count
            tcp_keepalives_idle tcp_keepalives_interval temp_buffers temp_file_limit track_functions track_io_timing
            track_wal_io_timing update_process_title vacuum_buffer_usage_limit vacuum_cost_delay vacuum_cost_limit
            vacuum_cost_page_dirty vacuum_cost_page_hit vacuum_cost_page_miss vacuum_failsafe_age vacuum_freeze_min_age
            vacuum_freeze_table_age vacuum_multixact_failsafe_age vacuum_multixact_freeze_min_age
            vacuum_multixact_freeze_table_age wal_compression wal_skip_threshold work_mem""");

    private static final Set<String> ADDED_IN_18 = parse("""
            autovacuum_vacuum_max_threshold autovacuum_worker_slots enable_distinct_reordering enable_self_join_elimination
            file_copy_method io_max_combine_limit io_max_concurrency io_method io_workers log_lock_failures
            max_active_replication_origins md5_password_warnings track_cost_delay_timing vacuum_max_eager_freeze_failure_rate
            vacuum_truncate""");

    private static final Set<String> ADDED_IN_19 = parse("""
            autovacuum_analyze_score_weight autovacuum_freeze_score_weight autovacuum_max_parallel_workers
            autovacuum_multixact_freeze_score_weight autovacuum_vacuum_insert_score_weight autovacuum_vacuum_score_weight
            enable_eager_aggregate io_max_workers io_min_workers io_worker_idle_timeout io_worker_launch_interval
            log_autoanalyze_min_duration max_repack_replication_slots min_eager_agg_group_size timing_clock_source""");

    private static final Set<String> REMOVED_IN_19 = parse("escape_string_warning io_workers");

    /** Any other parameter of a library may be one that it reads only at the start. */
    private static final Pattern RELOADED_BY_LIBRARY =
            Pattern.compile("(auto_explain|pgaudit)\\..+|pg_stat_statements\\.(?!max$).+");

    private static final List<String> NAMES = Stream.of(
                    AT_SERVER_START, AT_SESSION_START, OTHER_SESSION_DEFAULTS, OTHERS, ADDED_IN_18, ADDED_IN_19)
            .flatMap(Set::stream)
            .distinct()
            .sorted()
            .toList();

    private ParameterCatalog() {}

    private static Set<String> parse(String names) {
        return Set.of(names.split("\\s+", -1));
    }

    /** The sorted names in any version, without those of libraries. */
    public static List<String> names() {
        return NAMES;
    }

    /** Those of the {@link #names} that this version does not have. */
    public static List<String> missingIn(PostgresVersion version) {
        return NAMES.stream()
                .filter(name -> switch (version) {
                    case V17 -> ADDED_IN_18.contains(name) || ADDED_IN_19.contains(name);
                    case V18 -> ADDED_IN_19.contains(name);
                    case V19 -> REMOVED_IN_19.contains(name);
                })
                .toList();
    }

    /** Whether a running node applies a change of this parameter. */
    public static boolean isReloadable(String name) {
        return (NAMES.contains(name) && !AT_SERVER_START.contains(name) && !AT_SESSION_START.contains(name))
                || RELOADED_BY_LIBRARY.matcher(name).matches();
    }

    /** Whether the parameter can change what a statement means or returns, or whether it may run. */
    public static boolean isSessionDefault(String name) {
        return AT_SESSION_START.contains(name) || OTHER_SESSION_DEFAULTS.contains(name);
    }
}
