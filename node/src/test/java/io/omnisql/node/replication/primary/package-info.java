/** Tests of the node as the synchronous standby of a real PostgreSQL. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.replication.primary;
