package io.omnisql.operator.plan.backup;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.plan.model.Conditions;
import io.omnisql.operator.plan.model.NodeReadiness;
import io.omnisql.operator.plan.model.StatusContext;
import java.util.regex.Pattern;

/** The condition Restored and the phase, for a cluster that begins with a backup. The nodes restore it themselves. */
public final class RestoreStatus {
    /** Reason of conditions, and phase, while the restore runs or waits for the pods. */
    public static final String RESTORING = "Restoring";

    /** Reason of conditions, and phase, after a restore has failed. */
    public static final String FAILED = "RestoreFailed";

    private static final Pattern SETTING = Pattern.compile("omnisql\\.restore\\.(archive|backup)\\b");

    private RestoreStatus() {}

    /**
     * The status with the condition. It is decided once, when the cluster first exists.
     *
     * @param first what the node in the first pod reports, which is the one that restores
     * @param restoredUid the uid that the cluster has if this resource has created it
     */
    public static OmniSqlClusterStatus in(
            OmniSqlClusterStatus status, NodeReadiness first, String restoredUid, StatusContext context) {
        if (status.wasInitialized()) {
            return status.withCondition(result(restoredUid.equals(status.clusterUid()), context));
        }
        String reason = first.hasFailedToRestore() ? FAILED : RESTORING;
        String message = first.isRestoring()
                ? SETTING.matcher(String.valueOf(first.problem())).replaceAll("spec.bootstrap.fromBackup.$1")
                : "the restore begins when all nodes run";
        var result =
                status.withCondition(Conditions.dated(context, Condition.RESTORED, Condition.FALSE, reason, message));
        return first.isRestoring() ? explained(result, reason, message, context) : result;
    }

    /** The status of a restore that does not begin. */
    public static OmniSqlClusterStatus refused(
            OmniSqlClusterStatus status, String reason, String message, StatusContext context) {
        return status.withPhase(FAILED)
                .withCondition(Conditions.dated(context, Condition.RESTORED, Condition.FALSE, reason, message))
                .withCondition(Conditions.dated(context, Condition.READY, Condition.FALSE, reason, message));
    }

    private static Condition result(boolean isRestored, StatusContext context) {
        var before = context.previous();
        boolean restored = before.wasInitialized() ? before.holds(Condition.RESTORED) : isRestored;
        return restored
                ? Conditions.dated(
                        context, Condition.RESTORED, Condition.TRUE, "Restored", "the cluster began with the backup")
                : Conditions.dated(
                        context,
                        Condition.RESTORED,
                        Condition.FALSE,
                        "VolumesHadData",
                        "nothing was restored: the cluster continues with the data that its volumes had. Restore into a cluster of another name");
    }

    /** A restore may take longer than the deadline of a rollout, so that deadline does not apply. */
    private static OmniSqlClusterStatus explained(
            OmniSqlClusterStatus status, String reason, String message, StatusContext context) {
        boolean failed = reason.equals(FAILED);
        return status.withPhase(reason)
                .withCondition(Conditions.dated(context, Condition.READY, Condition.FALSE, reason, message))
                .withCondition(Conditions.dated(
                        context, Condition.PROGRESSING, failed ? Condition.FALSE : Condition.TRUE, reason, message))
                .withCondition(
                        Conditions.dated(context, Condition.DEGRADED, Condition.FALSE, "NoMembers", "no node votes"));
    }
}
