package io.omnisql.node.postgres;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Writes PostgreSQL's configuration files. They are replaced at every start, because the data folder may come from another node's
 * snapshot.
 *
 * @param special settings of this kind of instance or this node; they override the common ones
 */
record ServerSettings(ClusterFolder cluster, Path socketFolder, int clientConnectionsMax, Map<String, String> special) {
    /** Number of the node's own sessions, in addition to those of clients: applier, readers, analysis, supervision, snapshots. */
    private static final int INTERNAL_SESSIONS = 64;

    /** Part of the socket's name; PostgreSQL does not listen on a TCP port. */
    private static final int PORT = 5432;

    /** For an embedded PostgreSQL, which writes its log to files. */
    static ServerSettings of(EmbeddedPostgres.Settings settings, ClusterFolder cluster) {
        var special = new LinkedHashMap<String, String>();
        special.put("logging_collector", "on");
        special.put("log_directory", "../" + cluster.log().getFileName()); // Relative to the data folder.
        special.put("log_filename", "postgresql-%a.log"); // PostgreSQL overwrites each weekday's file after a week.
        special.put("log_truncate_on_rotation", "on");
        special.put("log_rotation_age", "1d");
        special.put("log_rotation_size", "0");
        special.putAll(settings.extra());
        return new ServerSettings(cluster, settings.socketFolder(), settings.clientConnectionsMax(), special);
    }

    /** For an external PostgreSQL, which writes its log to the container's output. */
    static ServerSettings of(ExternalPostgres.Settings settings, ClusterFolder cluster) {
        var special = new LinkedHashMap<String, String>();
        special.put("logging_collector", "off");
        special.put("log_destination", "stderr");
        special.putAll(settings.extra());
        return new ServerSettings(cluster, settings.socketFolder(), settings.clientConnectionsMax(), special);
    }

    void write() throws IOException {
        cluster.write("postgresql.conf", lines(values()));
        cluster.write("postgresql.auto.conf", "");
        cluster.write("pg_hba.conf", """
                # Only the node itself reaches the folder of the unix socket; it has checked who its clients are.
                local all         all trust
                local replication %s trust
                """.formatted(EmbeddedPostgres.SUPERUSER));
    }

    private Map<String, String> values() {
        var values = new LinkedHashMap<String, String>();
        values.put("listen_addresses", ""); // Clients must connect to the node: writes go through its log.
        values.put("port", Integer.toString(PORT));
        values.put("unix_socket_directories", socketFolder.toString());
        values.put("unix_socket_permissions", "0700");
        values.put("max_connections", Integer.toString(clientConnectionsMax + INTERNAL_SESSIONS));
        // The node prepares every transaction with isolation level SERIALIZABLE.
        values.put(
                "max_prepared_transactions",
                Integer.toString(
                        clientConnectionsMax + INTERNAL_SESSIONS + PostgresInstance.PREPARED_TRANSACTIONS_MAX));
        values.put("superuser_reserved_connections", "16");
        values.put("shared_buffers", "64MB");
        values.put("wal_level", "logical");
        values.put("max_wal_senders", "8");
        // Also the number of replication origins that the node's sessions can use.
        values.put("max_replication_slots", "32");
        // PostgreSQL invalidates a slot that needs more of its log; change capture then starts again.
        values.put("max_slot_wal_keep_size", "4GB");
        values.put("max_wal_size", "512MB");
        values.put("fsync", "on");
        values.put("password_encryption", "scram-sha-256");
        // After the crash of a backend, asynchronous commits may be lost. The node must notice this, so PostgreSQL must
        // not restart by itself.
        values.put("restart_after_crash", "off");
        values.put("allow_alter_system", "off");
        values.put("jit", "off");
        values.put("synchronize_seqscans", "off");
        values.put("timezone", "UTC");
        values.put("datestyle", "ISO, MDY");
        values.put("lc_messages", "C");
        values.put("default_text_search_config", "pg_catalog.english");
        values.put("log_timezone", "UTC");
        // Clients get the errors of their statements. In the log they would only expose clients' data.
        values.put("log_min_messages", "log");
        values.putAll(special);
        // Parameters of the node's own statements contain its tokens, so no setting may make PostgreSQL log parameters.
        values.put("log_parameter_max_length", "0");
        values.put("log_parameter_max_length_on_error", "0");
        return values;
    }

    private static String lines(Map<String, String> values) {
        return values.entrySet().stream()
                .map(entry -> entry.getKey() + " = '" + entry.getValue().replace("'", "''") + "'\n")
                .collect(Collectors.joining("", "# Written by the node at every start.\n", ""));
    }

    /** The path of the socket. Throws {@link IOException} if it is longer than 107 bytes. */
    Path socketPath() throws IOException {
        Path path = socketFolder.resolve(".s.PGSQL." + PORT);
        if (path.toString().getBytes(java.nio.charset.StandardCharsets.UTF_8).length > 107) {
            throw new IOException("The path of PostgreSQL's socket is longer than 107 bytes: " + path);
        }
        return path;
    }
}
