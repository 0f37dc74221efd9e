/** Tests of {@code reconcile.observe}. */
@NullMarked
package io.omnisql.operator.reconcile.observe;

import org.jspecify.annotations.NullMarked;
