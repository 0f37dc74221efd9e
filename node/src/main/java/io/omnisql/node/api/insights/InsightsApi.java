package io.omnisql.node.api.insights;

import io.omnisql.node.api.admin.AdminRoutes;
import io.omnisql.node.cluster.membership.Json;
import io.omnisql.postgres.server.Names;
import io.quarkus.vertx.http.ManagementInterface;
import io.vertx.core.http.HttpMethod;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

/** The calls {@code insights} and {@code insights/plan} of the admin API. The admin token shows the statements of all roles. */
@Singleton
public class InsightsApi {
    private static final Insights.Viewer ADMINISTRATOR = new Insights.Viewer(Names.SUPERUSER, _ -> true);

    private final AdminRoutes admin;
    private final Insights insights;

    @Inject
    InsightsApi(AdminRoutes admin, Insights insights) {
        this.admin = admin;
        this.insights = insights;
    }

    void register(@Observes ManagementInterface management) {
        admin.add(
                management.router(),
                HttpMethod.POST,
                "insights",
                (_, body) -> insights.report(ADMINISTRATOR, Json.read(body, InsightsRequest.class)));
        admin.add(
                management.router(),
                HttpMethod.POST,
                "insights/plan",
                (_, body) -> insights.plan(ADMINISTRATOR, Json.read(body, PlanRequest.class)));
    }
}
