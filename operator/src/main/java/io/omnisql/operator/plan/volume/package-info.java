/** Plans the size and the deletion of volumes, and computes their status. */
@NullMarked
package io.omnisql.operator.plan.volume;

import org.jspecify.annotations.NullMarked;
