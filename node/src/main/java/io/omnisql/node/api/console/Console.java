package io.omnisql.node.api.console;

import io.omnisql.base.concurrent.Blocking;
import io.omnisql.node.api.client.LocalClient;
import io.omnisql.node.api.client.SqlWithParameters;
import io.omnisql.node.api.http.ClientPool;
import io.omnisql.node.api.http.HttpRules;
import io.omnisql.node.api.http.Login;
import io.omnisql.node.api.http.RequestBodies;
import io.omnisql.node.api.http.RequestRefused;
import io.omnisql.node.api.http.ResultMemory;
import io.omnisql.node.api.http.SqlService;
import io.omnisql.node.api.insights.Insights;
import io.omnisql.node.api.insights.InsightsRequest;
import io.omnisql.node.api.insights.PlanRequest;
import io.omnisql.node.api.shards.ShardReport;
import io.omnisql.node.cluster.membership.Reply;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.server.Names;
import io.omnisql.session.memory.MemoryBudget;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Answers the calls of the page while the node runs. Methods block. Thread-safe. */
final class Console {
    private static final int LOGIN_BYTES_MAX = 4 << 10;
    private static final int BODY_BYTES_MAX = 1 << 20;
    private static final int LOGINS_BYTES_MAX = 8 << 20;
    private static final int RESULT_BYTES_MAX = 64 << 20;
    private static final Duration BODY_READ_MAX = Duration.ofSeconds(30);
    private static final Duration OPENING_MAX = Duration.ofSeconds(15);

    private final OwnNode own;
    private final SqlService service;
    private final ClusterWatch cluster;
    private final Insights insights;
    private final RoleClients clients;
    private final ServerActivity activity;
    private final BrowserSessions sessions = new BrowserSessions();
    /** Separate, so that clients without a password cannot take the memory of the others. */
    private final RequestBodies logins =
            new RequestBodies(new MemoryBudget(LOGINS_BYTES_MAX), LOGIN_BYTES_MAX, BODY_READ_MAX);

    private final RequestBodies bodies;

    /** How a call confirms that the role of its session still has the same password. */
    enum Check {
        /** For calls that reach the database: PostgreSQL must confirm it now. */
        STRICT,
        /** For the others, which must work while PostgreSQL does not: every few seconds, if PostgreSQL answers at once. */
        LENIENT;

        Duration ageMax() {
            return this == STRICT ? Duration.ZERO : Duration.ofSeconds(5);
        }

        Duration waitMax() {
            return this == STRICT ? Duration.ofSeconds(10) : Duration.ofMillis(200);
        }
    }

    /** The body of a login. */
    record Credentials(String role, String password) {
        Credentials {
            Objects.requireNonNull(role, "role");
            Objects.requireNonNull(password, "password");
        }

        @Override
        public String toString() {
            return "Credentials[role=" + role + "]"; // Passwords must not get into logs.
        }
    }

    /** The script to cancel. */
    record ScriptId(String id) {
        ScriptId {
            Objects.requireNonNull(id, "id");
        }
    }

    Console(OwnNode own, SqlService service, ClusterWatch cluster, Insights insights) {
        this.own = own;
        this.service = service;
        this.bodies = new RequestBodies(service.memory(), BODY_BYTES_MAX, BODY_READ_MAX);
        this.cluster = cluster;
        this.insights = insights;
        this.clients = new RoleClients(own.facts().sqlServer());
        this.activity = new ServerActivity(clients, own.facts());
    }

    /** This node's report for a peer. Does not block. */
    byte[] report() {
        return cluster.report();
    }

    /** Checks the password, and opens a session. Only this response contains the session's key. */
    void login(Call call) throws CallRefusal, RequestRefused, IOException {
        HttpServerRequest request = call.request();
        Credentials credentials = call.read(Credentials.class, logins);
        var caller = service.login(credentials.role, credentials.password, HttpRules.clientOf(request));
        BrowserSession session = sessions.open(caller.login(), caller.rules(), System.nanoTime());
        SessionCookie.set(request, session.id());
        Map<String, Object> answer = new HashMap<>(describe(session));
        answer.put("key", session.key());
        call.send(answer);
    }

    /** The session of a call. Refuses the call if it has none, or if the role's password or its right to log in has changed. */
    BrowserSession authenticate(Call call, Check check) throws CallRefusal, RequestRefused {
        HttpServerRequest request = call.request();
        long now = System.nanoTime();
        String key = request.getHeader(BrowserRules.KEY_HEADER);
        if (key == null) {
            throw CallRefusal.noSession();
        }
        BrowserSession session =
                sessions.use(SessionCookie.read(request), key, now).orElseThrow(CallRefusal::noSession);
        try {
            Blocking.await(session.check(_ -> refresh(session), check.ageMax(), now), check.waitMax(), "No verifier");
        } catch (IOException e) {
            if (check == Check.STRICT) {
                throw new CallRefusal(CallRefusal.Reason.UNAVAILABLE, "this node's PostgreSQL does not answer");
            }
        }
        if (session.hasEnded()) {
            throw CallRefusal.noSession();
        }
        // Each call may come from another address than the login.
        HttpRules.checkAnyDatabase(session.rules(), HttpRules.clientOf(request));
        return session;
    }

