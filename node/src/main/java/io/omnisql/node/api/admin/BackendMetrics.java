package io.omnisql.node.api.admin;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.omnisql.session.PgServer;

/** The metrics of the backends that a member's or a gateway's clients share. */
final class BackendMetrics {
    private BackendMetrics() {}

    static void bind(MeterRegistry registry, PgServer server) {
        Gauge.builder("omnisql.backends", () -> server.backends().backends())
                .description("Backends that this node's clients have, at the primary and at its standby")
                .register(registry);
        Gauge.builder("omnisql.backend.waiting", () -> server.backends().waiting())
                .description("Requests and logins of this node's clients that wait for a backend")
                .register(registry);
        FunctionCounter.builder(
                        "omnisql.backend.starts",
                        server,
                        each -> each.backends().started())
                .description("Backends that were started for this node's clients")
                .register(registry);
        FunctionCounter.builder(
                        "omnisql.backend.reuses",
                        server,
                        each -> each.backends().reused())
                .description("Backends that have passed from one of this node's clients to another")
                .register(registry);
        FunctionCounter.builder(
                        "omnisql.backend.timeouts",
                        server,
                        each -> each.backends().timedOut())
                .description("Requests and logins that have got 53300, because no backend became free in time")
                .register(registry);
        FunctionCounter.builder(
                        "omnisql.backend.wait.seconds",
                        server,
                        each -> each.backends().waited().toMillis() / 1e3)
                .description("Time that this node's clients have waited for backends, with their start or reset")
                .register(registry);
    }
}
