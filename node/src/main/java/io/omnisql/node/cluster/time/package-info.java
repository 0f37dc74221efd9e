/** Compares the clocks of the members, so that one wrong clock deletes nothing and delays no work. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.cluster.time;
