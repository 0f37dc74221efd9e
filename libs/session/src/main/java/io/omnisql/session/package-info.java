/** The front end for PostgreSQL clients: it authenticates them, routes their requests and passes on PostgreSQL's answers. */
@org.jspecify.annotations.NullMarked
package io.omnisql.session;
