package io.omnisql.node.api.admin;

import io.smallrye.common.annotation.NonBlocking;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;

/** Returns the status of a node. Needs no password, so it contains no secrets: no statements, roles or addresses. */
@Path("/v1/status")
public class StatusResource {
    private final NodeView view;

    @Inject
    StatusResource(NodeView view) {
        this.view = view;
    }

    /** Returns the current state, or 503 before the replication protocol runs. Never waits for PostgreSQL or other nodes. */
    @GET
    @Produces(MediaType.APPLICATION_JSON)
    @NonBlocking
    public Response status() {
        return view.get()
                .map(watched -> Response.ok(StatusReport.of(watched.facts(), view)))
                .orElseGet(() -> Response.status(Response.Status.SERVICE_UNAVAILABLE))
                .build();
    }
}
