package io.omnisql.node.api.admin;

import io.omnisql.admin.Readiness;
import io.quarkus.runtime.ShutdownDelayInitiatedEvent;
import io.quarkus.vertx.http.ManagementInterface;
import io.vertx.core.http.HttpHeaders;
import io.vertx.ext.web.Route;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.Map;
import java.util.function.Supplier;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.Separators;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;

/** Answers the probes on the management port, with 503 if a check fails. They need no token. */
@Singleton
class HealthApi {
    private static final ObjectWriter JSON = JsonMapper.shared()
            .writer()
            .with(new DefaultPrettyPrinter(
                    Separators.createDefaultInstance().withObjectNameValueSpacing(Separators.Spacing.AFTER)));

    private final NodeHealth node;
    private volatile boolean isStopping;

    @Inject
    HealthApi(NodeView view) {
        this.node = new NodeHealth(view);
    }

    void register(@Observes ManagementInterface management) {
        var router = management.router();
        serve(router.route("/q/health"), () -> Health.of(node.liveness(), node.readiness(), shutdown()));
        serve(router.route("/q/health/live"), () -> Health.of(node.liveness()));
        serve(router.route(Readiness.PATH), () -> Health.of(node.readiness(), shutdown()));
    }

    /** The node keeps serving for {@code omnisql.node.stop-delay}, while load balancers learn that it is not ready. */
    void onStop(@Observes ShutdownDelayInitiatedEvent event) {
        isStopping = true;
    }

    private Health.Check shutdown() {
        return Health.Check.of("Graceful Shutdown", !isStopping, Map.of());
    }

    private static void serve(Route route, Supplier<Health> probe) {
        route.blockingHandler(
                call -> {
                    Health health = probe.get();
                    call.response()
                            .setStatusCode(health.status() == Health.State.UP ? 200 : 503)
                            .putHeader(HttpHeaders.CONTENT_TYPE, "application/json; charset=UTF-8")
                            .putHeader(HttpHeaders.CACHE_CONTROL, "no-store")
                            .end(JSON.writeValueAsString(health) + "\n");
                },
                false);
    }
}
