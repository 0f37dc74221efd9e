/** A blocking PostgreSQL client for the private Unix socket. It sends messages in batches and reads in large blocks. */
@org.jspecify.annotations.NullMarked
package io.omnisql.postgres.client;
