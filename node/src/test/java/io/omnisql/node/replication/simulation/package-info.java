/**
 * A deterministic simulator of replication. The role machine, the derivation of the WAL and the consensus protocol are the real ones.
 * PostgreSQL, disks, the network and the adapters that need threads or sockets are models. A seed determines a run completely.
 */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.replication.simulation;
