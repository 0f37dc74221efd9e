/** Tests of {@code dependent.node}. */
@NullMarked
package io.omnisql.operator.dependent.node;

import org.jspecify.annotations.NullMarked;
