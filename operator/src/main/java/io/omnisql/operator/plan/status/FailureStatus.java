package io.omnisql.operator.plan.status;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.plan.model.Conditions;
import io.omnisql.operator.plan.model.StatusContext;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Adds a failed reconciliation to the status. */
public final class FailureStatus {
    /** Maximum length of a message in the status, in characters. */
    public static final int MESSAGE_LENGTH_MAX = 500;

    private static final Set<String> STALE = Set.of(Condition.READY, Condition.AVAILABLE);

    /** How long conditions stay valid without a completed reconciliation. */
    private static final Duration TRUSTED = Duration.ofMinutes(1);

    private FailureStatus() {}

    /**
     * The previous status with the failure in the condition Reconciled. After some time the other conditions may be
     * outdated, so Ready and Available become Unknown.
     */
    public static OmniSqlClusterStatus of(StatusContext context, String reason, String message) {
        var status = in(context.previous(), context, reason, message);
        return isFailingForLong(context)
                ? status.withConditions(status.conditionsOrNone().stream()
                        .map(condition -> STALE.contains(condition.type()) ? unknown(context, condition) : condition)
                        .toList())
                : status;
    }

    private static boolean isFailingForLong(StatusContext context) {
        return context.previous().conditionsOrNone().stream()
                .anyMatch(condition -> condition.type().equals(Condition.RECONCILED)
                        && condition.status().equals(Condition.FALSE)
                        && Instant.parse(condition.lastTransitionTime())
                                .plus(TRUSTED)
                                .isBefore(context.now()));
    }

    private static Condition unknown(StatusContext context, Condition condition) {
        return Conditions.dated(
                context,
                condition.type(),
                Condition.UNKNOWN,
                "NotObserved",
                "the operator has not completed a run for some time; the condition Reconciled has the cause");
    }

    /** The given status with the failure in the condition Reconciled. */
    public static OmniSqlClusterStatus in(
            OmniSqlClusterStatus status, StatusContext context, String reason, String message) {
        String cut = message.length() <= MESSAGE_LENGTH_MAX ? message : message.substring(0, MESSAGE_LENGTH_MAX);
        var failed = Conditions.dated(context, Condition.RECONCILED, Condition.FALSE, reason, cut);
        List<Condition> conditions = Stream.concat(
                        status.conditionsOrNone().stream()
                                .filter(condition -> !condition.type().equals(Condition.RECONCILED)),
                        Stream.of(failed))
                .toList();
        return status.withConditions(conditions);
    }
}
