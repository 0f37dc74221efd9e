package io.omnisql.node.api.http;

import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Response;

/** Serves the description of the HTTP interfaces, which the build copies from docs/openapi.yaml. */
@Path("/q/openapi")
public class OpenApiResource {
    /** Returns the document as YAML. */
    @GET
    public Response document() {
        return Response.ok(getClass().getResourceAsStream("/openapi.yaml"), "application/yaml;charset=UTF-8")
                .build();
    }
}
