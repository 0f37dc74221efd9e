/** Tests of {@code reconcile.kubernetes}. */
@NullMarked
package io.omnisql.operator.reconcile.kubernetes;

import org.jspecify.annotations.NullMarked;
