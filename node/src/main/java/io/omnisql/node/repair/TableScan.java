package io.omnisql.node.repair;

import io.omnisql.node.apply.DatabaseBootstrap;
import io.omnisql.node.apply.ResultDigest;
import io.omnisql.node.pgclient.BackendBuffer;
import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.postgres.PostgresInstance;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Computes the checksums of all replicated tables in one MVCC snapshot, while clients keep writing. It reads with {@code COPY table TO},
 * which is not planned: the planner would execute clients' functions in index expressions with the superuser's rights.
 */
final class TableScan implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(TableScan.class);

    /** Stands for the names of all tables. No table has this name, because it lacks a schema. */
    static final String TABLE_LIST = "the list of tables";

    /** An open snapshot keeps VACUUM from removing old rows. */
    static final Duration SCAN_MAX = Duration.ofMinutes(10);

    private static final Duration ANSWER_MAX = Duration.ofSeconds(30);
    private static final Duration CHECK_PERIOD = Duration.ofMillis(100);
    private static final int ROW_BYTES_MAX = 8 << 20;

    private static final String BEGIN = "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY";
    private static final String TABLES = "SELECT format('%I.%I', n.nspname, c.relname) AS name"
            + " FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace"
            + " WHERE c.relkind = 'r' AND c.relpersistence = 'p' AND n.nspname NOT IN ('pg_catalog', 'information_schema', 'omnisql')";

    /** All nodes use the same order. It depends on the slot, so that scans which end early cover different tables. */
    private static final String SHUFFLED_TABLES = "SELECT name FROM (" + TABLES
            + ") t ORDER BY sha256(textsend(name || $1::text)) LIMIT " + TableChecksums.TABLES_MAX;

    private static final String DDL_INDEX =
            "SELECT greatest(definition_index, (SELECT max(definition_index) FROM omnisql.progress)) FROM omnisql.applied";

    /** TRUNCATE gives a table a new file, which looks empty to older snapshots. */
    private static final String HAS_SAME_FILE =
            "SELECT FROM pg_class WHERE oid = $1::regclass AND relfilenode = pg_relation_filenode(oid)";

    private static final String BLOCKED_BY =
            "SELECT FROM pg_locks WHERE NOT granted AND locktype = 'relation' AND $1::int = ANY (pg_blocking_pids(pid))";

    private final PostgresInstance postgres;
    private final long slot;
    private final PostgresSession snapshotHolder;
    private final String snapshotId;
    private final long deadlineNanos = System.nanoTime() + SCAN_MAX.toNanos();
    private @Nullable PostgresSession reader;

    /** Takes the snapshot. The caller must ensure that the log is applied exactly up to the slot meanwhile. */
    TableScan(PostgresInstance postgres, long slot) throws IOException {
        this.postgres = postgres;
        this.slot = slot;
        this.snapshotHolder = DatabaseBootstrap.session(postgres, DatabaseBootstrap.DATABASE);
        try {
            snapshotHolder.execute("SET idle_in_transaction_session_timeout = 0; SET transaction_timeout = 0");
            snapshotHolder.execute(BEGIN);
            this.snapshotId = snapshotHolder.single("SELECT pg_export_snapshot()");
            snapshotHolder.deadline(SCAN_MAX.plus(ANSWER_MAX));
        } catch (IOException e) {
            snapshotHolder.close();
            throw e;
        }
    }

    /**
     * Reads the tables. Skips and logs those that are locked, truncated or have very large rows. Ends after {@link #SCAN_MAX}, and at the
     * first DDL statement, because COPY uses the current catalog.
     */
    TableChecksums run() throws IOException {
        String ddlIndex = snapshotHolder.single(DDL_INDEX);
        List<String> tables = snapshotHolder.rows(SHUFFLED_TABLES, Long.toString(slot)).stream()
                .map(row -> String.valueOf(row[0]))
                .toList();
        Map<String, Long> checksums = new HashMap<>();
        checksums.put(TABLE_LIST, tables.stream().mapToLong(ResultDigest::hash).sum());
        for (String table : tables) {
            Long checksum = tryChecksum(table);
            if (isLate() || !reader().single(DDL_INDEX).equals(ddlIndex)) {
                LOG.infof(
                        "The comparison of tables ends early: slot=%d cause=%s",
                        slot, isLate() ? "time limit" : "DDL statement");
                break;
            }
            if (checksum != null) {
                checksums.put(table, checksum);
            }
        }
        return new TableChecksums(slot, checksums);
    }

    private @Nullable Long tryChecksum(String table) throws IOException {
        PostgresSession session = reader();
        try {
            session.execute(BEGIN + "; SET TRANSACTION SNAPSHOT '" + snapshotId + "'; SET LOCAL statement_timeout = 0");
            session.execute("LOCK TABLE ONLY " + table + " IN ACCESS SHARE MODE NOWAIT");
            if (session.rows(HAS_SAME_FILE, table).isEmpty()) {
                throw new IOException("it was truncated or rewritten");
            }
            long checksum = sumOfRows(session, table);
            session.execute("COMMIT");
            return checksum;
        } catch (IOException e) {
            if (!session.isOpen()) {
                throw e; // PostgreSQL or the node stops.
            }
            LOG.infof("A table is not compared: slot=%d table=%s cause=%s", slot, table, e.getMessage());
            session.close();
            return null;
        }
    }

    /** Adds the hashes of the rows, because their order differs between nodes. */
    private long sumOfRows(PostgresSession session, String table) throws IOException {
        BackendBuffer in = session.in();
        long sum = 0;
        long checkedNanos = System.nanoTime();
        session.out().query("COPY " + table + " TO STDOUT");
        for (char type = session.next(); type != 'Z'; type = session.next()) {
            if (type == 'E') {
                throw in.error();
            }
            if (type == 'd') {
                sum += ResultDigest.hash(in.array(), in.bodyStart(), in.messageEnd());
            }
            if (System.nanoTime() - checkedNanos > CHECK_PERIOD.toNanos()) {
                checkMayContinue(session);
                checkedNanos = System.nanoTime();
            }
        }
        return sum;
    }

    private void checkMayContinue(PostgresSession session) throws IOException {
        if (isLate()) {
            throw new IOException("the time limit is reached");
        }
        if (!snapshotHolder.rows(BLOCKED_BY, Integer.toString(session.pid())).isEmpty()) {
            throw new IOException("a statement waits for its lock");
        }
        session.deadline(ANSWER_MAX);
    }

    private boolean isLate() {
        return System.nanoTime() - deadlineNanos > 0;
    }

    private PostgresSession reader() throws IOException {
        PostgresSession session = reader;
        if (session == null || !session.isOpen()) {
            session = DatabaseBootstrap.session(postgres, DatabaseBootstrap.DATABASE);
            session.in().beforeLarge(TableScan::checkRowSize);
            reader = session;
        }
        session.deadline(ANSWER_MAX);
        return session;
    }

    private static void checkRowSize(int bytes) throws IOException {
        if (bytes > ROW_BYTES_MAX) {
            throw new IOException("a row has more than " + ROW_BYTES_MAX + " bytes");
        }
    }

    @Override
    public void close() {
        snapshotHolder.close();
        if (reader != null) {
            reader.close();
        }
    }
}
