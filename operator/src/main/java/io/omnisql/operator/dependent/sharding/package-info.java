/** The objects of a sharded database: its routers, and the clusters of its groups. */
@NullMarked
package io.omnisql.operator.dependent.sharding;

import org.jspecify.annotations.NullMarked;
