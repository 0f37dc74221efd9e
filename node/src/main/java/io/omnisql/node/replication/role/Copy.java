package io.omnisql.node.replication.role;

import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.wal.WalEnd;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What this node knows about its copy of the database. It is on disk before the step that it describes.
 *
 * @param creator for {@link Kind#OWN}: the creator of the folder's timeline
 * @param promotedAt for {@link Kind#OWN}: the end of the log at the promotion; timeline and position are 0 after initdb
 */
public record Copy(
        Kind kind, @Nullable UUID creator, @Nullable WalEnd promotedAt) {
    /** No usable data. */
    public static final Copy MISSING = new Copy(Kind.MISSING, null, null);

    /** No usable data, in a cluster that begins with the data of another node. */
    public static final Copy AWAITED = new Copy(Kind.AWAITED, null, null);

    /** Data with decided WAL only. */
    public static final Copy STANDBY = new Copy(Kind.STANDBY, null, null);

    /** Data from a snapshot, a rewind or a major upgrade. */
    public static final Copy FOREIGN = new Copy(Kind.FOREIGN, null, null);

    /** The kinds of copies. */
    public enum Kind {
        /** There are no data, or they are damaged or have diverged. */
        MISSING,
        /** There are no usable data, and the cluster had data before its log began, so initdb must not create them. */
        AWAITED,
        /** All WAL of the data is decided, and durable in this node's log. */
        STANDBY,
        /** The data come from another node, perhaps from the primary. They count once all their WAL is decided. */
        FOREIGN,
        /** The data are, were or are about to be the primary's. They may have undecided WAL. */
        OWN
    }

    /** The copy of a node that is about to promote its standby at this point, or that has run initdb. */
    public static Copy own(UUID creator, LogPoint point) {
        return new Copy(Kind.OWN, creator, new WalEnd(point.timeline(), point.end()));
    }

    /**
     * Whether these data may go on as the primary without a promotion: they have created the log's last timeline, or the log still ends
     * where they were promoted.
     */
    public boolean mayContinue(LogPoint point) {
        return kind == Kind.OWN
                && (new WalEnd(point.timeline(), point.end()).equals(promotedAt)
                        || (!point.timelines().isEmpty()
                                && point.timelines().getLast().creator().equals(creator)));
    }

    /**
     * Whether the log can tell if the WAL of these data is decided. Another promotion may have chosen the id of a timeline that the log
     * lacks.
     */
    public boolean isComparableWith(LogPoint point) {
        return creator == null ? kind == Kind.FOREIGN : point.hasTimelineOf(creator);
    }

    /** Whether a node with these data may run the primary. Any node may create the data of a new cluster, unless another has. */
    public boolean mayLead(LogPoint point) {
        return kind == Kind.STANDBY
                || mayContinue(point)
                || (point.timelines().isEmpty() && kind != Kind.AWAITED && kind != Kind.FOREIGN);
    }
}
