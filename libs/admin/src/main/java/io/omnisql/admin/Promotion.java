package io.omnisql.admin;

/** Whether a standby cluster shall become a cluster that takes writes. A request can only move to a later constant. */
public enum Promotion {
    /** It keeps following the archive. */
    NONE,
    /** After it has replayed all WAL that the archive has. */
    REQUESTED,
    /** After it has replayed all WAL of the archive or, if that cannot be read any further, the WAL that the node has received. */
    FORCED;

    /** The promotion that a request asks for. */
    public static Promotion of(boolean force) {
        return force ? FORCED : REQUESTED;
    }
}
