/** PostgreSQL's wire protocol, version 3: decodes and encodes the messages of both directions. Does no I/O. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.postgres.protocol;
