package io.omnisql.node.replication;

import java.util.Optional;

/** What status, readiness and metrics report about replication. Thread-safe; no method blocks. */
public interface ReplicationState {
    /** What this node's PostgreSQL does. */
    enum Activity {
        /** It does not run or does not accept sessions yet. */
        STARTING,
        /** It replays decided WAL and answers reads. */
        STANDBY,
        /** This node leads, and PostgreSQL becomes the primary. */
        PROMOTING,
        /** It executes the clients' transactions. */
        PRIMARY,
        /** Its data are being rewound or replaced by a snapshot. */
        REJOINING
    }

    /** What this node's PostgreSQL does now. */
    Activity activity();

    /** Why this node cannot do its job, for example a full disk or a standby that has stopped replaying; empty if it can. */
    Optional<String> problem();

    /** Whether this node's data allow it to run the primary. */
    boolean canLead();

    /** The last timeline of the decided WAL; 0 in a new cluster. */
    int timeline();

    /** The end of the decided WAL, in bytes. */
    long decidedPosition();

    /** The position, in bytes, up to which this node's PostgreSQL has the decided WAL applied. */
    long appliedPosition();

    /** Number of log entries that this node's PostgreSQL no longer needs after a power failure. */
    long durableAppliedIndex();

    /** Number of reads that wait until they may be executed. */
    int readsWaiting();

    /** Number of watched writes that wait for their result. */
    int writesWaiting();

    /** Number of read indexes requested since the start to measure the staleness of local reads. */
    long stalenessChecks();

    /** Whether data that a snapshot has replaced are still on disk. */
    boolean hasKeptData();
}
