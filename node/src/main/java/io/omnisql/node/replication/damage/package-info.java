/** Finds damage in this node's copy of the database: wrong checksums, missing files, and pages that only other members have. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.replication.damage;
