/** The router's server for PostgreSQL clients: the port, the login and the protocol's messages. */
@org.jspecify.annotations.NullMarked
package io.omnisql.router.session;
