package io.omnisql.operator.plan.status;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.plan.model.Conditions;
import io.omnisql.operator.plan.model.StatusContext;

/**
 * The state of an import.
 *
 * @param message a sentence for users
 */
public record ImportStatus(Phase phase, String message) {
    /** An import that is done. */
    public static final ImportStatus DONE = new ImportStatus(Phase.Imported, "the database was imported");

    /** The name is the reason of the conditions, and the phase of a cluster that is otherwise ready. */
    public enum Phase {
        /** The Job cannot be created yet. */
        AwaitingImport,
        /** The Job runs, or repeats a failed attempt. */
        Importing,
        /** The Job has given up. */
        ImportFailed,
        /** The Job has succeeded. */
        Imported
    }

    /** The status with the condition Imported. The cluster is not Ready before that is True. */
    public OmniSqlClusterStatus in(OmniSqlClusterStatus status, StatusContext context) {
        boolean done = phase == Phase.Imported;
        var result = status.withCondition(dated(context, Condition.IMPORTED, done));
        return done || !status.holds(Condition.READY)
                ? result
                : result.withPhase(phase.name())
                        .withCondition(dated(context, Condition.READY, false))
                        .withCondition(dated(context, Condition.PROGRESSING, phase != Phase.ImportFailed));
    }

    private Condition dated(StatusContext context, String type, boolean holds) {
        return Conditions.dated(context, type, holds ? Condition.TRUE : Condition.FALSE, phase.name(), message);
    }
}
