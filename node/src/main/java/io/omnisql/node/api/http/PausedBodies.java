package io.omnisql.node.api.http;

import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;

/** Leaves the bodies of SQL requests in the clients' sockets until {@link SqlResource} has checked the password. */
@Singleton
public class PausedBodies {
    private static final int EARLY = 900;

    void register(@Observes Filters filters) {
        filters.register(PausedBodies::pause, EARLY);
    }

    private static void pause(RoutingContext call) {
        if (call.normalizedPath().equals("/v1/sql")) {
            HttpServerRequest request = call.request().pause();
            // Discards the unread rest, so that the connection can take the next request.
            call.addEndHandler(answered -> request.handler(null).resume());
        }
        call.next();
    }
}
