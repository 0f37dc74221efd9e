/** Tests of {@code dependent.monitoring}. */
@NullMarked
package io.omnisql.operator.dependent.monitoring;

import org.jspecify.annotations.NullMarked;
