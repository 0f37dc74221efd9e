/** Makes a read wait until this node's PostgreSQL is recent enough for its read level. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.replication.reads;
