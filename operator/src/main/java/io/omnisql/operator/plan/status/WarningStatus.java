package io.omnisql.operator.plan.status;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.plan.model.Conditions;
import io.omnisql.operator.plan.model.StatusContext;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The condition NoWarnings. It changes no other condition and holds up no step, because a rollout is the remedy for many warnings. */
public final class WarningStatus {
    private static final int SHOWN_MAX = 5;

    private WarningStatus() {}

    /** The status with the first warnings, if there are any. {@code warnings} is by the name of the pod. */
    public static OmniSqlClusterStatus in(
            OmniSqlClusterStatus status, Map<String, List<String>> warnings, StatusContext context) {
        List<String> all = new TreeMap<>(warnings)
                .entrySet().stream()
                        .flatMap(pod -> pod.getValue().stream().map(text -> pod.getKey() + ": " + text))
                        .toList();
        if (all.isEmpty()) {
            return status;
        }
        String shown = String.join("; ", all.subList(0, Math.min(all.size(), SHOWN_MAX)));
        String message = all.size() > SHOWN_MAX ? shown + "; and " + (all.size() - SHOWN_MAX) + " more" : shown;
        return status.withCondition(
                Conditions.dated(context, Condition.NO_WARNINGS, Condition.FALSE, "NodeWarning", message));
    }
}
