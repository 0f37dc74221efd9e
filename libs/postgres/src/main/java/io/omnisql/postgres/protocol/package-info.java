/** PostgreSQL's wire protocol, version 3: splits streams into messages, and builds and reads those that the node needs. Does no I/O. */
@org.jspecify.annotations.NullMarked
package io.omnisql.postgres.protocol;
