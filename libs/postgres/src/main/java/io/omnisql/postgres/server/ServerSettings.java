package io.omnisql.postgres.server;

import io.omnisql.base.settings.ParameterCatalog;
import io.omnisql.base.settings.PostgresVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Writes PostgreSQL's configuration files. They are replaced at every start, because the data may come from another node. A promotion
 * needs no change that takes a restart.
 *
 * @param isSmall whether PostgreSQL must fit into a container with little memory and a small volume
 * @param canCountStatements whether the installation has pg_stat_statements
 * @param chosen the administrator's settings; they override the node's values
 */
record ServerSettings(
        PostgresVersion version,
        DataFolder files,
        Path socketFolder,
        int clientConnectionsMax,
        boolean isSmall,
        boolean logsClientData,
        boolean canCountStatements,
        Map<String, String> chosen) {
    static final String STATEMENT_COUNTERS = "pg_stat_statements";

    /** Number of the node's own sessions, in addition to those of clients. */
    private static final int INTERNAL_SESSIONS = 64;

    private static final Set<String> APPLIED_BY_THE_NODE =
            Set.of(PostgresParameters.SLOT_SIZE, ClientLog.CONNECTIONS, ClientLog.DISCONNECTIONS);
    private static final int PREPARED_TRANSACTIONS_MAX = 200;
    private static final String SLOTS = "max_replication_slots";
    private static final String SLOTS_DEFAULT = "10";
    private static final String ORIGINS = "max_active_replication_origins";
    private static final String TRACK = "pg_stat_statements.track";
    private static final String TUNING_FILE = "commit-delay.conf";

    /** Checkpoints remove no WAL, and subscriptions confirm no rows unless their publisher demands an answer. */
    private static final String WHILE_UNDECIDED = "wal_keep_size = 1TB\nwal_receiver_status_interval = 0\n";

    /** The libpq connection string of the socket with this port. */
    static String connection(Path socketFolder, int port) {
        String host = socketFolder.toString().replace("\\", "\\\\").replace("'", "\\'");
        return "host='" + host + "' port=" + port + " user=" + Names.SUPERUSER + " dbname="
                + Names.MAINTENANCE_DATABASE;
    }

    boolean hasLogicalWal() {
        return Internals.of(version).needsLogicalWal() || "logical".equalsIgnoreCase(chosen.get("wal_level"));
    }

    ServerSettings with(Map<String, String> parameters) {
        return new ServerSettings(
                version,
                files,
                socketFolder,
                clientConnectionsMax,
                isSmall,
                logsClientData,
                canCountStatements,
                Map.copyOf(parameters));
    }

    LogParameters log() {
        return new LogParameters(chosen, logsClientData);
    }

    /** The node's and the administrator's settings. */
    Map<String, String> values() {
        Map<String, String> ofLog = log().ofServer();
        var values = new LinkedHashMap<>(ofLog); // First, so that the objections to other values have a header.
        putGeneral(values);
        putReplication(values);
        if (canCountStatements && !chosen.containsKey(PostgresParameters.LIBRARIES)) {
            putStatementCounters(values);
        }
        values.putAll(chosen);
        if (hasLogicalWal()) { // The anchor takes no slot away from clients.
            values.put(SLOTS, Integer.toString(Integer.parseInt(chosen.getOrDefault(SLOTS, SLOTS_DEFAULT)) + 1));
        }
        if (!ParameterCatalog.missingIn(version)
                .contains(ORIGINS)) { // Before 18, the limit of slots was also this one.
            int slots = Integer.parseInt(values.getOrDefault(SLOTS, SLOTS_DEFAULT));
            values.putIfAbsent(ORIGINS, Integer.toString(Math.max(slots, Integer.parseInt(SLOTS_DEFAULT))));
        }
        int clients = PostgresParameters.connectionsMax(chosen).orElse(clientConnectionsMax);
        values.put(PostgresParameters.CONNECTIONS, Integer.toString(clients + INTERNAL_SESSIONS));
        values.keySet().removeAll(APPLIED_BY_THE_NODE);
        values.putAll(ofLog);
        return values;
    }

    /** The text of postgresql.conf. {@code overrides} take precedence over all other settings. */
    String text(Map<String, String> overrides) {
        var values = new LinkedHashMap<>(values());
        values.putAll(overrides);
        values.put("include_if_exists", TUNING_FILE);
        return lines(values);
    }

    /** Writes only postgresql.conf. */
    void writeParameters(Map<String, String> overrides) throws IOException {
        files.write("postgresql.conf", text(overrides));
    }

    /** Writes all files. */
    void write(Map<String, String> overrides) throws IOException {
        writeParameters(overrides);
        files.write("postgresql.auto.conf", "");
        files.write("pg_hba.conf", """
                # Only the node itself reaches the folder of the unix socket; it has checked who its clients are.
                local all         all trust
                local replication all trust
                """);
    }

    /** Writes the settings that change while a primary runs. They take precedence over all others. */
    void write(PrimaryTuning tuning) throws IOException {
        String delay = "commit_delay = " + TimeUnit.MICROSECONDS.convert(tuning.commitDelay()) + "\n";
        files.write(TUNING_FILE, tuning.keepsAllWal() ? delay + WHILE_UNDECIDED : delay);
    }

    private void putGeneral(Map<String, String> values) {
        values.put("listen_addresses", ""); // Clients must connect to the node.
        values.put("port", Integer.toString(PostgresServer.PORT));
        values.put("unix_socket_directories", '"' + socketFolder.toString().replace("\"", "\"\"") + '"');
        values.put("unix_socket_permissions", "0700");
        // A standby refuses to run with lower values of these four, or of max_connections, than its primary has.
        values.put("max_prepared_transactions", Integer.toString(PREPARED_TRANSACTIONS_MAX));
        values.put("max_worker_processes", "8");
        values.put("max_wal_senders", "10");
        values.put(
                "max_locks_per_transaction",
                Integer.toString(Internals.of(version).locksPerTransaction()));
        values.put("superuser_reserved_connections", "16");
        if (isSmall) {
            values.put("shared_buffers", "64MB");
            values.put("max_wal_size", "512MB");
        }
        values.put("temp_file_limit", Long.toString(new TemporaryFiles(files).defaultLimitKib()));
        values.put("fsync", "on");
        values.put("password_encryption", "scram-sha-256");
        // After a crash recovery undecided commits are visible, so only the node may start PostgreSQL.
        values.put("restart_after_crash", "off");
        values.put("allow_alter_system", "off");
        values.put("jit", "off");
        // An installed 19 would choose lz4, which the embedded binaries cannot read.
        values.put("default_toast_compression", "pglz");
        values.put("timezone", "UTC");
        values.put("log_timezone", "UTC");
        values.put("datestyle", "ISO, MDY");
        values.put("default_text_search_config", "pg_catalog.english");
    }

    /**
     * Counting slows short writes, so the library waits until one parameter turns it on, which needs no restart. An administrator who
     * lists the library gets PostgreSQL's defaults instead.
     */
    private void putStatementCounters(Map<String, String> values) {
        boolean counts = !chosen.getOrDefault(TRACK, "none").equalsIgnoreCase("none");
        values.put(PostgresParameters.LIBRARIES, STATEMENT_COUNTERS);
        values.put(TRACK, "none");
        values.put("pg_stat_statements.track_utility", "off"); // It would keep the password of CREATE ROLE.
        // The value regress is like auto, but the output of EXPLAIN VERBOSE stays the same.
        values.put("compute_query_id", counts ? "regress" : "off");
    }

    private void putReplication(Map<String, String> values) {
        values.put("wal_level", hasLogicalWal() ? "logical" : "replica");
        values.put("synchronous_standby_names", PostgresServer.SYNCHRONOUS_STANDBY);
        values.put("wal_keep_size", "32MB"); // Covers the moment between a promotion and the creation of the slot.
        values.put("wal_sender_timeout", "0"); // Without a majority the node stops reading, for any length of time.
        // WalThrottle cannot slow a large write to less than ten times this much a second.
        values.put("wal_buffers", "1MB");
        values.put("primary_conninfo", connection(socketFolder, PostgresServer.SOURCE_PORT));
        values.put("wal_retrieve_retry_interval", "20ms");
        values.put("wal_receiver_status_interval", "1s");
        values.put("hot_standby_feedback", "on");
    }

    private static String lines(Map<String, String> values) {
        return values.entrySet().stream()
                .map(entry -> entry.getKey() + " = '"
                        + entry.getValue()
                                .replace("\\", "\\\\")
                                .replace("'", "''")
                                .replace("\n", "\\n") + "'\n")
                .collect(Collectors.joining("", "# Written by the node at every start.\n", ""));
    }
}
