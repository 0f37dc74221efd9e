/** Tests of {@code plan.gateway}. */
@NullMarked
package io.omnisql.operator.plan.gateway;

import org.jspecify.annotations.NullMarked;
