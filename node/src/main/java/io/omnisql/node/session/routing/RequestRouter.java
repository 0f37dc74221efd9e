package io.omnisql.node.session.routing;

import io.omnisql.node.session.routing.Route.Delivery;
import io.omnisql.node.session.routing.Route.Freshness;
import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.postgres.sql.Statement.Trait;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides where a request runs. A pure function. The leader is always right, so every doubt leads there. */
public final class RequestRouter {
    /** Statements that see no data. Any server can run them, so a client can change its read level while there is no leader. */
    private static final Set<Kind> WITHOUT_DATA =
            EnumSet.of(Kind.SET, Kind.SHOW, Kind.SESSION, Kind.COMMIT, Kind.ROLLBACK);

    private static final Set<Kind> FOR_STANDBY = EnumSet.complementOf(EnumSet.of(Kind.WRITE, Kind.COPY_IN, Kind.OTHER));
    private static final Set<Kind> WATCHABLE = EnumSet.of(Kind.WRITE, Kind.READ, Kind.SET, Kind.SHOW);

    private static final SqlError LOCK_AT_REPLICA = SqlError.withHint(
            SqlState.READ_ONLY_SQL_TRANSACTION,
            "cannot take an advisory lock on a read replica",
            "Connect to a member of the cluster.");
    private static final SqlError LOCK_AT_STANDBY = SqlError.withHint(
            SqlState.FEATURE_NOT_SUPPORTED,
            "cannot take an advisory lock in a READ ONLY transaction that runs on a follower",
            "Set omnisql.read_level to leader before the transaction.");
    private static final SqlError NO_TABLESPACES = SqlError.withHint(
            SqlState.FEATURE_NOT_SUPPORTED,
            "tablespaces are not supported",
            "Snapshots and backups hold only the data folder. Enlarge its volume instead.");

    /** The error for a request with an idempotency key that the node gets in parts. */
    public static final SqlError KEY_NEEDS_WHOLE_REQUEST = SqlError.withHint(
            SqlState.FEATURE_NOT_SUPPORTED,
            "an idempotency key needs a request that the node can keep and repeat",
            "Send at most 20 MiB, without COPY FROM STDIN and without waiting for results before Sync.");

    /**
     * What routing needs to know about the session.
     *
     * @param initial the settings to which RESET returns
     * @param block the site of the open transaction block
     * @param last the site of the last request, while its PostgreSQL session is open
     * @param holder the site that has state which cannot be copied, such as temporary tables or held cursors
     * @param isReadOnly whether transactions are READ ONLY by default
     * @param isSerializable whether transactions are SERIALIZABLE by default
     */
    public record SessionView(
            ClientSettings settings,
            ClientSettings initial,
            @Nullable Site block,
            @Nullable Site last,
            @Nullable Site holder,
            boolean isReadOnly,
            boolean isSerializable) {}

    /** What routing needs to know about the cluster. {@code own} is this node's PostgreSQL; null if it cannot take the request. */
    public record ClusterView(
            boolean isReadReplica,
            boolean hasLeader,
            @Nullable Site own) {}

    private final Request request;
    private final SessionView session;
    private final ClusterView cluster;
    private final ClientSettings settings;
    private final Effects executed;

    private RequestRouter(Request request, SessionView session, ClusterView cluster) {
        this.request = request;
        this.session = session;
        this.cluster = cluster;
        this.settings = settings(request, session);
        this.executed = new Effects(session.block() != null, request.executed());
    }

    /** The route of a request, or of its first part. */
    public static Route route(Request request, SessionView session, ClusterView cluster) {
        try {
            return new RequestRouter(request, session, cluster).route();
        } catch (SqlFailure invalidSetting) {
            return new Route.Refuse(invalidSetting.error());
        }
    }

    /** Whether the session or the request has an idempotency key. */
    public static boolean hasKey(Request request, SessionView session) {
        try {
            return settings(request, session).idempotencyKey() != null;
        } catch (SqlFailure invalidSetting) {
            return false;
        }
    }

    /** Throws {@link SqlFailure} if a later part of a request, outside a block, may write and has an idempotency key. */
    public static void refuseKeyedWrite(Request laterPart, SessionView session) {
        var executed = new Effects(false, laterPart.executed());
        if ((executed.mayCommit() || executed.callsRoutines())
                && isKeyable(laterPart, executed)
                && hasKey(laterPart, session)) {
            throw new SqlFailure(KEY_NEEDS_WHOLE_REQUEST);
        }
    }

    /** A key has no effect on transaction blocks. */
    public static boolean isKeyable(Request request, Effects executed) {
        return !executed.has(Kind.BEGIN)
                && !executed.has(Kind.COMMIT)
                && !executed.has(Kind.ROLLBACK)
                && request.last().type() != 'F';
    }

    /** The error for an advisory lock in a request that cannot leave a standby. */
    public static SqlError lockRefusal(boolean isReadReplica) {
        return isReadReplica ? LOCK_AT_REPLICA : LOCK_AT_STANDBY;
    }

    /** Whether the statements see no data. */
    public static boolean seesNoData(Effects effects) {
        return effects.hasOnly(WITHOUT_DATA);
    }

    /** The settings after a statement, which may be a SET. Throws {@link SqlFailure} if it sets an invalid value. */
    public static ClientSettings after(Statement statement, ClientSettings before, ClientSettings initial) {
        if (statement.kind() != Kind.SET || !statement.name().startsWith(ClientSettings.PREFIX)) {
            return before;
        }
        String value = statement.value();
        String name = statement.name().substring(ClientSettings.PREFIX.length());
        return before.with(name, value == null ? null : Messages.utf8(value), initial);
    }

