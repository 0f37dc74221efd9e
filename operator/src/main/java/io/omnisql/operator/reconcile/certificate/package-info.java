/** Reads, checks and issues the certificates of a cluster or a sharded database. */
@NullMarked
package io.omnisql.operator.reconcile.certificate;

import org.jspecify.annotations.NullMarked;
