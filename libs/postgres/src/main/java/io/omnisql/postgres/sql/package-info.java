/** Finds out as much about a statement as routing and failover need. PostgreSQL does the parsing. */
@org.jspecify.annotations.NullMarked
package io.omnisql.postgres.sql;
