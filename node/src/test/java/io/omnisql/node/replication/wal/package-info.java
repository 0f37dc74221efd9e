/** Tests on the WAL of a real PostgreSQL. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.replication.wal;
