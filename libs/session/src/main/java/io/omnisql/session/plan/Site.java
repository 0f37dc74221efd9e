package io.omnisql.session.plan;

/** A PostgreSQL server that can run a request. */
public enum Site {
    /** The primary, on this node or behind the leader's node. */
    LEADER,
    /** This node's own PostgreSQL while it is a standby. At a gateway, the standby of the member at which the session reads. */
    STANDBY
}
