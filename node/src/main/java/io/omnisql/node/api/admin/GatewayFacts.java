package io.omnisql.node.api.admin;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.omnisql.node.gateway.RemoteCluster;
import io.omnisql.session.PgServer;
import java.util.Map;

/** The sources of a gateway's health and metrics. */
public record GatewayFacts(RemoteCluster cluster, PgServer sqlServer) {
    void bindMetrics(MeterRegistry registry) {
        Gauge.builder("omnisql.sql.connections", sqlServer::sessions)
                .description("SQL clients that are connected")
                .register(registry);
        Gauge.builder("omnisql.gateway.members", cluster::connectedMembers)
                .description("Members that this gateway is connected to")
                .register(registry);
        Gauge.builder("omnisql.gateway.reaches.leader", () -> cluster.isReady() ? 1 : 0)
                .description("Whether this gateway has reached a leader with a majority in the last 20 seconds")
                .register(registry);
        BackendMetrics.bind(registry, sqlServer);
        sqlServer.setListener(new RequestMetrics(registry));
    }

    /** Adds the reasons to {@code data}. */
    boolean isReady(Map<String, Object> data, boolean isDraining) {
        boolean reachesLeader = cluster.isReady();
        if (!reachesLeader) {
            data.put(
                    "problem",
                    ("the gateway reaches no leader with a majority. " + String.join("; ", cluster.problems()))
                            .strip());
        }
        data.put("gateway", true);
        data.put("members", cluster.connectedMembers());
        data.put("draining", isDraining);
        return reachesLeader && sqlServer.isOpen() && !isDraining;
    }
}
