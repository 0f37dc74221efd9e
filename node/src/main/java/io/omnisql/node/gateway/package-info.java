/** A gateway serves SQL clients without a database or a log. This package has its view of the cluster, and what members do for it. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.gateway;
