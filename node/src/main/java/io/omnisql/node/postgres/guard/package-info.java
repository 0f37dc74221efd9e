/** Watches what clients have created in PostgreSQL, where it could harm the cluster: extensions, subscriptions and replication slots. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.postgres.guard;
