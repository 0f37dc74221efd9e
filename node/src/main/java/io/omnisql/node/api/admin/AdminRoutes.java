package io.omnisql.node.api.admin;

import static java.util.Objects.requireNonNull;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.DatabaseRequest;
import io.omnisql.admin.DrainRequest;
import io.omnisql.admin.HandoverMode;
import io.omnisql.admin.JoinRequest;
import io.omnisql.admin.LeadershipRequest;
import io.omnisql.admin.ParametersRequest;
import io.omnisql.admin.PriorityRequest;
import io.omnisql.admin.PromoteRequest;
import io.omnisql.admin.Promotion;
import io.omnisql.admin.ReconfigureRequest;
import io.omnisql.admin.RecoveryRequest;
import io.omnisql.admin.Refusal;
import io.omnisql.admin.RoleRequest;
import io.omnisql.admin.RollbackRequest;
import io.omnisql.admin.SchemaRequest;
import io.omnisql.admin.SuperuserRequest;
import io.omnisql.admin.UpgradeRequest;
import io.omnisql.node.api.connections.HttpConnections;
import io.omnisql.node.api.http.JsonProblem;
import io.omnisql.node.cluster.membership.Json;
import io.omnisql.node.cluster.membership.MembershipAdmin;
import io.omnisql.node.cluster.membership.Reply;
import io.omnisql.node.upgrade.UpgradeAdmin;
import io.quarkus.vertx.http.ManagementInterface;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.BodyHandler;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.exc.UnrecognizedPropertyException;
import tools.jackson.databind.exc.ValueInstantiationException;

/** The admin API, with JSON and one path per operation. It is on the management port, because clients can reach the other one. */
@Singleton
public class AdminRoutes {
    private static final Logger LOG = Logger.getLogger(AdminRoutes.class);
    private static final String ROOT = "/admin/v1/";
    private static final String GENERATED_TOKEN_FILE = "admin-header";
    private static final int BODY_BYTES_MAX = 64 << 10;
    private static final String NO_BODY = "{}";
    private static final Reply STARTING = Reply.unavailable("starting", "the node has not begun to start");

    private final HttpConnections connections;
    private volatile @Nullable Open open; // Null until the node begins to start.

    private volatile @Nullable UpgradeAdmin upgrades;

    private record Open(MembershipAdmin membership, CatalogAdmin catalog, LogAdmin log, AdminToken token) {}

    @Inject
    AdminRoutes(HttpConnections connections) {
        this.connections = connections;
    }

    /** Accepts requests with the token in {@code tokenFile} from now on. Without that file, it generates one in the data folder. */
    public void open(
            MembershipAdmin membership, CatalogAdmin catalog, LogAdmin log, Optional<Path> tokenFile, Path dataFolder)
            throws IOException {
        AdminToken token = tokenFile.isPresent()
                ? new AdminToken(tokenFile.get())
                : AdminToken.generated(dataFolder.resolve(GENERATED_TOKEN_FILE));
        open = new Open(membership, catalog, log, token);
    }

    /** Passes the requests about major upgrades on from now on. */
    public void serveUpgrades(UpgradeAdmin admin) {
        upgrades = admin;
    }

    /** An operation of the admin API. Its arguments are in the body. */
    @FunctionalInterface
    private interface Order {
        Reply carryOut(Open admin, byte[] body) throws IOException;
    }

    /** An operation of another part of the node. It runs on a virtual thread, after the token was checked. */
    @FunctionalInterface
    public interface Operation {
        /** Throws {@link IOException} or {@link IllegalArgumentException} if the request is malformed. */
        Reply carryOut(Map<String, String> pathParameters, byte[] body) throws IOException;
    }

    /** Like an {@link Operation}, but it checks the caller's bearer token itself. */
    @FunctionalInterface
    public interface SelfAuthorizing {
        /** The token is empty if the caller has sent none. */
        Reply carryOut(String bearer, byte[] body) throws IOException;
    }

    void register(@Observes ManagementInterface management) {
        Router router = management.router();
        route(router, HttpMethod.GET, "membership", (admin, body) -> new Reply.Done(admin.membership.view()));
        route(router, HttpMethod.POST, "retire", (admin, body) -> admin.membership.retire());
        route(router, HttpMethod.POST, "snapshot", (admin, body) -> admin.log.takeSnapshot());
        route(router, HttpMethod.POST, "trim", (admin, body) -> admin.log.trim());
        post(router, "join", JoinRequest.class, (admin, body) -> admin.membership.join(body));
        post(router, "reconfigure", ReconfigureRequest.class, (admin, body) -> admin.membership.reconfigure(body));
        post(router, "roles", RoleRequest.class, (admin, body) -> admin.catalog.changeRole(body));
        post(router, "schemas", SchemaRequest.class, (admin, body) -> admin.catalog.changeSchema(body));
        post(router, "databases", DatabaseRequest.class, (admin, body) -> admin.catalog.changeDatabase(body));
        post(router, "superuser", SuperuserRequest.class, (admin, body) -> admin.catalog.changeSuperuser(body));
        post(router, "parameters/check", ParametersRequest.class, (admin, body) -> admin.catalog.checkParameters(body));
        post(
                router,
                "leadership",
                LeadershipRequest.class,
                (admin, body) -> admin.membership.handOver(body.memberId(), HandoverMode.of(body)));
        post(
                router,
                "drain",
                DrainRequest.class,
                (admin, body) -> admin.membership.drain(requireNonNull(body.drain(), "drain")));
        post(
                router,
                "priorities",
                PriorityRequest.class,
                (admin, body) -> admin.membership.prioritise(
                        requireNonNull(body.memberId(), "memberId"), requireNonNull(body.priority(), "priority")));
        post(
                router,
                "recover-from-quorum-loss",
                RecoveryRequest.class,
                (admin, body) ->
                        admin.membership.recoverFromQuorumLoss(requireNonNull(body.clusterUid(), "clusterUid")));
        post(router, "promote", PromoteRequest.class, AdminRoutes::promote);
        registerUpgrades(router);
    }

