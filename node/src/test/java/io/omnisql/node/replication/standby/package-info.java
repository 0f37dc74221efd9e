/** Tests of the node as the source of a standby's WAL. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.replication.standby;
