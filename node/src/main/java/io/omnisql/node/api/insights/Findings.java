package io.omnisql.node.api.insights;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One node's answer to a {@link Question}, as JSON. A later version may add fields. Times are milliseconds since 1970.
 *
 * @param links the nodes to which it is connected
 */
@JsonIgnoreProperties(ignoreUnknown = true)
record Findings(boolean primary, List<Long> links, Statements statements, List<Database> databases, List<Text> texts) {

    /**
     * What pg_stat_statements has counted.
     *
     * @param since null if it cannot be read
     * @param hidesRoles whether it has statements that the role may not see
     * @param problem why statements are missing, and what to do
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Statements(
            @Nullable Long since,
            List<Counters> counters,
            boolean hidesRoles,
            @Nullable String problem) {
        static final Statements NONE = new Statements(null, List.of(), false, null);

        static Statements missing(String problem) {
            return new Statements(null, List.of(), false, problem);
        }
    }

    /** The counters of a statement of one role in one database. Its id is the same at all nodes. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Counters(
            String id, long calls, double totalMillis, double maxMillis, long rows, long blocksHit, long blocksRead) {}

    /** A statement as pg_stat_statements keeps it, with placeholders for its constants. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Text(String id, String database, String role, String text, boolean cut) {}

    /**
     * The statistics of a database.
     *
     * @param countedSeconds for how long scans have been counted without a reset
     * @param overdue only the primary knows these
     * @param problem why the statistics are missing
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Database(
            String name,
            long countedSeconds,
            List<Index> unscanned,
            List<Table> overdue,
            @Nullable String problem) {
        static Database missing(String name, String problem) {
            return new Database(name, 0, List.of(), List.of(), problem);
        }
    }

    /** Names are qualified and quoted. The age counts from the last time that the index was built. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Index(long oid, String name, String table, long bytes, long ageSeconds) {}

    /** The name is qualified and quoted. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Table(
            String name,
            long liveRows,
            long deadRows,
            long transactionIdAge,
            boolean needsFreezing,
            @Nullable Long vacuumedAt,
            boolean autovacuum) {}
}
