package io.omnisql.operator.plan.status;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.plan.model.Conditions;
import io.omnisql.operator.plan.model.StatusContext;
import java.util.Optional;
import java.util.stream.Stream;

/** The conditions about roles, schemas and databases. Each exists only if the spec names such objects, or if a change was refused. */
public enum RolesStatus {
    /** The condition RolesReady. */
    ROLES(Condition.ROLES_READY, "RoleRefused", "all roles match the spec"),
    /** The condition SchemasReady. */
    SCHEMAS(Condition.SCHEMAS_READY, "SchemaRefused", "all schemas match the spec"),
    /** The condition DatabasesReady. */
    DATABASES(Condition.DATABASES_READY, "DatabaseRefused", "all databases and their extensions match the spec");

    private static final int MESSAGE_LENGTH_MAX = 1000;

    private final String type;
    private final String refusedReason;
    private final String readyMessage;

    RolesStatus(String type, String refusedReason, String readyMessage) {
        this.type = type;
        this.refusedReason = refusedReason;
        this.readyMessage = readyMessage;
    }

    /**
     * The status with the condition added.
     *
     * @param named number of such objects in the spec
     */
    public OmniSqlClusterStatus in(OmniSqlClusterStatus status, int named, RolesReport report, StatusContext context) {
        return status.withConditions(
                Stream.concat(status.conditionsOrNone().stream(), condition(named, report, context).stream())
                        .toList());
    }

    private Optional<Condition> condition(int named, RolesReport report, StatusContext context) {
        return switch (report) {
            case RolesReport.Compared(var problems)
            when !problems.isEmpty() ->
                Optional.of(dated(context, Condition.FALSE, refusedReason, String.join("; ", problems)));
            case RolesReport.Compared _
            when named > 0 -> Optional.of(dated(context, Condition.TRUE, "All" + type, readyMessage));
            case RolesReport.Unknown(var why)
            when named > 0 -> Optional.of(dated(context, Condition.UNKNOWN, "NotCompared", why));
            case RolesReport _ -> Optional.empty();
        };
    }

    private Condition dated(StatusContext context, String status, String reason, String message) {
        String text = message.length() <= MESSAGE_LENGTH_MAX ? message : message.substring(0, MESSAGE_LENGTH_MAX);
        return Conditions.dated(context, type, status, reason, text);
    }
}
