/** Reads, applies and deletes objects at the API server, and reports its refusals and the events of a cluster. */
@NullMarked
package io.omnisql.operator.reconcile.kubernetes;

import org.jspecify.annotations.NullMarked;
