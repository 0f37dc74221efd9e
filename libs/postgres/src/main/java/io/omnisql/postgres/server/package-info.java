/** Runs a PostgreSQL, embedded or in a sidecar, and manages its files. The caller decides when and in which role it runs. */
@org.jspecify.annotations.NullMarked
package io.omnisql.postgres.server;
