/** The objects for the Prometheus operator. */
@NullMarked
package io.omnisql.operator.dependent.monitoring;

import org.jspecify.annotations.NullMarked;
