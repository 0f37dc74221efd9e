/** Tests of {@code plan.status}. */
@NullMarked
package io.omnisql.operator.plan.status;

import org.jspecify.annotations.NullMarked;
