/** Tests of {@code reconcile.certificate}. */
@NullMarked
package io.omnisql.operator.reconcile.certificate;

import org.jspecify.annotations.NullMarked;
