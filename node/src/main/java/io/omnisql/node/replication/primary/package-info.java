/** The node as the synchronous standby of its own PostgreSQL: it moves the primary's WAL into the log and acknowledges what is decided. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.replication.primary;
