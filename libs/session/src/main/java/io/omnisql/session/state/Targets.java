package io.omnisql.session.state;

import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.base.time.ClusterTime;
import io.omnisql.postgres.client.SessionDefaults;
import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.StartupPacket;
import io.omnisql.postgres.protocol.StartupPacket.StartupMessage;
import io.omnisql.postgres.server.Internals;
import io.omnisql.postgres.server.Names;
import io.omnisql.session.leader.PrimarySessions;
import io.omnisql.session.plan.Site;
import io.omnisql.session.pool.Admission;
import io.omnisql.session.pool.Ticket;
import io.omnisql.session.request.Errors;
import io.omnisql.session.server.Answer;
import io.omnisql.session.server.Origin;
import io.omnisql.session.server.Server;
import io.omnisql.session.server.Servers;
import io.omnisql.session.server.Target;
import io.omnisql.session.wire.Stages;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The PostgreSQL sessions of one client: at most one at each site, opened when it is first needed. Event loop only. */
public final class Targets {
    /** The name under which PostgreSQL reports its version. */
    public static final String SERVER_VERSION = "server_version";

    /** After its term, a leader gets this long to deliver its last answers and to say which requests it has not run. A
     * member gets as long to say that a request may have crashed its standby. */
    private static final Duration LAST_WORDS = Duration.ofMillis(200);

    private static final List<SqlError> FINAL_REFUSALS =
            List.of(Errors.DATABASE_REPLACED, SqlError.ROLE_REPLACED, LoginPassword.CHANGED, LoginDefaults.CHANGED);

    /** {@link SessionDefaults} cannot find the settings {@code omnisql.*}. An empty one stands for the node's default. */
    private static final String NO_OWN_DEFAULTS = ClientSettings.NAMES.stream()
            .map(name -> "-c " + ClientSettings.PREFIX + name + "= ")
            .collect(Collectors.joining());

    private final Context loop;
    private final Servers servers;
    private final Target.Owner owner;
    private final Map<String, String> parameters;
    private final boolean isSuperuser;
    private final Map<Site, Target> bySite = new EnumMap<>(Site.class);
    private final ReadPlacement placement;
    private @Nullable Origin origin;
    private String serverVersion = "";
    private boolean pipelineOpensBlock;

    /**
     * A new target.
     *
     * @param greeting the answer to its startup
     * @param settings the answer to the question of {@code Borrower.logIn}
     */
    public record Opened(Target target, Answer greeting, Answer settings) {}

    /** @param parameters the client's startup parameters */
    public Targets(Context loop, Servers servers, Target.Owner owner, Map<String, String> parameters) {
        this.loop = loop;
        this.servers = servers;
        this.owner = owner;
        this.placement = new ReadPlacement(servers);
        this.isSuperuser = Names.SUPERUSER.equals(parameters.get("user"));
        this.parameters = isSuperuser ? new LinkedHashMap<>(parameters) : parameters;
        if (isSuperuser) { // The later options and all other parameters take precedence.
            this.parameters.put("options", NO_OWN_DEFAULTS + parameters.getOrDefault("options", ""));
        }
    }

    /** Where the session reads. */
    public ReadPlacement placement() {
        return placement;
    }

    /** The open target at this site, if any. */
    public @Nullable Target get(Site site) {
        Target target = bySite.get(site);
        return target == null || target.loss() != null ? null : target;
    }

    /** Opens the target at this site without a pool. Fails like {@link #start}. */
    public Future<Opened> open(Site site, Duration limit) {
        Server server = placement.at(site);
        if (server == null) {
            return Future.failedFuture("There is no server");
        }
        var target = new Target(loop, server, owner);
        bySite.put(site, target);
        return start(target, null, Map.of(), limit);
    }

    /** A target that is not open yet. Its messages and its loss are not the client's before {@link #add}. */
    public Target create(Server server) {
        return new Target(loop, server, event -> owner.handle(event));
    }

    /** Treats another client's former target like one from {@link #create}. */
    public void supervise(Target target) {
        target.setOwner(event -> owner.handle(event));
    }

    /** Starts the backend, with further parameters. Fails with {@link SqlFailure} if PostgreSQL refuses the client, otherwise if it is unavailable. */
    public Future<Opened> start(Target target, @Nullable Ticket ticket, Map<String, String> further, Duration limit) {
        var all = new LinkedHashMap<>(origin == null ? parameters : origin.addTo(parameters));
        all.putAll(further);
        if (origin == null && !isSuperuser) {
            all.put(Admission.LOGIN, "on");
        }
        if (ticket != null) {
            all.put(Ticket.PARAMETER, ticket.text());
        }
        return target.open(startup(all), isSuperuser ? Origin.SUPERUSER_SCRIPT : Origin.SCRIPT, limit)
                .map(greeting -> greeted(target, greeting, Answer.NONE))
                .onFailure(refused -> target.close(true))
                .recover(failure -> Future.failedFuture(refusal(target, failure)));
    }

    /** The target is the client's from now on. */
    public void add(Target target) {
        target.setOwner(owner);
        bySite.put(target.site(), target);
    }

