/** Runs the steps of OmniPaxos, one at a time, and defines the interfaces to the log, the peers and the applier. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.log.replica;
