package io.omnisql.node.api.http;

import static java.util.Objects.requireNonNull;

import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Response;

/** Serves the description of the HTTP interfaces, which the build copies from docs/openapi.yaml. */
@Path("/q/openapi")
public class OpenApiResource {
    /** Returns the document as YAML. */
    @GET
    public Response document() {
        var document = requireNonNull(getClass().getResourceAsStream("/openapi.yaml"), "the build lacks openapi.yaml");
        return Response.ok(document, "application/yaml;charset=UTF-8").build();
    }
}
