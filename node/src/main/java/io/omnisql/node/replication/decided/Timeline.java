package io.omnisql.node.replication.decided;

import java.util.UUID;

/**
 * One of PostgreSQL's timelines. It ends where the next one starts.
 *
 * @param start the end of the previous timeline; for the first one, the record with which the log begins
 * @param creator identifies the promotion or initdb that created it. Only that data folder may continue it
 * @param systemId PostgreSQL's system identifier, the same for all timelines of a cluster
 */
public record Timeline(int id, long start, UUID creator, long systemId) {}
