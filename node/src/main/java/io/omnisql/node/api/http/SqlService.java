package io.omnisql.node.api.http;

import io.omnisql.base.concurrent.Blocking;
import io.omnisql.base.hba.Client;
import io.omnisql.base.hba.RoleRules;
import io.omnisql.node.api.client.LocalClient;
import io.omnisql.node.api.client.Result;
import io.omnisql.node.api.client.TransactionEnd;
import io.omnisql.postgres.admission.ClientNetwork;
import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.protocol.ErrorFields;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.session.PgServer;
import io.omnisql.session.memory.MemoryBudget;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** Executes requests in sessions of the SQL front end, which handles routing, failovers and idempotency keys. Blocks. */
public final class SqlService implements AutoCloseable {
    private static final int REQUESTS_MAX = 64;
    private static final int BODY_BYTES_MAX = 16 << 20;
    private static final int RESULT_BYTES_MAX = 16 << 20;
    private static final Duration BODY_READ_MAX = Duration.ofMinutes(1);
    private static final Duration LOOKUP_MAX = Duration.ofSeconds(10);
    private static final Duration SESSION_LIFETIME = Duration.ofSeconds(1);

    /** A session keeps its default timeout if that differs no more from the time that is left. It saves most requests a SET. */
    private static final Duration TIMEOUT_TOLERANCE = Duration.ofMillis(100);

    private final Semaphore places = new Semaphore(REQUESTS_MAX);
    private final PgServer server;
    private final Passwords passwords;
    private final RequestBodies bodies;
    private final ClientPool pool;
    private final ResultMemory memory;
    private final ReadLevel defaultLevel;
    private final Duration defaultTimeout;

    /** Creates a service with the defaults for requests that specify no read level or timeout. */
    public SqlService(PgServer server, ReadLevel defaultLevel, Duration defaultTimeout) {
        this.server = server;
        this.passwords =
                new Passwords(server::localVerifier, server::verifier, server.passwordAttempts(), new SecureRandom());
        this.bodies = new RequestBodies(server.memory(), BODY_BYTES_MAX, BODY_READ_MAX);
        this.pool = new ClientPool(server, SESSION_LIFETIME);
        this.memory = new ResultMemory(server.memory(), RESULT_BYTES_MAX);
        this.defaultLevel = defaultLevel;
        this.defaultTimeout = defaultTimeout;
    }

    /** A client with the right password, and the rules that decide which databases it may use. */
    public record Authenticated(Login login, Client client, RoleRules rules) {}

    /** Checks the role and the password of an Authorization header. */
    Authenticated login(@Nullable String authorization, Client client) throws RequestRefused {
        return login(BasicCredentials.parse(authorization), client);
    }

    /**
     * Checks a role's password, within the limits for wrong passwords that all ports share. Fails with 28P01 if it is wrong, and with
     * 28000 if the rules admit the client to no database.
     */
    public Authenticated login(String role, String password, Client client) throws RequestRefused {
        return login(BasicCredentials.of(role, password), client);
    }

    private Authenticated login(Optional<BasicCredentials> given, Client client) throws RequestRefused {
        BasicCredentials credentials = given.orElseThrow(SqlService::wrongPassword);
        var network = ClientNetwork.of(client.address());
        RoleRules rules = passwords.unlessPaused(credentials, network, () -> checkRules(credentials.role(), client));
        Login login = passwords.login(credentials, network).orElseThrow(SqlService::wrongPassword);
        return new Authenticated(login, client, rules);
    }

    private RoleRules checkRules(String role, Client client) throws RequestRefused {
        RoleRules rules;
        try {
            rules = Blocking.await(server.rules(role), LOOKUP_MAX, "No memberships");
        } catch (IOException e) {
            throw RequestRefused.tryAgain(SqlState.CANNOT_CONNECT_NOW, "this node's PostgreSQL does not answer");
        }
        HttpRules.checkAnyDatabase(rules, client);
        return rules;
    }

    private static RequestRefused wrongPassword() {
        return new RequestRefused(SqlState.INVALID_PASSWORD, "password authentication failed");
    }

    /** Whether the role can still log in with the same password. Fails if this node has no PostgreSQL to ask. */
    public CompletionStage<Boolean> isValid(Login login) {
        return passwords.isValid(login);
    }

    /** The read level of requests that name none. */
    public ReadLevel defaultLevel() {
        return defaultLevel;
    }

    /** A place among the requests that run at once. It must be closed once. */
    public interface Place extends AutoCloseable {
        @Override
        void close();
    }

    /** Takes a place for a request, or fails with 53300. */
    public Place admit() throws RequestRefused {
        if (!places.tryAcquire()) {
            throw RequestRefused.tryAgain(SqlState.TOO_MANY_CONNECTIONS, "too many requests at once");
        }
        return places::release;
    }

    /** The budget for the memory of all clients. */
    public MemoryBudget memory() {
        return server.memory();
    }

    /** Opens a claim on the memory for results, of at most this size. A small heap allows less. */
    public ResultMemory.Claim claimMemory(int bytesMax) {
        return memory.largeClaim(bytesMax);
    }

    /** Opens a claim on the memory for the results of one request. */
    ResultMemory.Claim claimMemory() {
        return memory.claim();
    }

