/** Tests of the embedded and the external PostgreSQL, and a PostgreSQL for other tests. */
@org.jspecify.annotations.NullMarked
package io.omnisql.postgres.server;