    /** The strongest settings that any statement of the request sees data with. */
    private static ClientSettings settings(Request request, SessionView session) {
        ClientSettings current = session.settings();
        ClientSettings strongest = null;
        for (Statement statement : request.executed().isEmpty() ? request.mentioned() : request.executed()) {
            current = after(statement, current, session.initial());
            ClientSettings own = current;
            for (Map.Entry<String, String> hint : statement.hints().entrySet()) {
                own = own.with(hint.getKey(), Messages.utf8(hint.getValue()), session.initial());
            }
            if (!WITHOUT_DATA.contains(statement.kind()) && statement.kind() != Kind.BEGIN) {
                strongest = strongest == null ? own : strongest.strongerOf(own);
            } else if (!statement.hints().isEmpty()) {
                current = own;
            }
        }
        return strongest == null ? current : strongest;
    }

    private Route route() {
        if (request.mentioned().stream().anyMatch(statement -> statement.has(Trait.CREATES_TABLESPACE))) {
            return new Route.Refuse(NO_TABLESPACES);
        }
        if (cluster.isReadReplica() || session.block() == Site.STANDBY) {
            if (executed.has(Trait.ADVISORY_LOCK)) {
                return new Route.Refuse(lockRefusal(cluster.isReadReplica()));
            }
            // The standby itself refuses writes.
            return session.block() != null || cluster.own() != null
                    ? atOwnNode(Site.STANDBY)
                    : new Route.Wait(settings);
        }
        if (session.block() != null) {
            return atLeader(Delivery.PLAIN);
        }
        if (needsKey()) {
            boolean canRepeat = request.isOneTransaction() && !executed.has(Kind.COPY_IN);
            return canRepeat ? atLeader(Delivery.KEYED) : new Route.Refuse(KEY_NEEDS_WHOLE_REQUEST);
        }
        if (cluster.own() != null && suitsOwnNode()) {
            return atOwnNode(cluster.own());
        }
        return atLeader(isWatchable() ? Delivery.WATCHED : Delivery.PLAIN);
    }

    private boolean suitsOwnNode() {
        // A primary without a majority still answers the local reads that no standby could take.
        boolean isCutOffPrimary = cluster.own() == Site.LEADER && !cluster.hasLeader();
        if ((session.holder() == Site.LEADER && !isCutOffPrimary) || !request.isComplete()) {
            return false;
        }
        Effects mentioned = mentioned();
        if (seesNoData(mentioned) && !mentioned.has(Trait.CHAIN)) {
            Site preferred = session.last() != null
                    ? session.last()
                    : settings.readLevel() == ReadLevel.LEADER ? Site.LEADER : cluster.own();
            return preferred == cluster.own() || !cluster.hasLeader();
        }
        if (mentioned.has(Kind.CURSOR) && session.holder() == Site.STANDBY) {
            return true;
        }
        return settings.readLevel() != ReadLevel.LEADER
                && (!session.isSerializable() || isCutOffPrimary)
                && onlyReads(mentioned);
    }

    private boolean onlyReads(Effects mentioned) {
        for (Statement statement : request.mentioned()) {
            boolean mayWrite =
                    statement.kind() == Kind.BEGIN && !statement.has(Trait.READ_ONLY) && !session.isReadOnly();
            if (mayWrite || (statement.body() != null && statement.body().kind() != Kind.READ)) {
                return false;
            }
        }
        return mentioned.hasOnly(FOR_STANDBY)
                && !mentioned.has(Trait.NEEDS_PRIMARY)
                && !mentioned.has(Trait.CHAIN)
                && !mentioned.has(Trait.ADVISORY_LOCK)
                && !mentioned.has(Trait.SEQUENCE)
                && !mentioned.has(Trait.RESOURCES);
    }

    /** A key also covers a query that calls functions, because they may write. */
    private boolean needsKey() {
        return settings.idempotencyKey() != null
                && isKeyable(request, executed)
                && (executed.mayCommit() || executed.callsRoutines());
    }

    /** A session with state on the leader ends with the leader, so nobody would ask for the outcome. */
    private boolean isWatchable() {
        return executed.has(Kind.WRITE)
                && executed.hasOnly(WATCHABLE)
                && !executed.changesSession()
                && request.isOneTransaction()
                && session.holder() != Site.LEADER;
    }

    private Effects mentioned() {
        return new Effects(session.block() != null, request.mentioned());
    }

    private Route atOwnNode(Site site) {
        return new Route.Run(
                site, settings, seesNoData(mentioned()) ? Freshness.ANY : Freshness.OWN_NODE, Delivery.PLAIN);
    }

    private Route atLeader(Delivery delivery) {
        if (!cluster.hasLeader() && session.block() == null) {
            return new Route.Wait(settings);
        }
        boolean isBounded = settings.readLevel() == ReadLevel.LOCAL
                && !settings.maxStaleness().isZero();
        // Any statement may turn out to only read. Then no commit shows that its leader was current.
        boolean reads = executed.has(Kind.READ)
                || (delivery == Delivery.PLAIN && (executed.has(Kind.WRITE) || executed.has(Kind.OTHER)));
        Freshness freshness = reads && (isBounded || settings.readLevel() == ReadLevel.LINEARIZABLE)
                ? Freshness.CONFIRMED_LEADER
                : reads && settings.notBefore() > 0 ? Freshness.NOT_BEFORE : Freshness.ANY;
        return new Route.Run(Site.LEADER, settings, freshness, delivery);
    }
}
