/** Adds up the statistics of the PostgreSQL of all nodes: costly statements with their plans, unused indexes, and tables that need a vacuum. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.api.insights;
