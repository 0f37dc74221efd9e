/** Decides with the help of PostgreSQL's catalog which writes every node can execute by itself. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.planning;
