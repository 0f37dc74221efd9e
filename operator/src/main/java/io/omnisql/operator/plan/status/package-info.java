/** Computes the status of a cluster, with the conditions that belong to no other package. */
@NullMarked
package io.omnisql.operator.plan.status;

import org.jspecify.annotations.NullMarked;
