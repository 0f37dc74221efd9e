package io.omnisql.operator.dependent.desired;

/** Container ports of a node. */
public final class Ports {
    /** SQL over the PostgreSQL protocol. */
    public static final int SQL = 5432;

    /** SQL over HTTP. */
    public static final int HTTP = 8080;

    /** Replication between nodes. */
    public static final int PEER = 7000;

    /** Membership, health and metrics. */
    public static final int ADMIN = 9000;

    /** SQL through PgBouncer. */
    public static final int POOLER = 6432;

    /** Metrics from the queries of the spec. */
    public static final int QUERIES = 9187;

    private Ports() {}
}
