package io.omnisql.node.replication.simulation;

/** PostgreSQL from one start to its end or its promotion. */
sealed interface PostgresRun permits PrimaryRun, StandbyRun {
    /** Does a few milliseconds of work. */
    void advance();

    /** Ends at once; only the data folder remains. */
    void crash();
}
