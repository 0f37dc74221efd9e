/** Tests of {@code plan.migration}. */
@NullMarked
package io.omnisql.operator.plan.migration;

import org.jspecify.annotations.NullMarked;
