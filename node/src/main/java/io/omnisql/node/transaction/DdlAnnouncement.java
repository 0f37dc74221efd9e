package io.omnisql.node.transaction;

import io.omnisql.node.sql.SessionSettings;
import java.util.List;

/**
 * The statement by which the node announces a DDL statement in the client's transaction, just before it runs there. The announcement thus
 * has the right place among the row changes, and a rollback to a savepoint removes it.
 */
public final class DdlAnnouncement {
    private static final int BYTEA = 17;
    private static final int TEXT = 25;

    /** Object ids of the parameters: the node's token, and the DDL statement's text. */
    public static final List<Integer> TYPES = List.of(BYTEA, TEXT);

    /** Takes the role and the settings from the session in which it is executed. Defaults count too: ALTER ROLE may have changed them since. */
    public static final String SQL = "SELECT omnisql.announce_definition($1, $2, current_user,"
            + " coalesce(pg_catalog.array_agg(s.name::pg_catalog.text), '{}'),"
            + " coalesce(pg_catalog.array_agg(s.setting), '{}')) FROM pg_catalog.pg_settings s"
            + " WHERE s.context OPERATOR(pg_catalog.=) 'user'"
            + " AND pg_catalog.lower(s.name) OPERATOR(pg_catalog.=) ANY ('{"
            + String.join(",", SessionSettings.VALUE_AFFECTING) + "}'::pg_catalog.text[])";

    private DdlAnnouncement() {}
}
