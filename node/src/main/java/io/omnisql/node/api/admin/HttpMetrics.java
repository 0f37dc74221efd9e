package io.omnisql.node.api.admin;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.http.Outcome;
import io.quarkus.vertx.http.ManagementInterface;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.Optional;
import java.util.Set;

/** Times the answered requests of both HTTP ports. No label has a client's own text, so a stranger cannot multiply the series. */
@Singleton
class HttpMetrics {
    private static final int BEFORE_ALL_ROUTES = 3_000;
    private static final String OTHER = "UNKNOWN";
    private static final Set<String> METHODS = Set.of("GET", "HEAD", "POST");

    /** These share one route of Quarkus. */
    private static final Set<String> RESOURCES = Set.of("/v1/sql", "/v1/status");

    private final MeterRegistry meters;

    @Inject
    HttpMetrics(MeterRegistry meters) {
        this.meters = meters;
    }

    void clientsPort(@Observes Filters filters) {
        filters.register(this::time, BEFORE_ALL_ROUTES);
    }

    void managementPort(@Observes ManagementInterface management) {
        management.router().route().order(-BEFORE_ALL_ROUTES).handler(this::time);
    }

    private void time(RoutingContext call) {
        Timer.Sample begun = Timer.start(meters);
        call.addBodyEndHandler(_ -> begun.stop(meters.timer("http.server.requests", labels(call))));
        call.next();
    }

    private static Tags labels(RoutingContext call) {
        String method = call.request().method().name();
        int status = call.response().getStatusCode();
        return Tags.of(Outcome.forStatus(status).asTag())
                .and("method", METHODS.contains(method) ? method : OTHER)
                .and("status", Integer.toString(status))
                .and("uri", route(call));
    }

    private static String route(RoutingContext call) {
        String path = String.valueOf(call.request().path());
        return RESOURCES.contains(path)
                ? path
                : Optional.ofNullable(call.currentRoute()).map(Route::getPath).orElse(OTHER);
    }
}
