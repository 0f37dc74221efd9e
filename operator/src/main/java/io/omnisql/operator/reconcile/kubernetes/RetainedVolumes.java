package io.omnisql.operator.reconcile.kubernetes;

import io.omnisql.operator.api.BootstrapSpec;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.plan.model.ClaimView;
import io.omnisql.operator.plan.model.ClusterView;
import java.time.Instant;
import java.util.List;

/**
 * A restore with a target has found the volumes of a deleted cluster of its name. Nodes never overwrite data, so they would serve the
 * changes that the restore is meant to leave out.
 */
public final class RetainedVolumes extends RuntimeException {
    /** Reason of the conditions. */
    static final String REASON = "VolumesExist";

    private static final long serialVersionUID = 1L;

    private RetainedVolumes(List<String> claims) {
        super(
                "a restore with a target needs new volumes. Restore under another name, delete these claims, or remove spec.bootstrap to continue on them: "
                        + String.join(", ", claims));
    }

    /** Throws this exception if such a restore is still to come, and a claim with a volume is older than the resource. */
    public static void check(OmniSqlCluster cluster, ClusterView view) {
        if (view.initialized()
                || cluster.getSpec()
                        .fromBackup()
                        .filter(RetainedVolumes::hasTarget)
                        .isEmpty()) {
            return;
        }
        Instant created = Instant.parse(cluster.getMetadata().getCreationTimestamp());
        List<String> retained = view.claims().stream()
                .filter(claim -> !claim.pending() && claim.since().isBefore(created))
                .map(ClaimView::name)
                .toList();
        if (!retained.isEmpty()) {
            throw new RetainedVolumes(retained);
        }
    }

    private static boolean hasTarget(BootstrapSpec.FromBackup restore) {
        return restore.targetTime() != null || restore.targetIndex() != null || restore.targetName() != null;
    }
}
