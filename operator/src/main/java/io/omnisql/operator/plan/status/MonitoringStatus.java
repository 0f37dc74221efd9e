package io.omnisql.operator.plan.status;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.plan.model.Conditions;
import io.omnisql.operator.plan.model.StatusContext;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Adds the condition Monitored to the status, if the spec asks for objects of the Prometheus operator. */
public final class MonitoringStatus {
    private static final int MESSAGE_LENGTH_MAX = 500;

    private MonitoringStatus() {}

    /** Creates a condition with the time of its last change. */
    public interface Dating {
        /** The condition with these fields. */
        Condition of(String type, String status, String reason, String message);
    }

    /** The status with the condition added. */
    public static OmniSqlClusterStatus in(OmniSqlClusterStatus status, Monitoring monitoring, StatusContext context) {
        Dating dating = (type, value, reason, message) -> Conditions.dated(context, type, value, reason, message);
        List<Condition> conditions = Stream.concat(
                        status.conditionsOrNone().stream(), condition(monitoring, dating).stream())
                .toList();
        return status.withConditions(conditions);
    }

    /** The condition; empty if the spec asks for no object. */
    public static Optional<Condition> condition(Monitoring monitoring, Dating dating) {
        return switch (monitoring) {
            case Monitoring.NotWanted _ -> Optional.empty();
            case Monitoring.InPlace _ ->
                Optional.of(dating.of(
                        Condition.MONITORED,
                        Condition.TRUE,
                        "InPlace",
                        "the objects for the Prometheus operator exist"));
            case Monitoring.Unknown unknown ->
                Optional.of(dating.of(
                        Condition.MONITORED,
                        Condition.FALSE,
                        "NoPrometheusOperator",
                        "the API server does not know " + String.join(", ", unknown.kinds())));
            case Monitoring.Refused refused ->
                Optional.of(dating.of(Condition.MONITORED, Condition.FALSE, "Refused", cut(refused.why())));
        };
    }

    private static String cut(String message) {
        return message.length() <= MESSAGE_LENGTH_MAX ? message : message.substring(0, MESSAGE_LENGTH_MAX);
    }
}
