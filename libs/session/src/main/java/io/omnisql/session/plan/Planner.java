package io.omnisql.session.plan;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.sql.Footprint;
import io.omnisql.postgres.sql.Pin;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.postgres.sql.Statement.Trait;
import io.omnisql.session.plan.ClusterView.Role;
import io.omnisql.session.plan.Findings.Code;
import io.omnisql.session.plan.Plan.Delivery;
import io.omnisql.session.plan.Plan.Freshness;
import io.omnisql.session.plan.Plan.Prerequisite;
import io.omnisql.session.plan.SessionView.Mode;
import io.omnisql.session.request.Errors;
import io.omnisql.session.request.PlainRequest;
import io.omnisql.session.request.Request;
import java.util.EnumSet;
import java.util.Set;

/** Makes the {@link Plan} of a request. A pure function. The leader is always right, so every doubt leads there. */
public final class Planner {
    private static final Set<Kind> FOR_STANDBY = EnumSet.complementOf(EnumSet.of(Kind.WRITE, Kind.COPY_IN, Kind.OTHER));
    private static final Set<Kind> WATCHABLE = EnumSet.of(Kind.WRITE, Kind.READ, Kind.SET, Kind.SHOW);
    private static final Set<Kind> WITHIN_TRANSACTION = EnumSet.of(Kind.BEGIN, Kind.SET, Kind.READ, Kind.WRITE);
    private static final Set<Trait> NAMED_FOR_PRIMARY =
            EnumSet.of(Trait.NEEDS_PRIMARY, Trait.CHAIN, Trait.ADVISORY_LOCK, Trait.SEQUENCE, Trait.RESOURCES);

    /** A standby would not refuse such code, or the code would hide the refusal. */
    private static final Set<Trait> REACHED_FOR_PRIMARY =
            EnumSet.of(Trait.ADVISORY_LOCK, Trait.SLOT, Trait.CATCHES_REFUSAL);

    private static final Request ANY_READ = Request.running(Kind.READ);
    private static final Request ANY_WRITE = Request.running(Kind.WRITE);

    private final Request request;
    private final TransactionState transaction;
    private final Findings findings;
    private final Situation situation;
    private final SessionView session;
    private final ClusterView cluster;
    private final ClientSettings settings;
    private final Effects executed;
    private final Effects mentioned;

    private Planner(Request request, TransactionState transaction, Findings findings, Situation situation) {
        this.request = request;
        this.transaction = transaction;
        this.findings = findings;
        this.situation = situation;
        this.session = situation.session();
        this.cluster = situation.cluster(findings.unreachable());
        this.settings = EffectiveSettings.of(request, session);
        this.executed = Effects.of(transaction.site() != null, request.executed());
        this.mentioned = request.mentioned().size() == request.executed().size()
                ? executed
                : Effects.of(transaction.site() != null, request.mentioned());
    }

    /** The plan of a request, or of its first part. */
    public static Plan plan(Request request, TransactionState transaction, Findings findings, Situation situation) {
        try {
            return new Planner(request, transaction, findings, situation).plan();
        } catch (SqlFailure invalidSetting) {
            return new Plan.Refuse(invalidSetting.error());
        }
    }

    /** The plan of a plain request that reaches only harmless code. It is the same for all such statements of a kind. */
    public static Plan plan(PlainRequest request, TransactionState transaction, Situation situation) {
        return plan(request.isRead() ? ANY_READ : ANY_WRITE, transaction, Findings.NONE, situation);
    }

    /** The plan of a later part, which must run where the first one does. The primary finds the errors of a part by itself. */
    static Plan planPart(Request part, Plan.Run first, Effects sent, Situation situation) {
        Plan own = part.executed().isEmpty()
                ? first
                : plan(part, new TransactionState('T', first.site()), Findings.NONE, situation);
        if (!(own instanceof Plan.Run) && first.site() == Site.STANDBY) {
            return own;
        }
        Plan.Run run = own instanceof Plan.Run next ? next : first;
        return new Draft(
                        first.site(),
                        run.settings(),
                        first.prerequisite(),
                        run.freshness(),
                        Delivery.PLAIN,
                        sent.then(part.executed()))
                .complete(part.executed(), situation.code(Site.LEADER).behind(part.executed()), situation.session());
    }

