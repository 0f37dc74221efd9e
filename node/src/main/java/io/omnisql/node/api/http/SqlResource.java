package io.omnisql.node.api.http;

import io.omnisql.node.session.login.HttpConnections;
import io.omnisql.postgres.protocol.SqlState;
import io.smallrye.common.annotation.RunOnVirtualThread;
import io.vertx.core.http.HttpServerRequest;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.time.Duration;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.enums.SecuritySchemeType;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.security.SecurityRequirement;
import org.eclipse.microprofile.openapi.annotations.security.SecurityScheme;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;

/** SQL over HTTP. */
@Path("/v1/sql")
@Tag(name = "SQL")
@SecurityScheme(
        securitySchemeName = "role",
        type = SecuritySchemeType.HTTP,
        scheme = "basic",
        description = "A role of the database and its password, as on the SQL port.")
public class SqlResource {

    private static final Duration SILENCE_MAX = Duration.ofSeconds(10);

    private final HttpConnections connections;
    private volatile @Nullable SqlService service;

    @Inject
    SqlResource(HttpConnections connections) {
        this.connections = connections;
    }

    /** Sets the service that executes new requests. Without one, before the node's start and after its stop, they fail with 57P03. */
    public void serve(@Nullable SqlService running) {
        service = running;
    }

    /** Checks the client's password, executes the request and returns the outcome. */
    @POST
    @Consumes(MediaType.APPLICATION_JSON)
    @Produces(MediaType.APPLICATION_JSON)
    @RunOnVirtualThread
    @SecurityRequirement(name = "role")
    @Operation(
            operationId = "executeSql",
            summary = "Executes statements as one transaction",
            description =
                    "If any statement writes, the transaction runs on the leader, and the response follows when its commit is decided. "
                            + "If all of them read, they run at the read level.")
    @RequestBody(
            required = true,
            content = @Content(mediaType = "application/json", schema = @Schema(implementation = SqlRequest.class)))
    @APIResponse(
            responseCode = "200",
            description = "All statements succeeded.",
            content = @Content(schema = @Schema(implementation = SqlResponse.class)))
    @APIResponse(
            responseCode = "400",
            description = "The request or a statement is wrong (most SQLSTATE classes: 22, 42, 0A, P0, 08P01).",
            content = @Content(schema = @Schema(implementation = ErrorResponse.class)))
    @APIResponse(
            responseCode = "401",
            description = "Unknown role, wrong password, or the role may not log in (28P01).",
            content = @Content(schema = @Schema(implementation = ErrorResponse.class)))
    @APIResponse(
            responseCode = "403",
            description = "The role lacks a privilege (42501).",
            content = @Content(schema = @Schema(implementation = ErrorResponse.class)))
    @APIResponse(
            responseCode = "409",
            description =
                    "A constraint is violated (class 23), or the transaction conflicts with another one (class 40: try again).",
            content = @Content(schema = @Schema(implementation = ErrorResponse.class)))
    @APIResponse(
            responseCode = "413",
            description =
                    "Request or result is too large (class 54). The outcome is done if the transaction had already committed.",
            content = @Content(schema = @Schema(implementation = ErrorResponse.class)))
    @APIResponse(
            responseCode = "500",
            description = "The node has an internal problem (classes 58, XX).",
            content = @Content(schema = @Schema(implementation = ErrorResponse.class)))
    @APIResponse(
            responseCode = "503",
            description = "No effect: no leader in time, too many requests, or the node starts (classes 08, 53, 57).",
            content = @Content(schema = @Schema(implementation = ErrorResponse.class)))
    @APIResponse(
            responseCode = "504",
            description =
                    "The request did not end in time and had no effect (57014), or the outcome of a write is unknown (40003).",
            content = @Content(schema = @Schema(implementation = ErrorResponse.class)))
    public Response execute(
            @HeaderParam(HttpHeaders.AUTHORIZATION) @Parameter(hidden = true) @Nullable String authorization,
            @HeaderParam("Idempotency-Key")
                    @Parameter(
                            description =
                                    "Identifies a write. If the client repeats the write with the same key, at any node, it is "
                                            + "executed only once and returns its first result. A key is valid for a day. Reads ignore it.",
                            schema = @Schema(type = SchemaType.STRING, maxLength = SqlCallReader.KEY_CHARACTERS_MAX))
                    @Nullable
                    String idempotencyKey,
            @HeaderParam("OmniSQL-Read-Level")
                    @Parameter(description = "The same as read_level: local, leader or linearizable.")
                    @Nullable
                    String readLevel,
            @HeaderParam(HttpHeaders.CONTENT_LENGTH) @Parameter(hidden = true) @Nullable Long length,
            @Context HttpServerRequest request) {
        SqlService running = service;
        try {
            if (running == null) {
                throw new RequestRefused(SqlState.CANNOT_CONNECT_NOW, "the node is starting up or stopping");
            }
            // The body is read only after the login: an unauthenticated client must not use memory.
            SqlService.Authenticated caller = running.login(authorization, HttpRules.clientOf(request));
            connections.authenticated(request);
            var headers = new SqlCallReader.Headers(readLevel, idempotencyKey);
            return switch (running.execute(caller, new BodyStream(request, SILENCE_MAX), length, headers)) {
                case SqlResponse done -> Response.ok(done).build();
                case ErrorResponse error -> failed(error);
            };
        } catch (RequestRefused refused) {
            return failed(ErrorResponse.of(Outcome.NOT_DONE, refused.error()));
        }
    }

    private static Response failed(ErrorResponse response) {
        Response.Status status = HttpStatus.of(response.error().sqlstate());
        var builder = Response.status(status).entity(response).type(MediaType.APPLICATION_JSON_TYPE);
        if (status == Response.Status.UNAUTHORIZED) {
            builder.header(HttpHeaders.WWW_AUTHENTICATE, "Basic realm=\"OmniSQL\", charset=\"UTF-8\"");
        }
        if (status == Response.Status.SERVICE_UNAVAILABLE) {
            builder.header(HttpHeaders.RETRY_AFTER, 1);
        }
        return builder.build();
    }
}
