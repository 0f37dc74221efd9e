/** Observes the routers of a sharded database, and keeps the clusters of its groups. */
@NullMarked
package io.omnisql.operator.reconcile.sharding;

import org.jspecify.annotations.NullMarked;
