package io.omnisql.postgres.sql;

/** What tells pg_dump from other clients, whatever its application name is. */
public final class PgDump {
    /** A setting that it makes at its start. */
    public static final String RESTRICTION = "restrict_nonsystem_relation_kind";

    /** The simple query with which it does that. */
    public static final String ANNOUNCEMENT =
            "SELECT set_config(name, 'view, foreign-table', false) FROM pg_settings WHERE name = '" + RESTRICTION + "'";

    private PgDump() {}
}
