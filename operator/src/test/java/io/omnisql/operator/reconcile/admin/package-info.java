/** Tests of {@code reconcile.admin}. */
@NullMarked
package io.omnisql.operator.reconcile.admin;

import org.jspecify.annotations.NullMarked;
