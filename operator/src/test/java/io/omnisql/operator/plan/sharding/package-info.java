/** Tests of {@code plan.sharding}. */
@NullMarked
package io.omnisql.operator.plan.sharding;

import org.jspecify.annotations.NullMarked;
