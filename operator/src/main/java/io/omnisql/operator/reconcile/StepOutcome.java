package io.omnisql.operator.reconcile;

import io.omnisql.operator.api.OmniSqlClusterSpec;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.plan.Action;
import io.omnisql.operator.plan.Monitoring;
import io.omnisql.operator.plan.RolesReport;
import io.omnisql.operator.plan.RolesStatus;
import io.omnisql.operator.plan.StatusContext;
import java.util.List;

/**
 * The result of one reconciliation.
 *
 * @param action the action that the status reports
 * @param foreign kinds and names of foreign objects that have names the cluster needs
 */
record StepOutcome(Action action, Monitoring monitoring, Reports objects, List<String> foreign) {
    static StepOutcome unchanged(Action action, String why, List<String> foreign) {
        var unknown = new RolesReport.Unknown(why);
        return new StepOutcome(action, new Monitoring.NotWanted(), new Reports(unknown, unknown, unknown), foreign);
    }

    /** How the objects in PostgreSQL compare with the spec. */
    record Reports(RolesReport roles, RolesReport schemas, RolesReport databases) {
        OmniSqlClusterStatus in(OmniSqlClusterStatus status, OmniSqlClusterSpec spec, StatusContext context) {
            int namedRoles = spec.roles().size() + (spec.superuser().enabled() ? 1 : 0);
            var withRoles = RolesStatus.ROLES.in(status, namedRoles, roles, context);
            var withSchemas = RolesStatus.SCHEMAS.in(withRoles, spec.schemas().size(), schemas, context);
            return RolesStatus.DATABASES.in(withSchemas, spec.databases().size(), databases, context);
        }
    }
}
