/** What all plans share: the observed cluster as values, the {@code Action} that a plan returns, and the builder of conditions. */
@NullMarked
package io.omnisql.operator.plan.model;

import org.jspecify.annotations.NullMarked;
