package io.omnisql.operator.plan.status;

import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.plan.model.StatusContext;
import java.util.List;

/** Reports foreign objects that have names the cluster needs. The operator neither changes nor deletes such objects. */
public final class NameConflict {
    /** Reason of the condition and of the event. */
    public static final String REASON = "NameConflict";

    private static final int NAMED_MAX = 5;

    private NameConflict() {}

    /**
     * The message for users: which objects are in the way and what to do. Each object is given by kind and name; at least one is
     * required.
     */
    public static String message(List<String> objects) {
        String named = String.join(", ", objects.stream().limit(NAMED_MAX).toList());
        int more = objects.size() - NAMED_MAX;
        return "delete or rename these objects, or give the cluster another name: %s%s. The cluster needs these names, but the objects do not belong to it, so the operator does not change them"
                .formatted(named, more > 0 ? " and %d more".formatted(more) : "");
    }

    /** The status with the conflict in the condition Reconciled; unchanged if there are no such objects. */
    public static OmniSqlClusterStatus in(OmniSqlClusterStatus status, List<String> objects, StatusContext context) {
        return objects.isEmpty() ? status : FailureStatus.in(status, context, REASON, message(objects));
    }
}