    /** Whether a later part, outside a block, may write and has an idempotency key. */
    static boolean isKeyedPart(Request part, SessionView session) {
        Effects executed = Effects.of(false, part.executed());
        return executed.mayWrite() && isKeyable(part, executed) && EffectiveSettings.haveKey(part, session);
    }

    private Plan plan() {
        if (mentioned.has(Trait.CREATES_TABLESPACE)) {
            return new Plan.Refuse(Errors.NO_TABLESPACES);
        }
        if (cluster.role() == Role.READ_REPLICA || transaction.site() == Site.STANDBY) {
            return withoutPrimary();
        }
        Footprint reached = situation.code(Site.LEADER).behind(request.executed());
        if (transaction.site() != null) {
            return atLeader(deliveryInBlock(), executed, reached);
        }
        if (hasKey() && executed.mayWrite()) {
            return canBeKeyed()
                    ? atLeader(Delivery.KEYED, executed, reached)
                    : new Plan.Refuse(Errors.KEY_NEEDS_WHOLE_REQUEST);
        }
        boolean isWatched = isWatchable(reached);
        boolean avoidsStandby = findings.needsPrimary() || !codeSuitsStandby();
        Site own = cluster.own() == Site.STANDBY && (avoidsStandby || prefersPrimary()) ? null : cluster.own();
        if (own == Site.STANDBY && suits(own)) {
            return atStandby();
        }
        Effects effects = avoidsStandby ? executed.withQueriesAs(Effects.Commit.CALL) : executed;
        boolean hidesKeyedWrite = hasKey() && mayHideWrite(reached);
        if (hidesKeyedWrite && !request.isOneTransaction()) {
            return new Plan.Refuse(Errors.KEY_NEEDS_WHOLE_REQUEST);
        }
        Delivery delivery = hidesKeyedWrite ? Delivery.KEYED : deliveryOutsideBlock(isWatched);
        if (own == Site.LEADER && suits(own) && !(isWatched && cluster.hasLeader())) {
            return new Draft(
                            own,
                            settings,
                            prerequisite(),
                            ownFreshness(),
                            hidesKeyedWrite ? delivery : Delivery.PLAIN,
                            effects)
                    .complete(request.executed(), reached, session);
        }
        return atLeader(
                delivery,
                delivery == Delivery.WATCHED ? effects.withQueriesAs(Effects.Commit.WRITE) : effects,
                reached);
    }

    // ---- the server

    /** The standby itself refuses writes. */
    private Plan withoutPrimary() {
        boolean isReplica = cluster.role() == Role.READ_REPLICA;
        boolean knowsCode = transaction.site() != null || findings.atStandby() != Code.UNCHECKED;
        Footprint reached = knowsCode ? situation.code(Site.STANDBY).behind(request.executed()) : Footprint.NONE;
        Footprint pinning = session.has(Mode.PINNING) ? reached : Footprint.NONE;
        SqlError noLock = isReplica ? Errors.LOCK_AT_REPLICA : Errors.LOCK_AT_STANDBY;
        if (executed.has(Trait.ADVISORY_LOCK)) {
            return new Plan.Refuse(noLock);
        }
        if (!isReplica && pinning.pin() != null) {
            return new Plan.MoveBlocks(Errors.needsPrimary(pinning.pin()), pinning.pin());
        }
        if (!isReplica && reached.has(Trait.CATCHES_STANDBY_ERROR)) {
            return new Plan.MoveBlocks(Errors.CATCHES_STANDBY_ERROR, null);
        }
        if (pinning.has(Trait.ADVISORY_LOCK)) {
            return new Plan.Refuse(noLock);
        }
        return transaction.site() != null || cluster.own() != null ? atStandby() : new Plan.Wait(settings);
    }

