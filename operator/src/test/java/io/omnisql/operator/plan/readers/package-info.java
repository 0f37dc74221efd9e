/** Tests of {@code plan.readers}. */
@NullMarked
package io.omnisql.operator.plan.readers;

import org.jspecify.annotations.NullMarked;
