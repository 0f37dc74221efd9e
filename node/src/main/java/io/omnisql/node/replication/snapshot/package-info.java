/**
 * Snapshots: base backups of a node's PostgreSQL, with the point from which the log continues them. A node fetches one when it has no
 * usable data, or when the other members have trimmed entries that it needs.
 */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.replication.snapshot;