    private void registerUpgrades(Router router) {
        route(router, HttpMethod.GET, "upgrade", (_, _) -> upgrade(UpgradeAdmin::status));
        post(router, "upgrade", UpgradeRequest.class, (_, body) -> upgrade(admin -> admin.begin(body)));
        post(router, "upgrade/rollback", RollbackRequest.class, (_, body) -> upgrade(admin -> admin.rollBack(body)));
        route(router, HttpMethod.POST, "upgrade/finish", (_, _) -> upgrade(UpgradeAdmin::finish));
    }

    private Reply upgrade(Function<UpgradeAdmin, Reply> order) {
        return Optional.ofNullable(upgrades).map(order).orElse(STARTING);
    }

    private static Reply promote(Open admin, PromoteRequest body) {
        return admin.membership.promote(Promotion.of(Boolean.TRUE.equals(body.force())));
    }

    private <T> void post(Router router, String path, Class<T> bodyType, BiFunction<Open, T, Reply> order) {
        route(router, HttpMethod.POST, path, (admin, body) -> order.apply(admin, Json.read(body, bodyType)));
    }

    private void route(Router router, HttpMethod method, String path, Order order) {
        serve(router, method, path, (call, body) -> answer(call, order, body));
    }

    /** Adds an operation at this path below {@code /admin/v1/}. */
    public void add(Router router, HttpMethod method, String path, Operation operation) {
        serve(
                router,
                method,
                path,
                (call, body) -> answer(call, (_, _) -> operation.carryOut(call.pathParams(), body), body));
    }

    /** Adds a POST that does not need the admin token. The limits for unauthenticated connections keep applying. */
    public void addWithOwnToken(Router router, String path, SelfAuthorizing operation) {
        serve(router, HttpMethod.POST, path, (call, body) -> {
            String header = String.valueOf(call.request().getHeader("Authorization"));
            String bearer = header.startsWith(AdminToken.SCHEME) ? header.substring(AdminToken.SCHEME.length()) : "";
            Open api = open;
            return api == null ? STARTING : carryOut(api, (_, _) -> operation.carryOut(bearer, body), body);
        });
    }

    private void serve(
            Router router, HttpMethod method, String path, BiFunction<RoutingContext, byte[], Reply> handler) {
        router.route(method, ROOT + path)
                .handler(BodyHandler.create(false).setBodyLimit(BODY_BYTES_MAX))
                .handler(call -> {
                    Context context = call.vertx().getOrCreateContext();
                    byte[] bytes = body(call.body().buffer());
                    Thread.ofVirtual().name("admin-" + path).start(() -> {
                        Reply reply = handler.apply(call, bytes);
                        context.runOnContext(ignored -> send(call, reply));
                    });
                });
    }

    private static byte[] body(@Nullable Buffer sent) {
        Buffer body = sent == null || sent.length() == 0 ? Buffer.buffer(NO_BODY) : sent;
        return body.getBytes();
    }

    private Reply answer(RoutingContext call, Order order, byte[] body) {
        Open api = open;
        if (api == null) {
            return STARTING;
        }
        String refusal = api.token.refusal(call.request().getHeader("Authorization"));
        if (refusal != null) {
            return new Reply.Refused(Reply.Reason.UNAUTHORIZED, "unauthorized", refusal, null);
        }
        connections.authenticated(call.request());
        return carryOut(api, order, body);
    }

    private static Reply carryOut(Open api, Order order, byte[] body) {
        try {
            return order.carryOut(api, body);
        } catch (IOException unread) {
            return switch (unread.getCause()) {
                // Thrown by the record's constructor, with a clear message.
                case ValueInstantiationException refused ->
                    incomplete(Objects.requireNonNullElse(refused.getCause(), refused));
                case UnrecognizedPropertyException unknown -> Reply.badRequest("unknown: " + unknown.getPropertyName());
                case JacksonException malformed -> Reply.badRequest(JsonProblem.of(malformed));
                case null, default -> incomplete(unread);
            };
        } catch (NullPointerException | IllegalArgumentException incomplete) {
            return incomplete(incomplete);
        } catch (RuntimeException e) {
            LOG.error("A request to the admin API failed", e);
            return Reply.unavailable("failed", String.valueOf(e.getMessage()));
        }
    }

    private static Reply incomplete(Throwable why) {
        return Reply.badRequest("missing or wrong: " + why.getMessage());
    }

    private static int status(Reply.Reason reason) {
        return switch (reason) {
            case BAD_REQUEST -> 400;
            case UNAUTHORIZED -> 401;
            case CONFLICT -> 409;
            case UNAVAILABLE -> 503;
        };
    }

    private static void send(RoutingContext call, Reply reply) {
        switch (reply) {
            case Reply.Done(Object body) -> send(call, 200, body);
            case Reply.Refused(Reply.Reason reason, String code, String message, @Nullable ClusterMembership current) ->
                send(call, status(reason), new Refusal(current, new Refusal.Cause(code, message)));
        }
    }

    private static void send(RoutingContext call, int status, Object body) {
        if (!call.response().ended()) {
            call.response()
                    .setStatusCode(status)
                    .putHeader("Content-Type", "application/json")
                    .end(Buffer.buffer(Json.write(body)));
        }
    }
}
