package io.omnisql.operator.plan.model;

import java.time.Instant;

/**
 * An observed volume claim.
 *
 * @param uid its Kubernetes UID
 * @param since when it was created
 * @param terminating it was deleted; Kubernetes removes it when its pod is gone
 * @param pending no volume was ever created for it
 * @param lost its volume no longer exists
 */
public record ClaimView(
        int ordinal, String name, String uid, Instant since, boolean terminating, boolean pending, boolean lost) {}
