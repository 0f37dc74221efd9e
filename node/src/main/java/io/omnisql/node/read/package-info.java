/** Executes reads for clients that have no PostgreSQL session on this node. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.read;
