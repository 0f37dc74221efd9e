/** Shares a limited number of PostgreSQL's backends among more clients: the server's count of them, and the decisions of each pool. */
@org.jspecify.annotations.NullMarked
package io.omnisql.session.pool;
