package io.omnisql.node.replication;

/** What this node's PostgreSQL does. */
public enum Activity {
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
