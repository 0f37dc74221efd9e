package io.omnisql.node.api.admin;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.exc.ValueInstantiationException;
import io.omnisql.node.api.http.JsonProblem;
import io.omnisql.node.cluster.membership.Change;
import io.omnisql.node.cluster.membership.ClusterMembership;
import io.omnisql.node.cluster.membership.Json;
import io.omnisql.node.cluster.membership.MembershipAdmin;
import io.omnisql.node.cluster.membership.Reply;
import io.omnisql.node.cluster.membership.RoleRequest;
import io.omnisql.node.cluster.membership.SchemaRequest;
import io.omnisql.node.session.admission.HttpConnections;
import io.quarkus.vertx.http.ManagementInterface;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.BodyHandler;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The admin API on the management port: JSON requests and responses, with one path per operation. It is not on the HTTP port for SQL,
 * because clients can reach that port.
 */
@Singleton
public class AdminRoutes {
    private static final Logger LOG = Logger.getLogger(AdminRoutes.class);
    private static final String ROOT = "/admin/v1/";
    private static final int BODY_BYTES_MAX = 64 << 10;
    private static final String NO_BODY = "{}";

    private final AdminApiContext api;
    private final HttpConnections connections;

    @Inject
    AdminRoutes(AdminApiContext api, HttpConnections connections) {
        this.api = api;
        this.connections = connections;
    }

    /** An operation of the admin API. Its arguments are in the body. */
    @FunctionalInterface
    private interface Order {
        Reply carryOut(MembershipAdmin membership, byte[] body) throws IOException;
    }

    /** The member that should become the leader; null for the most suitable one. */
    record LeadershipBody(@Nullable Long memberId) {}

    /** A member's priority. */
    record PriorityBody(Long memberId, Integer priority) {}

    /** Whether clients should use other nodes. */
    record DrainBody(Boolean drain) {}

    /** The cluster that lost its quorum. */
    record RecoveryBody(UUID clusterUid) {}

    /** The slot of a write to cancel. No write holds up the log, so the answer is always that it is not slow. */
    record CancelWriteBody(Long slot, @Nullable Boolean anyway) {}

    /** An error in a response. */
    record ErrorBody(String code, String message) {}

    void register(@Observes ManagementInterface management, Vertx vertx) {
        Router router = management.router();
        route(router, vertx, HttpMethod.GET, "membership", (membership, body) -> new Reply.Done(membership.view()));
        route(
                router,
                vertx,
                HttpMethod.POST,
                "join",
                (membership, body) -> membership.join(Json.read(body, MembershipAdmin.Join.class)));
        route(
                router,
                vertx,
                HttpMethod.POST,
                "reconfigure",
                (membership, body) -> membership.reconfigure(Json.read(body, Change.Request.class)));
        route(
                router,
                vertx,
                HttpMethod.POST,
                "leadership",
                (membership, body) -> membership.handOver(Json.read(body, LeadershipBody.class).memberId));
        route(router, vertx, HttpMethod.POST, "priorities", (membership, body) -> {
            PriorityBody order = Json.read(body, PriorityBody.class);
            return membership.prioritise(
                    Objects.requireNonNull(order.memberId, "memberId"),
                    Objects.requireNonNull(order.priority, "priority"));
        });
        route(
                router,
                vertx,
                HttpMethod.POST,
                "drain",
                (membership, body) ->
                        membership.drain(Objects.requireNonNull(Json.read(body, DrainBody.class).drain, "drain")));
        route(router, vertx, HttpMethod.POST, "retire", (membership, body) -> membership.retire());
        route(
                router,
                vertx,
                HttpMethod.POST,
                "recover-from-quorum-loss",
                (membership, body) -> membership.recoverFromQuorumLoss(
                        Objects.requireNonNull(Json.read(body, RecoveryBody.class).clusterUid, "clusterUid")));
        registerDatabase(router, vertx);
    }

