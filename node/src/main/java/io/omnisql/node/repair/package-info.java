/** Compares the tables of all nodes in the background, and replaces this node's data if they differ from those of the majority. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.repair;
