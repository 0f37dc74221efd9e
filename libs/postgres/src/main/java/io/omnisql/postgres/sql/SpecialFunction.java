package io.omnisql.postgres.sql;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The functions of PostgreSQL and of well-known extensions for which it matters in which session they run, apart from set_config. Nodes
 * and routers each decide in one switch what a kind means for them.
 */
public enum SpecialFunction {
    /** Takes an advisory lock that outlasts the transaction. */
    SESSION_LOCK("pg_advisory_lock pg_advisory_lock_shared pg_try_advisory_lock pg_try_advisory_lock_shared"),
    TRANSACTION_LOCK(
            "pg_advisory_xact_lock pg_advisory_xact_lock_shared pg_try_advisory_xact_lock pg_try_advisory_xact_lock_shared"),
    UNLOCK("pg_advisory_unlock pg_advisory_unlock_shared pg_advisory_unlock_all"),
    LARGE_OBJECT("""
            lo_close lo_creat lo_create lo_export lo_from_bytea lo_get lo_import lo_lseek lo_lseek64 lo_open lo_put lo_tell lo_tell64
            lo_truncate lo_truncate64 lo_unlink loread lowrite"""),
    /** Runs a query, or reads a table, that it gets as an argument. */
    DYNAMIC_SQL("""
            query_to_xml table_to_xml schema_to_xml database_to_xml query_to_xml_and_xmlschema table_to_xml_and_xmlschema
            schema_to_xml_and_xmlschema database_to_xml_and_xmlschema ts_stat ts_rewrite"""),
    REPLICATION_SLOT("""
            pg_logical_slot_get_changes pg_logical_slot_get_binary_changes pg_logical_slot_peek_changes pg_logical_slot_peek_binary_changes
            pg_create_logical_replication_slot pg_copy_logical_replication_slot pg_drop_replication_slot pg_replication_slot_advance
            pg_create_physical_replication_slot pg_copy_physical_replication_slot"""),
    SEED("setseed"),
    /** Its values follow the seed. */
    RANDOM("random random_normal"),
    /** Leaves something in the session that cannot be read or copied. */
    HIDDEN_STATE("isn_weak pg_replication_origin_session_setup pg_backup_start"),
    /** Changes a setting for the session. */
    SETTING("set_limit"),
    NEXT_VALUE("nextval"),
    SET_VALUE("setval"),
    LAST_VALUE("currval lastval"),
    PROCESS_ID("pg_backend_pid"),
    /** Returns the id of the transaction, or a snapshot with those of others. */
    TRANSACTION_ID("""
            pg_current_xact_id pg_current_xact_id_if_assigned pg_current_snapshot txid_current txid_current_if_assigned txid_current_snapshot"""),
    TRANSACTION_TIME("now transaction_timestamp"),
    SNAPSHOT_EXPORT("pg_export_snapshot"),
    NOTIFY("pg_notify"),
    CHANNELS("pg_listening_channels");

    private static final Map<String, SpecialFunction> BY_NAME = byName();

    private final String names;

    SpecialFunction(String names) {
        this.names = names;
    }

    /** The kind of the function with this name, without a schema; empty for an ordinary one. */
    public static Optional<SpecialFunction> of(String name) {
        return Optional.ofNullable(BY_NAME.get(name));
    }

    /** Whether the function with this name is of this kind. */
    public boolean has(String name) {
        return BY_NAME.get(name) == this;
    }

    /** The functions of this kind. */
    public Set<String> names() {
        return Set.of(names.split("\\s+", -1));
    }

    private static Map<String, SpecialFunction> byName() {
        Map<String, SpecialFunction> all = new HashMap<>();
        for (SpecialFunction kind : values()) {
            kind.names().forEach(name -> all.put(name, kind));
        }
        return Map.copyOf(all);
    }
}