    /**
     * A gateway's blocks must outlast a promotion, and find the snapshots that its other sessions have exported. Its member's standby may
     * still lack the view of sessions.
     */
    private boolean prefersPrimary() {
        boolean isGateway = cluster.role() == Role.GATEWAY;
        return (executed.has(Kind.BEGIN) && (isGateway || session.has(Mode.BLOCKS_ON_PRIMARY)))
                || (isGateway && mentioned.has(Trait.SESSIONS_VIEW));
    }

    /** A standby must not get state that the node cannot copy. Without pinning, unread code may still catch its refusal of a write. */
    private boolean codeSuitsStandby() {
        Code knowledge = findings.atStandby();
        if (knowledge == Code.UNCHECKED || knowledge == Code.UNREADABLE) {
            return knowledge == Code.UNCHECKED;
        }
        Footprint reached = situation.code(Site.STANDBY).behind(request.executed());
        Pin pin = reached.pin();
        boolean isUnread = knowledge == Code.OUTDATED || (pin != null && pin.reason() == Pin.Reason.UNREAD_CODE);
        // The standby's refusal may come after the client has seen rows. Without a leader the query may turn out to
        // only read.
        boolean writes = reached.has(Trait.STORED_WRITE) && cluster.hasLeader() && !session.has(Mode.READ_ONLY);
        return !writes
                && !reached.hasAny(REACHED_FOR_PRIMARY)
                && (session.has(Mode.PINNING)
                        ? pin == null
                        : !isUnread
                                || request.executed().stream()
                                        .allMatch(statement ->
                                                statement.routines().isEmpty()));
    }

    private boolean suits(Site own) {
        // A primary without a majority still answers the local reads that no standby could take.
        boolean isCutOffPrimary = own == Site.LEADER && !cluster.hasLeader();
        if ((session.holder() == Site.LEADER && !isCutOffPrimary) || !request.isAlwaysAnswered()) {
            return false;
        }
        if (mentioned.seeNoData() && !mentioned.has(Trait.CHAIN)) {
            Site preferred = session.last() != null
                    ? session.last()
                    : settings.readLevel() == ReadLevel.LEADER ? Site.LEADER : own;
            return preferred == own || !cluster.hasLeader();
        }
        if (mentioned.has(Kind.CURSOR) && session.holder() == Site.STANDBY) {
            return true;
        }
        return settings.readLevel() != ReadLevel.LEADER
                && (!session.has(Mode.SERIALIZABLE) || isCutOffPrimary)
                && onlyReads();
    }

    private boolean onlyReads() {
        for (Statement statement : request.mentioned()) {
            boolean mayWrite =
                    statement.kind() == Kind.BEGIN && !statement.has(Trait.READ_ONLY) && !session.has(Mode.READ_ONLY);
            if (mayWrite || (statement.body() != null && statement.body().kind() != Kind.READ)) {
                return false;
            }
        }
        return mentioned.hasOnly(FOR_STANDBY) && !mentioned.hasAny(NAMED_FOR_PRIMARY);
    }

    private Plan atStandby() {
        return new Plan.Run(
                Site.STANDBY, settings, prerequisite(), ownFreshness(), Delivery.PLAIN, Guards.NONE, executed);
    }

    /** BEGIN counts, because the node cannot read the code within a block. DDL does not, so that a restore does not read it at each step. */
    private Prerequisite prerequisite() {
        if (mentioned.has(Trait.SESSIONS_VIEW)) {
            return Prerequisite.SESSIONS_VIEW;
        }
        boolean mayRunCode = executed.has(Kind.READ)
                || executed.has(Kind.WRITE)
                || executed.has(Kind.COPY_IN)
                || executed.has(Kind.BEGIN)
                || executed.has(Trait.OPAQUE)
                || request.executed().stream()
                        .anyMatch(statement -> !statement.routines().isEmpty());
        return mayRunCode ? Prerequisite.CURRENT_CODE : Prerequisite.NOTHING;
    }

    private Freshness ownFreshness() {
        return mentioned.seeNoData() ? Freshness.ANY : Freshness.OWN_NODE;
    }