    /** Requests about the log and the database. */
    private void registerDatabase(Router router, Vertx vertx) {
        route(router, vertx, HttpMethod.POST, "snapshot", (membership, body) -> membership.takeSnapshot());
        route(router, vertx, HttpMethod.POST, "trim", (membership, body) -> membership.trim());
        route(router, vertx, HttpMethod.POST, "cancel-write", (membership, body) -> {
            CancelWriteBody order = Json.read(body, CancelWriteBody.class);
            return membership.cancelWrite(
                    Objects.requireNonNull(order.slot, "slot"), Boolean.TRUE.equals(order.anyway));
        });
        route(
                router,
                vertx,
                HttpMethod.POST,
                "roles",
                (membership, body) -> membership.changeRole(Json.read(body, RoleRequest.class)));
        route(
                router,
                vertx,
                HttpMethod.POST,
                "schemas",
                (membership, body) -> membership.changeSchema(Json.read(body, SchemaRequest.class)));
    }

    private void route(Router router, Vertx vertx, HttpMethod method, String path, Order order) {
        router.route(method, ROOT + path)
                .handler(BodyHandler.create(false).setBodyLimit(BODY_BYTES_MAX))
                .handler(call -> {
                    Context context = vertx.getOrCreateContext();
                    byte[] bytes = body(call.body().buffer());
                    Thread.ofVirtual().name("admin-" + path).start(() -> {
                        Answer answer = answer(call, order, bytes);
                        context.runOnContext(ignored -> send(call, answer));
                    });
                });
    }

    private static byte[] body(@Nullable Buffer sent) {
        Buffer body = sent == null || sent.length() == 0 ? Buffer.buffer(NO_BODY) : sent;
        return body.getBytes();
    }

    private record Answer(int status, Object body) {}

    private Answer answer(RoutingContext call, Order order, byte[] body) {
        AdminApiContext.Open open = api.get();
        if (open == null) {
            return error(503, "starting", "the node has not begun to start", null);
        }
        String refusal = open.token().refusal(call.request().getHeader("Authorization"));
        if (refusal != null) {
            return error(401, "unauthorized", refusal, null);
        }
        connections.authenticated(call.request());
        try {
            return answer(order.carryOut(open.membership(), body));
        } catch (ValueInstantiationException refused) { // Thrown by the record's constructor, with a clear message.
            return incomplete(Objects.requireNonNullElse(refused.getCause(), refused));
        } catch (UnrecognizedPropertyException unknown) {
            return error(400, "bad_request", "unknown: " + unknown.getPropertyName(), null);
        } catch (JsonProcessingException malformed) {
            return error(400, "bad_request", JsonProblem.of(malformed), null);
        } catch (IOException | NullPointerException | IllegalArgumentException incomplete) {
            return incomplete(incomplete);
        } catch (RuntimeException e) {
            LOG.error("A request to the admin API failed", e);
            return error(503, "failed", String.valueOf(e.getMessage()), null);
        }
    }

    private static Answer incomplete(Throwable why) {
        return error(400, "bad_request", "missing or wrong: " + why.getMessage(), null);
    }

    private static Answer answer(Reply reply) {
        return switch (reply) {
            case Reply.Done(Object body) -> new Answer(200, body);
            case Reply.Refused(Reply.Reason reason, String code, String message, @Nullable ClusterMembership current) ->
                error(status(reason), code, message, current);
        };
    }

    private static int status(Reply.Reason reason) {
        return switch (reason) {
            case BAD_REQUEST -> 400;
            case CONFLICT -> 409;
            case UNAVAILABLE -> 503;
        };
    }

    private static Answer error(int status, String code, String message, @Nullable ClusterMembership current) {
        var body = new TreeMap<String, Object>();
        body.put("error", new ErrorBody(code, message));
        if (current != null) {
            body.put("configuration", current);
        }
        return new Answer(status, body);
    }

    private static void send(RoutingContext call, Answer answer) {
        if (!call.response().ended()) {
            call.response()
                    .setStatusCode(answer.status)
                    .putHeader("Content-Type", "application/json")
                    .end(Buffer.buffer(Json.write(answer.body)));
        }
    }
}
