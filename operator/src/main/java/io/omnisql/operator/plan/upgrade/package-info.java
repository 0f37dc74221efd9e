/** Plans a major upgrade of PostgreSQL, and computes its status. */
@NullMarked
package io.omnisql.operator.plan.upgrade;

import org.jspecify.annotations.NullMarked;
