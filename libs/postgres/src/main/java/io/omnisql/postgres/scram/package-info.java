/** PostgreSQL's password verifiers (SCRAM-SHA-256, RFC 5802 and RFC 7677): creates, parses and checks them. Does no I/O. */
@org.jspecify.annotations.NullMarked
package io.omnisql.postgres.scram;
