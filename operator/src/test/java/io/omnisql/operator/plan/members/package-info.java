/** Tests of {@code plan.members}. */
@NullMarked
package io.omnisql.operator.plan.members;

import org.jspecify.annotations.NullMarked;
