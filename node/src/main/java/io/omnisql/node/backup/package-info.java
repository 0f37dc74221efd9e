/**
 * Writes the cluster's archive. The leader stores the decided WAL every second, and has base backups taken, verified and expired. A
 * follower does the copying.
 */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.backup;