    /** Reads a request and executes all its statements as one transaction. The result needs the claim until it is sent. */
    ResponseBody execute(
            Authenticated caller,
            BodyStream stream,
            @Nullable Long length,
            SqlCallReader.Headers headers,
            ResultMemory.Claim claim)
            throws RequestRefused {
        try (RequestBodies.Body body = bodies.open()) {
            SqlCall call = new SqlCallReader(defaultTimeout).read(body.read(stream, length), headers, body::reserve);
            HttpRules.checkDatabase(caller.rules, caller.client, call.database());
            try (Place _ = admit()) {
                return execute(caller.login, call, claim);
            }
        }
    }

    private ResponseBody execute(Login login, SqlCall call, ResultMemory.Claim claim) throws RequestRefused {
        long deadline = System.nanoTime() + call.timeout().toNanos();
        StatementPlan plan = StatementPlan.of(call.statements(), call.idempotencyKey() != null);
        ReadLevel level = Optional.ofNullable(call.level()).or(plan::asked).orElse(defaultLevel);
        try (var lease = pool.acquire(new ClientPool.Key(login, startup(login, call, level)), deadline)) {
            LocalClient client = lease.client();
            prepare(client, call, deadline);
            return switch (client.execute(plan.pipeline(), deadline, claim)) {
                case TransactionEnd.Committed(List<Result> results) ->
                    new SqlResponse(
                            Outcome.DONE,
                            plan.requested(results).stream()
                                    .map(ResultTable::of)
                                    .toList(),
                            appliedIndex(client, deadline));
                case TransactionEnd.Failed(ErrorFields error, int completed) ->
                    ErrorResponse.of(error, plan.failedIndex(completed));
                case TransactionEnd.TooLarge(boolean isCommitted) ->
                    ErrorResponse.of(isCommitted ? Outcome.DONE : Outcome.NOT_DONE, claim.error(isCommitted));
                case TransactionEnd.Unknown(String reason) -> unknown(reason);
            };
        } catch (PostgresError refused) {
            boolean mayNotLogIn = refused.sqlState().equals(SqlState.INSUFFICIENT_PRIVILEGE)
                    || refused.sqlState().equals(SqlState.INVALID_AUTHORIZATION_SPECIFICATION);
            throw new RequestRefused(
                    mayNotLogIn ? SqlState.INVALID_PASSWORD : refused.sqlState(),
                    refused.error().message());
        }
    }

    /** What many requests have in common is given at the start of a session, so that most requests need no SET. */
    private Map<String, String> startup(Login login, SqlCall call, ReadLevel level) {
        Map<String, String> startup = new HashMap<>(call.settings());
        startup.put("user", login.role());
        startup.put("database", call.database());
        startup.put("application_name", "omnisql-http");
        startup.put("omnisql.read_level", level.text());
        startup.put("omnisql.timeout", defaultTimeout.toMillis() + "ms");
        return startup;
    }

    private void prepare(LocalClient client, SqlCall call, long deadline) throws RequestRefused {
        if (call.notBefore() > 0) {
            set(client, "not_before", Long.toString(call.notBefore()), deadline);
        }
        if (!call.maxStaleness().isZero()) {
            set(client, "max_staleness", call.maxStaleness().toMillis() + "ms", deadline);
        }
        String key = call.idempotencyKey();
        if (key != null) {
            set(client, "idempotency_key", key, deadline);
        }
        // Only the time that is left, so that the session's more precise error comes before the cancel.
        Duration left = Duration.ofNanos(deadline - System.nanoTime());
        if (left.minus(defaultTimeout).abs().compareTo(TIMEOUT_TOLERANCE) > 0) {
            set(client, "timeout", Math.max(1, left.toMillis()) + "ms", deadline);
        }
    }

    private static void set(LocalClient client, String name, String value, long deadline) throws RequestRefused {
        TransactionEnd answer = client.query("SET omnisql." + name + " = '" + value.replace("'", "''") + "'", deadline);
        if (answer instanceof TransactionEnd.Failed failed) {
            throw new RequestRefused(failed.error().toError());
        }
        if (!(answer instanceof TransactionEnd.Committed)) {
            throw RequestRefused.tryAgain(SqlState.CANNOT_CONNECT_NOW, "the session ended before the request began");
        }
    }

    /** Null if the session has ended in the meantime, which does not change the outcome of the request. */
    private static @Nullable Long appliedIndex(LocalClient client, long deadline) {
        return client.query("SHOW omnisql.applied_index", deadline)
                        instanceof TransactionEnd.Committed(List<Result> results)
                ? Long.valueOf(results.getFirst().rows().iterator().next().getFirst())
                : null;
    }

    private static ErrorResponse unknown(String reason) {
        return ErrorResponse.of(
                Outcome.UNKNOWN,
                new SqlError(
                        SqlState.STATEMENT_COMPLETION_UNKNOWN,
                        "the outcome of the request is unknown",
                        reason,
                        "It may have taken effect, or still do so. With an Idempotency-Key it can be repeated safely."));
    }

    /** Closes the idle sessions. Requests in progress continue. */
    @Override
    public void close() {
        pool.close();
    }
}
