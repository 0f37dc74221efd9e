/** Plans the read replicas, and computes their status. */
@NullMarked
package io.omnisql.operator.plan.readers;

import org.jspecify.annotations.NullMarked;
