package io.omnisql.node.api.admin;

import io.omnisql.postgres.admission.RequestedHost;
import io.quarkus.vertx.http.ManagementInterface;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;

/**
 * Prevents web pages in a browser on this machine from reading the endpoints without a password: status, health, metrics and the API
 * description. SQL and the admin API are exempt: they require a password or a token, which a page does not have, and a proxy in front of
 * them may keep the Host header.
 */
@Singleton
public class HostCheck {
    private static final int FIRST = 1_000;

    void clientsPort(@Observes Filters filters) {
        filters.register(HostCheck::check, FIRST);
    }

    void managementPort(@Observes ManagementInterface management) {
        management.router().route().order(-FIRST).handler(HostCheck::check);
    }

    private static void check(RoutingContext call) {
        String path = call.normalizedPath();
        boolean isProtected = path.equals("/v1/sql") || path.startsWith("/admin/");
        if (isProtected || !RequestedHost.isForeign(call.request())) {
            call.next();
            return;
        }
        RequestedHost.refuse(call.request());
    }
}
