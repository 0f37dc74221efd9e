package io.omnisql.operator.plan.model;

import io.omnisql.operator.api.ForceNewCluster;
import io.omnisql.operator.api.RecoveryStatus;
import org.jspecify.annotations.Nullable;

/**
 * The {@code forceNewCluster} order and its progress.
 *
 * @param order the order in the current spec
 * @param record progress of this or an earlier order, from the status
 */
public record Recovery(
        @Nullable ForceNewCluster order, @Nullable RecoveryStatus record) {
    /** No order was ever given. */
    public static final Recovery NONE = new Recovery(null, null);

    /** Whether the volume belongs to the cluster before the recovery. */
    public boolean isFormer(ClaimView claim) {
        return record != null && record.formerVolumes().contains(claim.uid());
    }
}
