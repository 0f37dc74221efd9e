package io.omnisql.operator.plan.gateway;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.api.OmniSqlClusterStatus.Gateway;
import io.omnisql.operator.plan.model.Conditions;
import io.omnisql.operator.plan.model.StatusContext;

/** Adds the state of the gateways to the status, if there are any. */
public final class GatewaysStatus {
    private GatewaysStatus() {}

    /** What the operator has done to the objects of the gateways since it observed them. */
    public enum Change {
        /** The observation still holds. */
        NONE,
        /** The Deployment has another spec now. */
        APPLIED,
        /** The Deployment, or the Service for clients, is not as wanted. */
        REFUSED
    }

    /** The status with the numbers and the condition of the gateways. */
    public static OmniSqlClusterStatus in(
            OmniSqlClusterStatus status, GatewaysView gateways, Change change, StatusContext context) {
        if (gateways.specified() == 0 && gateways.pods() == 0) {
            return status;
        }
        int wanted = gateways.wanted();
        return status.withGateway(new Gateway(wanted, gateways.ready(), wanted == 0 ? null : gateways.image()))
                .withCondition(wanted == 0 ? unwanted(gateways, context) : wanted(gateways, change, context));
    }

    private static Condition unwanted(GatewaysView gateways, StatusContext context) {
        if (gateways.pods() > 0) {
            String message = "%d gateways wait for their clients to disconnect".formatted(gateways.pods());
            return dated(context, Condition.FALSE, "Stopping", message);
        }
        return gateways.isGroup()
                ? dated(
                        context,
                        Condition.FALSE,
                        "ShardedDatabase",
                        "the clients of a group connect to the routers: remove spec.gateway")
                : dated(context, Condition.FALSE, "Hibernating", "no gateway runs");
    }

    private static Condition wanted(GatewaysView gateways, Change change, StatusContext context) {
        if (change == Change.REFUSED) {
            return dated(
                    context,
                    Condition.FALSE,
                    "Refused",
                    "Kubernetes refuses the Service or an object of the gateways; the condition Reconciled has the cause");
        }
        int wanted = gateways.wanted();
        String message = "%d of %d gateways are ready".formatted(Math.min(gateways.ready(), wanted), wanted);
        if (gateways.ready() == 0) {
            message += ", so the Service leads to the members";
        }
        if (!gateways.image().equals(gateways.membersImage())) {
            message += ". For the members' image, set gateway.image to " + gateways.membersImage();
        }
        if (gateways.ready() < wanted) {
            return dated(context, Condition.FALSE, "GatewaysNotReady", message);
        }
        return gateways.areUpToDate() && change == Change.NONE
                ? dated(context, Condition.TRUE, "AllGatewaysReady", message)
                : dated(context, Condition.FALSE, "RollingOut", message);
    }

    private static Condition dated(StatusContext context, String status, String reason, String message) {
        return Conditions.dated(context, Condition.GATEWAYS_READY, status, reason, message);
    }
}
