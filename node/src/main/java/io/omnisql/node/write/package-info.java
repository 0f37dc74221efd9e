/** Executes writes as transactions for clients that have no PostgreSQL session on this node. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.write;
