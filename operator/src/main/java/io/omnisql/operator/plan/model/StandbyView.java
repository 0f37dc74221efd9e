package io.omnisql.operator.plan.model;

/**
 * What the node of a standby cluster reports.
 *
 * @param promotes it has stored the request for its promotion
 * @param forces that request is a forced one
 * @param lag as a clause for users
 */
public record StandbyView(boolean promotes, boolean forces, String lag) {}
