package io.omnisql.node.api.console;

import io.micrometer.core.instrument.MeterRegistry;
import io.omnisql.admin.ClusterMembership;
import io.omnisql.base.concurrent.Periodic;
import io.omnisql.node.api.admin.NodeFacts;
import io.omnisql.node.api.admin.NodeView;
import io.omnisql.node.api.connections.HttpConnections;
import io.omnisql.node.api.console.Console.Check;
import io.omnisql.node.api.http.RequestRefused;
import io.omnisql.node.api.http.SqlService;
import io.omnisql.node.api.insights.Insights;
import io.omnisql.node.cluster.transport.CallDispatcher;
import io.omnisql.node.cluster.transport.Identity;
import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.node.cluster.transport.PeerTransport;
import io.quarkus.vertx.http.ManagementInterface;
import io.vertx.core.Context;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.eclipse.microprofile.config.Config;
import org.jspecify.annotations.Nullable;

/** The paths of the console on the HTTP port. The pages are served at all times, the calls while the node runs. */
@Singleton
public class ConsoleRoutes {
    private static final String ROOT = "/console/";
    private static final String API = ROOT + "api/";
    private static final int FOUND = 302;

    /** The calls of the admin API that the page needs. All others, such as those for roles, stay on the management port. */
    private static final Set<String> ADMIN_CALLS = Set.of(
            "GET admin/v1/membership",
            "GET admin/v1/backups",
            "POST admin/v1/backups",
            "POST admin/v1/leadership",
            "POST admin/v1/priorities",
            "POST admin/v1/drain",
            "POST admin/v1/reconfigure");

    private final HttpConnections connections;
    private final NodeView view;
    private final MeterRegistry registry;
    private final Insights insights;
    private final int httpPort;
    private final Pages pages = new Pages();
    private volatile @Nullable Router management;
    private volatile @Nullable Console console;

    /** A call that needs a session. */
    @FunctionalInterface
    private interface Operation {
        void answer(Console console, Call call, BrowserSession session) throws CallRefusal, RequestRefused, IOException;
    }

    @Inject
    ConsoleRoutes(
            HttpConnections connections, NodeView view, MeterRegistry registry, Insights insights, Config config) {
        this.connections = connections;
        this.view = view;
        this.registry = registry;
        this.insights = insights;
        boolean isPlain = config.getOptionalValue("quarkus.http.insecure-requests", String.class)
                .map("enabled"::equalsIgnoreCase)
                .orElse(true);
        this.httpPort = config.getValue(isPlain ? "quarkus.http.port" : "quarkus.http.ssl-port", Integer.class);
    }

    /** Answers calls for this node until the result is closed. Closing ends all sessions of the console. */
    public AutoCloseable open(
            NodeFacts facts,
            Identity identity,
            Supplier<ClusterMembership> configuration,
            PeerTransport transport,
            SqlService service) {
        var own = new OwnNode(facts, view, identity, configuration, transport, httpPort, registry);
        var cluster = new ClusterWatch(own, new LoadHistory(registry));
        var periodic = new Periodic();
        periodic.start(
                "console-watch",
                ClusterWatch.PERIOD,
                own.facts().replicator().idleness(),
                ClusterWatch.IDLE_PERIOD,
                cluster::measure);
        console = new Console(own, service, cluster, insights);
        return () -> {
            console = null;
            periodic.close();
        };
    }

    /** Registers the handlers that answer the consoles of peers while this node runs. */
    public void answerPeers(CallDispatcher dispatcher) {
        dispatcher.register(PeerCalls.Marker.INSIGHTS, (_, payload) -> insights.answerPeer(payload));
        dispatcher.register(PeerCalls.Marker.CONSOLE_REPORT, (_, _) -> {
            Console running = console;
            return running == null ? null : CompletableFuture.supplyAsync(running::report, Thread::startVirtualThread);
        });
    }

    void managementPort(@Observes ManagementInterface port) {
        management = port.router();
    }

    void register(@Observes Router router) {
        router.route(ROOT + "*").handler(routing -> {
            BrowserRules.protect(routing.response());
            routing.next();
        });
        router.routeWithRegex("/|/console")
                .method(HttpMethod.GET)
                .method(HttpMethod.HEAD)
                .handler(this::redirect);
        router.post(API + "login")
                .handler(routing -> Call.start(routing, call -> running(call).login(call)));
        route(router.get(API + "session"), Check.LENIENT, Console::session);
        route(router.post(API + "logout"), Check.LENIENT, Console::logout);
        route(router.get(API + "cluster"), Check.LENIENT, (running, call, session) -> running.cluster(call));
        route(router.post(API + "sql"), Check.STRICT, Console::runScript);
        route(router.post(API + "sql/cancel"), Check.LENIENT, Console::cancelScript);
        route(router.get(API + "activity"), Check.STRICT, Console::activity);
        route(router.post(API + "activity/cancel"), Check.STRICT, Console::signal);
        route(router.post(API + "insights"), Check.STRICT, Console::insights);
        route(router.post(API + "insights/plan"), Check.STRICT, Console::plan);
        route(router.get(API + "shards"), Check.STRICT, Console::shards);
        router.route(API + "*").handler(this::administer);
        router.route(ROOT + "*").method(HttpMethod.GET).method(HttpMethod.HEAD).handler(routing -> {
            String path = below(ROOT, routing);
            Call.start(routing, call -> pages.serve(call, path));
        });
    }

    /** The address is relative, so that it also holds behind a proxy that adds a prefix. */
    private void redirect(RoutingContext routing) {
        var _ = routing.response()
                .setStatusCode(FOUND)
                .putHeader(HttpHeaders.LOCATION, ROOT.substring(1))
                .end();
    }

    private void route(Route route, Check check, Operation operation) {
        route.handler(routing -> Call.start(routing, authenticated(check, operation)));
    }

    private Call.Handler authenticated(Check check, Operation operation) {
        return call -> {
            Console running = running(call);
            BrowserSession session = running.authenticate(call, check);
            connections.authenticated(call.request());
            operation.answer(running, call, session);
        };
    }

    private Console running(Call call) throws CallRefusal {
        BrowserRules.checkOrigin(call.request());
        Console running = console;
        if (running == null) {
            throw new CallRefusal(CallRefusal.Reason.UNAVAILABLE, NodeView.NOT_RUNNING.message());
        }
        return running;
    }

    /** Passes a call of a session to the routes of the management port, which check the admin token. */
    private void administer(RoutingContext routing) {
        Router admin = management;
        Context loop = routing.vertx().getOrCreateContext();
        if (admin == null || !ADMIN_CALLS.contains(routing.request().method() + " " + below(API, routing))) {
            Call.start(routing, call -> {
                throw new CallRefusal(CallRefusal.Reason.NOT_FOUND, "the console has no such call");
            });
            return;
        }
        Operation pass = (running, call, session) -> loop.runOnContext(ignored -> admin.handleContext(routing));
        Call.start(routing, authenticated(Check.LENIENT, pass));
    }

    private static String below(String folder, RoutingContext routing) {
        String path = routing.normalizedPath();
        return path.startsWith(folder) ? path.substring(folder.length()) : "";
    }
}
