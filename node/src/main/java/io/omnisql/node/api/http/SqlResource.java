package io.omnisql.node.api.http;

import io.omnisql.node.api.connections.HttpConnections;
import io.omnisql.postgres.protocol.SqlState;
import io.smallrye.common.annotation.RunOnVirtualThread;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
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
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** SQL over HTTP. */
@Path("/v1/sql")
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

    /** Checks the client's password, executes the request and sends the outcome. */
    @POST
    @Consumes(MediaType.APPLICATION_JSON)
    @Produces(MediaType.APPLICATION_JSON)
    @RunOnVirtualThread
    public void execute(
            @HeaderParam(HttpHeaders.AUTHORIZATION) @Nullable String authorization,
            @HeaderParam("Idempotency-Key") @Nullable String idempotencyKey,
            @HeaderParam("OmniSQL-Read-Level") @Nullable String readLevel,
            @HeaderParam(HttpHeaders.CONTENT_LENGTH) @Nullable Long length,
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
            try (ResultMemory.Claim claim = running.claimMemory()) {
                send(request, running.execute(caller, new BodyStream(request, SILENCE_MAX), length, headers, claim));
            }
        } catch (RequestRefused refused) {
            send(request, ErrorResponse.of(Outcome.NOT_DONE, refused.error()));
        }
    }

    /** Quarkus would collect the whole body in memory, beyond the budget. */
    private static void send(HttpServerRequest request, ResponseBody body) {
        HttpServerResponse response =
                request.response().putHeader(HttpHeaders.CONTENT_TYPE, "application/json;charset=UTF-8");
        if (body instanceof ErrorResponse failed) {
            setStatus(response, HttpStatus.of(failed.error().sqlstate()));
        }
        try {
            new ResponseStream(request).sendJson(JsonMapper.shared(), body);
        } catch (IOException unread) {
            var _ = request.connection().close();
        }
    }

    private static void setStatus(HttpServerResponse response, Response.Status status) {
        response.setStatusCode(status.getStatusCode());
        if (status == Response.Status.UNAUTHORIZED) {
            response.putHeader(HttpHeaders.WWW_AUTHENTICATE, "Basic realm=\"OmniSQL\", charset=\"UTF-8\"");
        }
        if (status == Response.Status.SERVICE_UNAVAILABLE) {
            response.putHeader(HttpHeaders.RETRY_AFTER, "1");
        }
    }
}
