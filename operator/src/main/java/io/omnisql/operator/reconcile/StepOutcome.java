package io.omnisql.operator.reconcile;

import io.omnisql.operator.api.OmniSqlClusterSpec;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.plan.gateway.GatewaysStatus;
import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.StatusContext;
import io.omnisql.operator.plan.status.Monitoring;
import io.omnisql.operator.plan.status.RolesReport;
import io.omnisql.operator.plan.status.RolesStatus;
import io.omnisql.operator.reconcile.kubernetes.FailureReport;
import io.omnisql.operator.reconcile.kubernetes.Refusals;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of one reconciliation.
 *
 * @param action the action that the status reports
 * @param foreign kinds and names of foreign objects that have names the cluster needs
 * @param refusal all that Kubernetes or a node has refused; null if nothing
 * @param expansionRefusal why Kubernetes does not expand a volume; null if it has refused none
 */
record StepOutcome(
        Action action,
        Monitoring monitoring,
        GatewaysStatus.Change gateways,
        Reports objects,
        List<String> foreign,
        @Nullable FailureReport refusal,
        @Nullable String expansionRefusal) {
    static StepOutcome unchanged(Action action, String why, List<String> foreign, Refusals refusals) {

        return new StepOutcome(
                action,
                new Monitoring.NotWanted(),
                GatewaysStatus.Change.NONE,
                Reports.unknown(why),
                foreign,
                refusals.summary().orElse(null),
                null);
    }

    /** How the objects in PostgreSQL compare with the spec. */
    record Reports(RolesReport roles, RolesReport schemas, RolesReport databases) {
        static Reports unknown(String why) {
            var unknown = new RolesReport.Unknown(why);
            return new Reports(unknown, unknown, unknown);
        }

        OmniSqlClusterStatus in(OmniSqlClusterStatus status, OmniSqlClusterSpec spec, StatusContext context) {
            int namedRoles = spec.roles().size() + (spec.superuser().enabled() ? 1 : 0);
            var withRoles = RolesStatus.ROLES.in(status, namedRoles, roles, context);
            var withSchemas = RolesStatus.SCHEMAS.in(withRoles, spec.schemas().size(), schemas, context);
            return RolesStatus.DATABASES.in(withSchemas, spec.databases().size(), databases, context);
        }
    }
}
