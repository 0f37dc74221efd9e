package io.omnisql.operator.plan.sharding;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.plan.backup.RestoreStatus;
import java.util.Optional;

/** How far the restore of one group has come. */
public sealed interface GroupRestore {
    /** The group does not begin with a backup. */
    record None() implements GroupRestore {}

    /** It runs, or waits for the pods. */
    record Running(String progress) implements GroupRestore {}

    /** It needs a person. That includes a cluster which has found data on its volumes. */
    record Failed(String cause) implements GroupRestore {}

    /** The cluster has begun with the data of the restore point. */
    record Done() implements GroupRestore {}

    /** From the condition Restored of the group's cluster, which a new one lacks. */
    static GroupRestore of(Optional<Condition> restored) {
        return restored.map(GroupRestore::reportedBy).orElse(new Running("its cluster starts"));
    }

    private static GroupRestore reportedBy(Condition restored) {
        if (restored.status().equals(Condition.TRUE)) {
            return new Done();
        }
        String message =
                restored.message().replace("spec.bootstrap.fromBackup.", "spec.bootstrap.fromBackup.groups[].");
        return restored.reason().equals(RestoreStatus.RESTORING) ? new Running(message) : new Failed(message);
    }
}
