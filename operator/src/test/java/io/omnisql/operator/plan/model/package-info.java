/** Tests of {@code plan.model}. */
@NullMarked
package io.omnisql.operator.plan.model;

import org.jspecify.annotations.NullMarked;
