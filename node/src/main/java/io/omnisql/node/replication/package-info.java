/**
 * Replicates PostgreSQL's write-ahead log (WAL) through the consensus log. On the leader the node is the synchronous standby of its
 * PostgreSQL, the primary. On every other node it is the source of a hot standby. {@link io.omnisql.session.cluster.Replication} is
 * what client sessions see of it.
 */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.replication;
