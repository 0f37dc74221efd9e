package io.omnisql.node.replication.slots;

import io.omnisql.node.replication.wal.Lsn;
import io.omnisql.postgres.jdbc.Queries;
import io.omnisql.session.cluster.WatchedWrite;
import java.io.IOException;

/**
 * A replication origin that carries the floor while the {@link SlotTable} cannot be written. Its position reaches all nodes with the WAL,
 * and changes without a transaction id. It has a position only during that time, because that takes one of PostgreSQL's places for origins.
 */
record FloorOrigin(Queries queries) {
    private static final String NAME = "omnisql_floor";

    private static final String POSITION =
            "SELECT coalesce(max(remote_lsn) - '0/0', 0) FROM pg_replication_origin_status WHERE external_id = ?";

    private static final String ADVANCE =
            "SELECT pg_replication_origin_advance(roname, ?::pg_lsn) FROM pg_replication_origin WHERE roname = ?";

    private static final String DROP = """
            SELECT pg_replication_origin_drop(roname) FROM pg_replication_origin, set_config('synchronous_commit', 'local', true)
            WHERE roname = ?""";

    private static final String CREATE = """
            SELECT pg_replication_origin_create(?) FROM set_config('synchronous_commit', 'local', true)
            WHERE pg_replication_origin_oid(?) IS NULL""";

    /** Slots that the table has before this position cannot be restored; 0 if the table holds as it is. */
    long position() throws IOException {
        return queries.single(POSITION, row -> row.getLong(1), NAME);
    }

    /** Durably advances the position to this floor, or for 0 beyond all slots. Returns false if the origin does not exist. */
    boolean advance(long floor) throws IOException {
        long wanted = floor != 0
                ? floor
                : queries.single("SELECT pg_current_wal_insert_lsn() - '0/0' + 1", row -> row.getLong(1));
        boolean exists = !queries.list(ADVANCE, _ -> true, Lsn.text(Math.max(wanted, position())), NAME)
                .isEmpty();
        if (exists) {
            queries.execute("SELECT pg_logical_emit_message(false, ?, ''::text, true)", WatchedWrite.PREFIX);
        }
        return exists;
    }

    /** After a write of the table: leaves the origin without a position, or removes it. Needs a transaction id for either change. */
    void reset(boolean isNeeded) throws IOException {
        if (!isNeeded || position() != 0) {
            queries.execute(DROP, NAME);
        }
        if (isNeeded) {
            queries.execute(CREATE, NAME, NAME);
        }
    }
}
