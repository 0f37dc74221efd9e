/** The node as the primary of its own standby: it serves the decided WAL by PostgreSQL's protocol for streaming replication. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.replication.standby;
