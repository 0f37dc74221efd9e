package io.omnisql.base.health;

/**
 * A condition that needs a person, although the node still serves. A part reports it for as long as it holds.
 *
 * @param kind a constant in snake case, such as {@code restart_pending}. It is the label of a metric, and has a row in docs/monitoring.md.
 * @param message what is wrong and what to do. Anybody can read the status, so it contains no secret, statement, role or address.
 */
public record Warning(String kind, String message) {}
