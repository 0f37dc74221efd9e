package io.omnisql.operator.plan.readers;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.api.OmniSqlClusterStatus.Readers;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.Conditions;
import io.omnisql.operator.plan.model.StatusContext;
import java.util.Optional;
import java.util.stream.Stream;

/** Adds the state of the read replicas to the status, if there are any. */
public final class ReadersStatus {
    private ReadersStatus() {}

    /** The status with the numbers and the condition of the read replicas. */
    public static OmniSqlClusterStatus in(
            OmniSqlClusterStatus status, ClusterView view, ReadersView readers, StatusContext context) {
        boolean none = readers.wanted() == 0 && readers.pods() == 0;
        return status.withReaders(none ? null : new Readers(readers.pods(), readers.ready()))
                .withConditions(
                        Stream.concat(status.conditionsOrNone().stream(), condition(view, readers, context).stream())
                                .toList());
    }

    private static Optional<Condition> condition(ClusterView view, ReadersView readers, StatusContext context) {
        int wanted = readers.wanted();
        if (wanted == 0) {
            return Optional.empty();
        }
        if (view.wanted().hibernate()) {
            return Optional.of(dated(context, Condition.FALSE, "Hibernating", "no node runs"));
        }
        String message = "%d of %d read replicas are ready".formatted(Math.min(readers.ready(), wanted), wanted);
        boolean all = readers.ready() == wanted && readers.pods() == wanted;
        if (all && readers.areUpToDate()) {
            return Optional.of(dated(context, Condition.TRUE, "AllReadersReady", message));
        }
        return Optional.of(dated(context, Condition.FALSE, all ? "RollingOut" : "ReadersNotReady", message));
    }

    private static Condition dated(StatusContext context, String status, String reason, String message) {
        return Conditions.dated(context, Condition.READERS_READY, status, reason, message);
    }
}
