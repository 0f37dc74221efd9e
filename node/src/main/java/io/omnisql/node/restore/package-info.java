/** Restores a backup: as the data of a new cluster, or into a scratch folder to verify it. PostgreSQL does the recovery. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.restore;
