/** Admits new machines to a cluster that {@code omnisql init} has created. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.api.join;
