/** Plans the migration of a cluster from the old engine, and computes its status. */
@NullMarked
package io.omnisql.operator.plan.migration;

import org.jspecify.annotations.NullMarked;
