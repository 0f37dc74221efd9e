/** Tests of {@code reconcile.execute}. */
@NullMarked
package io.omnisql.operator.reconcile.execute;

import org.jspecify.annotations.NullMarked;
