package io.omnisql.node.api.insights;

import io.omnisql.admin.SessionList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The statistics of the whole cluster, as JSON for the console and the admin API. Times are milliseconds since 1970. A gap is a sentence
 * that says what is missing or uncertain.
 *
 * @param nodes those that have answered
 * @param gaps the nodes that have not; they concern all sections
 * @param databases those that the report covers
 */
public record InsightsReport(
        long time,
        List<Node> nodes,
        List<String> gaps,
        List<String> databases,
        Statements statements,
        Section<Index> indexes,
        Section<Table> tables,
        Section<SessionList.PinCount> pins) {

    /** A node, and since when it counts statements; null if it does not. */
    public record Node(long id, boolean primary, @Nullable Long statementsSince) {}

    /** The most important entries, and what else a reader must know. */
    public record Section<T>(List<T> entries, List<String> gaps) {}

    /**
     * The statements that lead by total time, by mean time or by calls, in the order of their total time.
     *
     * @param calls of all statements that the viewer may see, like {@code totalMillis}
     * @param hidesRoles whether PostgreSQL hides statements of other roles from the viewer
     */
    public record Statements(
            List<Statement> entries, List<String> gaps, long calls, double totalMillis, boolean hidesRoles) {}

    /** The sums of a statement of one role in one database. Its times are those of the execution. */
    public record Statement(
            String id,
            String database,
            String role,
            String text,
            boolean cut,
            long calls,
            double totalMillis,
            double maxMillis,
            long rows,
            long blocksHit,
            long blocksRead,
            List<Share> nodes) {}

    /** One node's part of a statement's sums. */
    public record Share(long node, long calls, double totalMillis) {}

    /**
     * An index that no node which answered has scanned.
     *
     * @param unused whether all nodes have answered, and have counted for long enough
     * @param countedSeconds the shortest time for which one of them has counted the scans of this index
     */
    public record Index(String database, String name, String table, long bytes, boolean unused, long countedSeconds) {}

    /** A table that is past a threshold of autovacuum. {@code vacuumedAt} is null if the primary has not counted a vacuum. */
    public record Table(
            String database,
            String name,
            long liveRows,
            long deadRows,
            long transactionIdAge,
            boolean needsFreezing,
            @Nullable Long vacuumedAt,
            boolean autovacuum) {}
}
