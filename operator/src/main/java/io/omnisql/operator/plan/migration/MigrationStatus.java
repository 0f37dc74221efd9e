package io.omnisql.operator.plan.migration;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.Conditions;
import io.omnisql.operator.plan.model.NodeReadiness.Engine;
import io.omnisql.operator.plan.model.StatusContext;
import java.util.Objects;
import java.util.stream.Stream;

/** The condition Migrated and the phase, while a node of the newest template has data of the old engine. */
public final class MigrationStatus {
    /** Reason of the condition, and phase, after the nodes have refused the migration. */
    public static final String REFUSED = "MigrationRefused";

    /** Reason of the condition, and phase, while the migration is prepared or runs. */
    public static final String MIGRATING = "Migrating";

    private MigrationStatus() {}

    /** The status with the condition and the phase; unchanged if there is no migration. */
    public static OmniSqlClusterStatus in(
            OmniSqlClusterStatus status, ClusterView view, MigrationView migration, StatusContext context) {
        if (view.wanted().paused() || view.wanted().hibernate()) {
            return status;
        }
        return Stream.of(Engine.REFUSED, Engine.MIGRATING)
                .filter(engine -> migration.pods(view, engine).stream().anyMatch(pod -> !view.isOutdated(pod)))
                .findFirst()
                .map(engine -> with(status, engine == Engine.REFUSED ? REFUSED : MIGRATING, context))
                .orElse(status);
    }

    private static OmniSqlClusterStatus with(OmniSqlClusterStatus status, String reason, StatusContext context) {
        String step = Objects.requireNonNullElse(status.step(), "");
        var condition = Conditions.dated(context, Condition.MIGRATED, Condition.FALSE, reason, step);
        return status.withPhase(reason)
                .withConditions(Stream.concat(status.conditionsOrNone().stream(), Stream.of(condition))
                        .toList());
    }
}
