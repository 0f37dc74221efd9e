/**
 * A simulated cluster in one thread with network, disks and clients, all controlled by one seed, and its checkers.
 * {@link io.omnisql.omnipaxos.simulation.HistoryChecker} is used by other modules too.
 */
@org.jspecify.annotations.NullMarked
package io.omnisql.omnipaxos.simulation;