    private Plan atLeader(Delivery delivery, Effects effects, Footprint reached) {
        if (!cluster.hasLeader() && transaction.site() == null) {
            return new Plan.Wait(settings);
        }
        boolean isBounded = settings.readLevel() == ReadLevel.LOCAL
                && !settings.maxStaleness().isZero();
        // Any statement may turn out to only read. Then no commit shows that its leader was current.
        boolean reads = executed.has(Kind.READ)
                || (!delivery.addsWrite() && (executed.has(Kind.WRITE) || executed.has(Kind.OTHER)));
        Freshness freshness = reads && (isBounded || settings.readLevel() == ReadLevel.LINEARIZABLE)
                ? Freshness.CONFIRMED_LEADER
                : reads && settings.notBefore() > 0 ? Freshness.NOT_BEFORE : Freshness.ANY;
        return new Draft(Site.LEADER, settings, prerequisite(), freshness, delivery, effects)
                .complete(request.executed(), reached, session);
    }

    // ---- the outcome

    private boolean hasKey() {
        return settings.idempotencyKey() != null && isKeyable(request, executed);
    }

    /** A key has no effect on transaction blocks. */
    private static boolean isKeyable(Request request, Effects executed) {
        return !executed.has(Kind.BEGIN)
                && !executed.has(Kind.COMMIT)
                && !executed.has(Kind.ROLLBACK)
                && request.last().type() != 'F';
    }

    private boolean canBeKeyed() {
        return request.isOneTransaction() && !executed.has(Kind.COPY_IN);
    }

    /** Code that the node has not read may write. */
    private boolean mayHideWrite(Footprint reached) {
        return findings.atPrimary() != Code.UNCHECKED
                && (reached.mayHideWrite()
                        || (executed.has(Kind.READ)
                                && request.isOneTransaction()
                                && findings.atPrimary() != Code.CURRENT));
    }

    /** A bound session ends with the leader, so nobody would ask for the outcome. */
    private boolean isWatchable(Footprint reached) {
        return (executed.has(Kind.WRITE) || isWritingQuery(reached))
                && executed.hasOnly(WATCHABLE)
                && !executed.changeSession()
                && request.isOneTransaction()
                && !session.has(Mode.BOUND);
    }

    /** Whether it is like an INSERT: its code writes rows, and does nothing that a rollback would leave. */
    private boolean isWritingQuery(Footprint reached) {
        return reached.has(Trait.STORED_WRITE)
                && !session.has(Mode.READ_ONLY)
                && Repetition.isUndone(reached)
                && !Effects.changeSession(reached.traits())
                && request.executed().stream()
                        .allMatch(statement -> statement.kind() != Kind.READ || statement.isPlainQuery());
    }

    private Delivery deliveryOutsideBlock(boolean isWatched) {
        return isWatched ? Delivery.WATCHED : endsWithWriteInBlock() ? Delivery.MARKED : Delivery.PLAIN;
    }

    /** A cursor WITH HOLD runs its query within the commit, unknown code may write to other servers, and a bound session ends with its server. */
    private Delivery deliveryInBlock() {
        Footprint earlier = session.earlier();
        boolean isTraceable = !session.has(Mode.BOUND) && earlier.pin() == null && !earlier.has(Trait.RESOURCES);
        if (transaction.status() == 'T' && isTraceable && BlockEnd.isCommit(request)) {
            return earlier.has(Trait.MESSAGE) ? Delivery.WATCHED_NOTIFYING_COMMIT : Delivery.WATCHED_COMMIT;
        }
        return endsWithWriteInBlock() ? Delivery.MARKED : Delivery.PLAIN;
    }

    private boolean endsWithWriteInBlock() {
        return executed.endsInBlock()
                && !executed.mayCommit()
                && executed.hasOnly(WITHIN_TRANSACTION)
                && request.isOneTransaction()
                && request.last().type() == 'S'
                && !request.executed().isEmpty()
                && request.executed().getLast().kind() == Kind.WRITE;
    }
}
