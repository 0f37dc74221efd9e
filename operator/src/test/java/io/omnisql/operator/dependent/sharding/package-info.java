/** Tests of {@code dependent.sharding}. */
@NullMarked
package io.omnisql.operator.dependent.sharding;

import org.jspecify.annotations.NullMarked;