    /** Gives the session the current rules, and returns whether its login is still valid. */
    private CompletionStage<Boolean> refresh(BrowserSession session) {
        return own.facts()
                .sqlServer()
                .rules(session.login().role())
                .thenAccept(session::setRules)
                .thenCompose(_ -> service.isValid(session.login()));
    }

    /** The session's login, if the rules admit this call to the database; null means the default one. */
    private static Login loginTo(@Nullable String database, Call call, BrowserSession session) throws RequestRefused {
        HttpRules.checkDatabase(
                session.rules(), HttpRules.clientOf(call.request()), database == null ? Names.DATABASE : database);
        return session.login();
    }

    /** The databases to which the rules admit this call. */
    private static Predicate<String> admitted(Call call, BrowserSession session) {
        return database -> {
            try {
                Login _ = loginTo(database, call, session);
                return true;
            } catch (RequestRefused _) {
                return false;
            }
        };
    }

    void session(Call call, BrowserSession session) throws IOException {
        call.send(describe(session));
    }

    private Map<String, Object> describe(BrowserSession session) {
        return Map.of(
                "role", session.login().role(),
                "node", own.id(),
                "clusterId", own.facts().clusterId(),
                "version", own.view().version(),
                "defaultDatabase", Names.DATABASE,
                "defaultReadLevel", service.defaultLevel().text());
    }

    void logout(Call call, BrowserSession session) throws IOException {
        sessions.close(session);
        SessionCookie.delete(call.request());
        call.send(Map.of());
    }

    void cluster(Call call) throws IOException {
        call.sendJson(cluster.state());
    }

    /** Runs a script in a new SQL session. The memory of its results counts until the browser has read them. */
    void runScript(Call call, BrowserSession session) throws CallRefusal, RequestRefused, IOException {
        ScriptRequest request = call.read(ScriptRequest.class, bodies);
        Login login = loginTo(request.database(), call, session);
        ReadLevel level = request.level().orElse(service.defaultLevel());
        try (SqlService.Place _ = service.admit();
                ResultMemory.Claim memory = service.claimMemory(RESULT_BYTES_MAX)) {
            ConsoleScript script = ConsoleScript.parse(request.sql());
            ScriptAnswer answer;
            try (RunningScripts.Entry running = session.scripts().add(request.id());
                    LocalClient client = clients.open(login, request.database(), level, OPENING_MAX)) {
                BooleanSupplier isCancelled = () -> running.isCancelled() || session.hasEnded() || call.isAbandoned();
                answer = script.run(client, request.rowLimit(), memory, isCancelled);
            }
            call.send(answer);
        }
    }

    void cancelScript(Call call, BrowserSession session) throws CallRefusal, RequestRefused, IOException {
        call.send(Map.of("cancelled", session.scripts().cancel(call.read(ScriptId.class, bodies).id)));
    }

    void activity(Call call, BrowserSession session) throws CallRefusal, RequestRefused, IOException {
        String database;
        try {
            database = call.request().getParam("database");
        } catch (IllegalArgumentException malformed) {
            throw CallRefusal.badRequest("the query of the address is malformed");
        }
        try (SqlService.Place _ = service.admit()) {
            call.sendJson(activity.list(loginTo(database, call, session), database, admitted(call, session)));
        }
    }

    void insights(Call call, BrowserSession session) throws CallRefusal, RequestRefused, IOException {
        InsightsRequest request = call.read(InsightsRequest.class, bodies);
        try (SqlService.Place _ = service.admit()) {
            call.send(bodyOf(insights.report(viewer(call, session), request)));
        }
    }

    void plan(Call call, BrowserSession session) throws CallRefusal, RequestRefused, IOException {
        PlanRequest request = call.read(PlanRequest.class, bodies);
        try (SqlService.Place _ = service.admit()) {
            call.send(bodyOf(insights.plan(viewer(call, session), request)));
        }
    }

    private static Insights.Viewer viewer(Call call, BrowserSession session) {
        return new Insights.Viewer(session.login().role(), admitted(call, session));
    }

    private static Object bodyOf(Reply reply) throws CallRefusal {
        return switch (reply) {
            case Reply.Done(Object body) -> body;
            case Reply.Refused refused ->
                throw new CallRefusal(
                        refused.reason() == Reply.Reason.CONFLICT
                                ? CallRefusal.Reason.NOT_FOUND
                                : CallRefusal.Reason.UNAVAILABLE,
                        refused.message());
        };
    }

    void shards(Call call, BrowserSession session) throws CallRefusal, RequestRefused, IOException {
        try (SqlService.Place _ = service.admit();
                ClientPool.Lease lease =
                        clients.borrow(loginTo(null, call, session), null, ReadLevel.LOCAL, RoleClients.ANSWER_MAX)) {
            call.send(ShardReport.read(sql -> RoleClients.ask(lease.client(), SqlWithParameters.of(sql))));
        }
    }

    void signal(Call call, BrowserSession session) throws CallRefusal, RequestRefused, IOException {
        ServerActivity.Signal signal = call.read(ServerActivity.Signal.class, bodies);
        try (SqlService.Place _ = service.admit()) {
            call.send(Map.of("signalled", activity.signal(loginTo(signal.database(), call, session), signal)));
        }
    }
}
