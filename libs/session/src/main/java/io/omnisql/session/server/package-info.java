/** The PostgreSQL servers that a node can reach, one session at such a server, and what statements leave in it. */
@org.jspecify.annotations.NullMarked
package io.omnisql.session.server;
