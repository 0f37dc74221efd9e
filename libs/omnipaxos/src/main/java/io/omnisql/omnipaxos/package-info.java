/**
 * The OmniPaxos protocol as a deterministic library: it takes inputs and returns one {@link io.omnisql.omnipaxos.Output}.
 *
 * <p>It has no clock (time is {@code tick()}), no thread, no randomness, no log and no file access; the host provides these.
 * Source: Ng, Haridi, Carbone, "Omni-Paxos: Breaking the Barriers of Partial Connectivity", EuroSys 2023.
 */
@org.jspecify.annotations.NullMarked
package io.omnisql.omnipaxos;