    /** The target is no longer the client's. */
    public void remove(Target target) {
        bySite.remove(target.site(), target);
    }

    /** Takes the answer to a startup. Throws {@link SqlFailure} if that has another role or database than the client's first. */
    public Opened greeted(Target target, Answer greeting, Answer settings) {
        Origin found = Origin.of(greeting);
        if (origin == null) {
            origin = found;
        } else if (!origin.hasRoleOf(found)) {
            throw new SqlFailure(SqlError.ROLE_REPLACED);
        } else if (!origin.database().equals(found.database())) {
            throw new SqlFailure(Errors.DATABASE_REPLACED);
        } else if (found.isReadOnly() && !origin.isReadOnly()) {
            throw new SqlFailure(LoginDefaults.CHANGED);
        }
        noteVersion(target);
        return new Opened(target, greeting, settings);
    }

    /** The client is about to get this target. */
    public void noteVersion(Target target) {
        String reported = target.reports().getOrDefault(SERVER_VERSION, serverVersion);
        if (!reported.equals(serverVersion)) {
            serverVersion = reported;
            pipelineOpensBlock = PostgresVersion.find(serverVersion.replaceFirst("\\D.*", ""))
                    .filter(version -> Internals.of(version).pipelineOpensBlock())
                    .isPresent();
        }
    }

    /** That of the target that was opened last; empty before the first. */
    public String serverVersion() {
        return serverVersion;
    }

    /** {@link Internals#pipelineOpensBlock} for that version. */
    public boolean pipelineOpensBlock() {
        return pipelineOpensBlock;
    }

    /** Whether the client has the node's own role. */
    public boolean isSuperuser() {
        return isSuperuser;
    }

    /** The object id of the role that has logged in. Requires that a target has been opened. */
    public String roleId() {
        return Objects.requireNonNull(origin).roleId();
    }

    /** The name of the role that has logged in. */
    public String role() {
        return parameters.getOrDefault("user", "");
    }

    /** The client's startup parameters. */
    public Map<String, String> parameters() {
        return parameters;
    }

    /** The event loop of the client's session. */
    public Context loop() {
        return loop;
    }

    /** What the first target has found at its startup. Requires that one has been opened. */
    public Origin origin() {
        return Objects.requireNonNull(origin);
    }

    /** The {@link Origin#database} of the client. Requires that a target has been opened. */
    public String databaseId() {
        return Objects.requireNonNull(origin).database();
    }

    /** The servers at which targets can be opened. */
    public Servers servers() {
        return servers;
    }

    /** Whether the failure of an opening means that the session cannot go on at that server. */
    public static boolean endsSession(@Nullable Throwable failure) {
        return failure instanceof SqlFailure refused && FINAL_REFUSALS.contains(refused.error());
    }

    /** The clock of the cluster, as this node knows it. */
    public ClusterTime time() {
        return servers.replication().time();
    }

    /** Runs one Query in a superuser's session of its own, in the client's database. */
    public Future<Answer> runBeside(Server server, Map<String, String> startup, String sql, Duration limit) {
        var all = new HashMap<>(startup);
        String database = parameters.getOrDefault("database", "");
        all.put("database", database.isEmpty() ? parameters.getOrDefault("user", "") : database);
        all.put("application_name", PrimarySessions.CHORE);
        Target beside = create(server);
        return beside.open(startup(all), FrontendMessage.query(SessionDefaults.IGNORE + ";" + sql), limit)
                .andThen(done -> beside.close(true));
    }

    /** Ends the targets whose server has been replaced. */
    public void clusterChanged(boolean awaitsLastWords) {
        for (Target target : List.copyOf(bySite.values())) {
            if (target.loss() != null || target.server().isCurrent()) {
                continue;
            }
            if (awaitsLastWords && target.wasOpened() && !(target.server() instanceof Server.OwnStandby)) {
                long _ = Stages.schedule(
                        loop, LAST_WORDS, () -> owner.handle(() -> target.lose(Target.Loss.UNEXPLAINED)));
            } else {
                target.lose(Target.Loss.UNEXPLAINED);
            }
        }
    }

    /** About the memory of what is under way to and from the targets. */
    public long heldBytes() {
        long bytes = 0;
        for (Target target : bySite.values()) {
            bytes += target.heldBytes();
        }
        return bytes;
    }

    /** Stops or resumes reading answers. */
    public void setPaused(boolean isPaused) {
        for (Target target : bySite.values()) {
            target.setPaused(isPaused);
        }
    }

    /** Ends all targets. */
    public void close(boolean isIdle) {
        bySite.values().forEach(target -> target.close(isIdle));
    }

    private static Buffer startup(Map<String, String> parameters) {
        return new StartupMessage(StartupPacket.VERSION, parameters).encode();
    }

    /** Class 57 means that the server starts or stops. */
    private static Throwable refusal(Target target, Throwable failure) {
        Target.Loss loss = target.loss();
        Buffer fatal = loss == null ? null : loss.fatal();
        return fatal == null || BackendMessage.sqlState(fatal).startsWith("57")
                ? failure
                : new SqlFailure(BackendMessage.toError(fatal));
    }
}
