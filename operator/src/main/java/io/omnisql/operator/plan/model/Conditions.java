package io.omnisql.operator.plan.model;

import io.omnisql.operator.api.Condition;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** Builds the conditions of a status. Each has the time when its status last changed. */
public final class Conditions {
    private Conditions() {}

    /** A condition that keeps the time of the previous one, unless its status differs. */
    public static Condition dated(StatusContext context, String type, String status, String reason, String message) {
        var since = since(context.previous().conditionsOrNone(), type, status, context.now());
        return new Condition(type, status, context.generation(), since, reason, message);
    }

    /** The time since which the condition of this type has this status. */
    public static String since(List<Condition> previous, String type, String status, Instant now) {
        return previous.stream()
                .filter(before -> before.type().equals(type) && before.status().equals(status))
                .findFirst()
                .map(Condition::lastTransitionTime)
                .orElseGet(() -> now.truncatedTo(ChronoUnit.SECONDS).toString());
    }
}
