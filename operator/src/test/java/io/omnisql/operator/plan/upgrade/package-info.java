/** Tests of {@code plan.upgrade}. */
@NullMarked
package io.omnisql.operator.plan.upgrade;

import org.jspecify.annotations.NullMarked;
