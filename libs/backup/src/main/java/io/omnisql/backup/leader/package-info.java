/**
 * What the leader does for backups during one term: it archives the WAL, runs base backups and verifications, and applies the retention.
 * All lasting state is in the archive, so the next leader continues from there. {@link io.omnisql.backup.leader.Cluster} is all that it
 * needs of the node.
 */
@org.jspecify.annotations.NullMarked
package io.omnisql.backup.leader;
