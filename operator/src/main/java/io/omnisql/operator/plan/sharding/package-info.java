/** Plans the groups of a sharded database, and computes its status. */
@NullMarked
package io.omnisql.operator.plan.sharding;

import org.jspecify.annotations.NullMarked;
