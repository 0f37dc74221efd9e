/** Observes a cluster: its Kubernetes objects, and what its nodes report. */
@NullMarked
package io.omnisql.operator.reconcile.observe;

import org.jspecify.annotations.NullMarked;
