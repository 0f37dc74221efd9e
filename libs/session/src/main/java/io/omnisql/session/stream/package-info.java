/** Clients' connections of logical replication. Any node passes them on to the leader, and lets only decided changes leave. */
@org.jspecify.annotations.NullMarked
package io.omnisql.session.stream;
