/** The entries of the consensus log, and the rules by which every node derives the same WAL from them. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.replication.decided;
