package io.omnisql.router.code;

/** Something in a text whose result depends on the server that runs it. */
public enum Feature {
    /** ctid or tableoid. */
    ROW_ADDRESS,
    /** xmin, xmax, cmin or cmax. */
    ROW_VERSION,
    /** ONLY before a table. */
    ONLY,
    /** TABLESAMPLE, which PostgreSQL ignores for foreign partitions. */
    SAMPLE,
    /** SKIP LOCKED or NOWAIT. */
    NO_WAIT,
    /** OVERRIDING USER VALUE. */
    IGNORED_IDENTITY,
    /** A system catalog, the database's name, or the state of a sequence. */
    CATALOG,
    /** A test of relkind for tables or indexes that leaves partitioned ones out. */
    UNPARTITIONED_KIND,
    /** A conversion between the name of an object and its id, such as regclass. */
    OBJECT_NAME,
    /** An object id as a number: a cast, or a table with such a column. */
    OBJECT_NUMBER,
    /** A column of a sharded table in which triggers store the object ids of their groups. */
    GROUP_OBJECT_NUMBER,
    /** The time at which the transaction has begun, as a value. */
    TIME,
    /** That time in a condition. */
    TIME_CONDITION,
    /** A value from that time minus something. */
    PAST_TIME,
    /** A condition with that time minus a constant of an hour or more. */
    PAST_CONDITION,
    /** current_date. */
    DATE,
    /** A later time, such as clock_timestamp(). */
    CLOCK,
    /** A trigger's variable for its table, outside of RAISE and pg_partition_root. */
    TRIGGER_TABLE,
    /** Such a variable in pg_partition_root. */
    TRIGGER_ROOT,
    /** nextval in a default of a sharded table. Each group has values for it. */
    SHARDED_DEFAULT,
    /** Any other nextval. */
    NEXT_VALUE,
    /** currval or lastval. */
    LAST_VALUE,
    /** setval. */
    SET_VALUE,
    /** setseed. */
    SEED,
    /** A function whose values follow the seed. */
    RANDOM,
    /** Advisory locks or large objects, which all clients must have in the same group. */
    FIRST_GROUP,
    /** An advisory lock that outlasts its transaction. */
    SESSION_LOCK,
    TABLE_LOCK,
    /** FOR UPDATE, FOR SHARE and their weaker forms. */
    ROW_LOCK,
    NOTIFY,
    /** LISTEN within code. */
    LISTEN,
    /** pg_listening_channels, or UNLISTEN within code. */
    CHANNELS,
    /** pg_export_snapshot. */
    SNAPSHOT_EXPORT,
    /** A function that creates, reads or drops a replication slot. */
    REPLICATION_SLOT,
    /** The id of the transaction, or its snapshot. */
    TRANSACTION_ID,
    /** A change of a setting until the end of the transaction. */
    LOCAL_SETTING,
    /** A change of a setting that may outlast the transaction. */
    SESSION_SETTING,
    /** A cursor or a deferrable trigger, whose code can run after the statement. */
    DEFERRED,
    /** A change of roles, privileges, owners or the database that event triggers may miss. */
    ROLES,
    /** CREATE, ALTER, DROP or COMMENT within code. */
    DEFINITION,
    /** CREATE or ALTER in a computed text, other than CREATE of a temporary object or of an index that is not unique. */
    COMPUTED_DEFINITION,
    /** ALTER INDEX or ALTER SEQUENCE within code, other than RENAME. */
    ALTERS_INDEX_OR_SEQUENCE,
    /** EXPLAIN ANALYZE of a CREATE or SELECT INTO within code, which fires no event triggers. */
    EXPLAINED_DEFINITION,
    /** CREATE of a temporary object. */
    TEMPORARY,
    /** A function that is SECURITY DEFINER or has a SET clause. */
    OWN_CONTEXT,
    /** A VOLATILE function, which sees the writes of the statement that calls it. */
    VOLATILE,
    /** A trigger FOR EACH STATEMENT. */
    STATEMENT_TRIGGER,
    /** Any EXCEPTION clause. */
    HANDLER,
    /** WHEN OTHERS. */
    CATCH_ALL,
    /** A handler that names an error which DDL can get only because its table is partitioned. */
    CATCH_PARTITIONING,
    /** A handler that names the error for a missing privilege. */
    CATCH_DENIAL,
    /** A handler that names any other error about objects. Those of the router's PostgreSQL differ from the client's. */
    CATCH_OBJECTS,
    /** A handler that names the error of a check, or its class. A row without a shard key gets that error too. */
    CATCH_CHECK,
    /** A handler that names the error of a foreign key, or its class. */
    CATCH_FOREIGN_KEY,
    /** Likewise for a unique or an exclusion constraint. */
    CATCH_DUPLICATE,
    /** A BEFORE INSERT trigger that may set the shard key. */
    KEY_TRIGGER,
    /** A handler that names the error of the guards. */
    CATCH_GUARDS,
    /** A handler that uses a name from GET STACKED DIAGNOSTICS. */
    ERROR_FIELDS,
    /** One that uses a name which, after a violation in a sharded table, is that of a range. */
    VIOLATION_NAMES,
    /** One that compares the message of a violation with strings. */
    VIOLATION_MESSAGE,
    GROUP_BY,
    /** FETCH or MOVE in code, in any direction but that of the next rows. */
    BACKWARD_FETCH,
    /** INSERT, UPDATE, DELETE, MERGE or COPY FROM. */
    WRITE,
    /** EXECUTE of a computed text, which may name any table. */
    DYNAMIC,
    /** Such an EXECUTE in stored code, whose caller may give the whole command. */
    COMPUTED_COMMAND;

    /** Whether it matters only together with a table or another feature. */
    boolean isHarmlessAlone() {
        return switch (this) {
            case HANDLER,
                    STATEMENT_TRIGGER,
                    CATCH_ALL,
                    CATCH_OBJECTS,
                    CATCH_PARTITIONING,
                    CATCH_DENIAL,
                    CATCH_CHECK,
                    CATCH_FOREIGN_KEY,
                    CATCH_DUPLICATE,
                    CATCH_GUARDS,
                    ERROR_FIELDS,
                    VIOLATION_NAMES,
                    VIOLATION_MESSAGE,
                    OBJECT_NAME,
                    OWN_CONTEXT,
                    VOLATILE,
                    TIME,
                    CLOCK,
                    DATE,
                    TIME_CONDITION,
                    PAST_TIME,
                    PAST_CONDITION,
                    RANDOM -> true;
            default -> false;
        };
    }
}
