package io.omnisql.node.api.admin;

import io.smallrye.common.annotation.NonBlocking;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;

/** Returns the status of a node. Needs no password, so it contains no secrets: no statements, roles or addresses. */
@Path("/v1/status")
@Tag(name = "Administration")
public class StatusResource {
    private final NodeView view;

    @Inject
    StatusResource(NodeView view) {
        this.view = view;
    }

    /** Returns the current state. */
    @GET
    @Produces(MediaType.APPLICATION_JSON)
    @NonBlocking
    @Operation(
            operationId = "status",
            summary = "Returns the state of this node",
            description =
                    "Role, leader, log indexes, peers and WAL positions. The request never waits for PostgreSQL or other nodes.")
    @APIResponse(
            responseCode = "200",
            description = "The current state.",
            content = @Content(schema = @Schema(implementation = NodeStatus.class)))
    @APIResponse(responseCode = "503", description = "The replication protocol of this node does not run yet.")
    public Response status() {
        return view.get()
                .map(watched -> Response.ok(StatusReport.of(watched.facts(), view)))
                .orElseGet(() -> Response.status(Response.Status.SERVICE_UNAVAILABLE))
                .build();
    }
}
