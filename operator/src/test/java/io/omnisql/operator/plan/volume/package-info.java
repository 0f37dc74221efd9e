/** Tests of {@code plan.volume}. */
@NullMarked
package io.omnisql.operator.plan.volume;

import org.jspecify.annotations.NullMarked;
