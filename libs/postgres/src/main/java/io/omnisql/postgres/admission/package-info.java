/** Limits for clients that have not authenticated yet, on the SQL, HTTP and management ports. */
@org.jspecify.annotations.NullMarked
package io.omnisql.postgres.admission;
