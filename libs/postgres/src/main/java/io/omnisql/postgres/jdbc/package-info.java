/** The node's ordinary queries: JDBC and an Agroal pool over PostgreSQL's Unix socket. */
@org.jspecify.annotations.NullMarked
package io.omnisql.postgres.jdbc;
