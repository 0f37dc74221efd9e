package io.omnisql.session.state;

import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.sql.Dialect;
import io.omnisql.postgres.sql.Pin;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.StoredCode;
import io.omnisql.session.code.CodeCache;
import io.omnisql.session.code.CodeCaches;
import io.omnisql.session.code.SessionCode;
import io.omnisql.session.plan.EffectiveSettings;
import io.omnisql.session.plan.PendingChanges;
import io.omnisql.session.plan.SessionChanges;
import io.omnisql.session.plan.SessionView;
import io.omnisql.session.plan.SessionView.Mode;
import io.omnisql.session.plan.Site;
import io.omnisql.session.plan.Survey;
import io.omnisql.session.pool.Tie;
import io.omnisql.session.replay.BlockJournal;
import io.omnisql.session.request.PlainRequest;
import io.omnisql.session.request.PreparedStatements;
import io.omnisql.session.server.Answer;
import io.omnisql.session.server.Holdings;
import io.omnisql.session.server.Origin;
import io.omnisql.session.server.Script;
import io.omnisql.session.server.SessionProbe;
import io.omnisql.session.server.Target;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state of a session as its client knows it: settings and prepared statements, which the node copies to each target that it uses, and
 * resources and unknown state, which pin the session to one target. The node keeps it up to date all the time, because the leader may
 * vanish at any time. Event loop only.
 */
public final class SessionState {
    private static final int SETTING_BYTES = 64;
    private static final Duration SURVEY_MAX = Duration.ofSeconds(30);
    private static final String KEY = ClientSettings.PREFIX + ClientSettings.IDEMPOTENCY_KEY;
    private static final Set<String> WAITING_COMMIT_MODES = Set.of("on", "remote_write", "remote_apply");

    private final PreparedStatements statements;
    private final ClientSettings defaults;
    private final StatementCopies copies;
    private final SessionCode code;
    private final ReadPosition position = new ReadPosition();
    private final ReportedSettings reported = new ReportedSettings();
    private final PendingChanges pending = new PendingChanges();
    private final ParseSettings parseSettings = new ParseSettings();
    private final RealSettings realSettings = new RealSettings();
    private Map<String, String> initialBasics = Map.of();
    private Map<String, String> basics = Map.of();
    private final Set<Mode> defaultModes = EnumSet.noneOf(Mode.class);
    private Duration idleTimeout = Duration.ZERO;
    /** The settings that differ from those at the start, with the object ids of roles. Never changed in place. */
    private Map<String, String> changed = Map.of();

    private ClientSettings initial;
    private ClientSettings settings;
    /** With the SET statements of the open transaction. */
    private ClientSettings inTransaction;

    private Dialect dialect = Dialect.STANDARD;
    private @Nullable Site holder;
    /** Those at the holder. */
    private Holdings holdings = Holdings.NONE;

    private final Stake stake = new Stake();
    /** Set after code with unknown effects. */
    private @Nullable Pin pin;
    /** The site that may run such code: the leader, or the standby of a read replica. */
    private Site home = Site.LEADER;

    private boolean keepsBlocksOnPrimary;
    private boolean hasPrivilegedSettings;
    private boolean isSurveyMissing;
    private boolean isStateLost;
    private @Nullable Target last;
    /** The target that the session has used before the last one, while it still has that. */
    private @Nullable Target former;

    private long settingsBytes;

    /** @param defaults the node's own defaults */
    public SessionState(PreparedStatements statements, ClientSettings defaults, CodeCaches allCaches) {
        this.statements = statements;
        this.copies = new StatementCopies(statements, parseSettings);
        this.defaults = defaults;
        this.initial = defaults;
        this.settings = defaults;
        this.inTransaction = defaults;
        this.code = new SessionCode(allCaches, this::isPinning);
    }

    /** Takes the first target's settings. Throws {@link SqlFailure} if the role or the database has an invalid one. */
    public void start(Targets.Opened first) {
        initialBasics = SessionProbe.of(first.greeting()).basics();
        List<SqlError> invalid = adopt(initialBasics);
        if (!invalid.isEmpty()) {
            throw new SqlFailure(invalid.getFirst());
        }
        initial = settings;
        last = first.target();
        home = last.server().servers().replication().isReadReplica() ? Site.STANDBY : Site.LEADER;
        code.start(Origin.of(first.greeting()).database());
    }

    /** The session for the planner. */
    public SessionView view() {
        Set<Mode> modes = EnumSet.copyOf(defaultModes);
        boolean isPinned = pin() != null;
        addIf(isPinned && !canReclaim(), Mode.BOUND, modes);
        addIf(isPinned, Mode.PINNED, modes);
        addIf(keepsBlocksOnPrimary, Mode.BLOCKS_ON_PRIMARY, modes);
        return new SessionView(
                inTransaction,
                initial,
                hasLastBackend() ? Objects.requireNonNull(last).site() : null,
                isPinned ? home : holder,
                modes,
                pending.footprint());
    }

    private static void addIf(boolean applies, Mode mode, Set<Mode> modes) {
        if (applies) {
            modes.add(mode);
        }
    }

    /** The settings {@code omnisql.*}, with the SET statements of the open transaction. */
    public ClientSettings settings() {
        return inTransaction;
    }

    /** Whether transactions are READ ONLY by default. */
    public boolean isReadOnly() {
        return defaultModes.contains(Mode.READ_ONLY);
    }

    /** About the memory of the settings and prepared statements. */
    public long heapBytes() {
        return settingsBytes + holdings.heapBytes() + statements.heapBytes() + pending.heapBytes();
    }

    /** The prepared statements. */
    public PreparedStatements statements() {
        return statements;
    }

    /** The prepared statements at the session's targets. */
    public StatementCopies copies() {
        return copies;
    }

    /** The stored code of the session's database. */
    public SessionCode code() {
        return code;
    }

    /** How far the session has written and read. */
    public ReadPosition position() {
        return position;
    }

    /** The settings under which PostgreSQL reads the session's next statement. */
    public ParseSettings parseSettings() {
        return parseSettings;
    }

    /**
     * Reads the primary's stored code before these statements, if it is known to have changed. Usually the future is complete. A pin lasts,
     * so it must not come from code that is gone.
     */
    public Future<?> readCodeAhead(Target idle, List<Statement> planned, Duration limit) {
        CodeCache cache = code.cache(Site.LEADER);
        boolean wouldPin =
                pin == null && isPinning() && cache.latest().behind(planned).pin() != null;
        return pending.hasDeferred() ? cache.read(idle) : cache.readAhead(idle, !wouldPin, limit);
    }

    /** The client gets the stored result of these statements. If they name a lasting change of the session, it must end afterwards. */
    public void skipped(List<Statement> statements) {
        isStateLost |= SessionChanges.areNamed(statements, view());
    }

    /** How PostgreSQL reads the session's next text. */
    public Dialect dialect() {
        return dialect;
    }

    /** The session's application_name. PostgreSQL keeps it in ASCII. */
    public String applicationName() {
        return reported.values().getOrDefault("application_name", "");
    }

    /** The session's idle_session_timeout; zero for none. */
    public Duration idleTimeout() {
        return idleTimeout;
    }

    /** The session's client_connection_check_interval; zero for none. */
    public Duration connectionCheckInterval() {
        return duration(SessionProbe.CONNECTION_CHECK);
    }

    /** The session's statement_timeout outside a block; zero for none. */
    public Duration statementTimeout() {
        return duration(SessionProbe.STATEMENT_TIMEOUT);
    }

    private Duration duration(String basic) {
        return Objects.requireNonNullElse(ClientSettings.duration(basics.getOrDefault(basic, "")), Duration.ZERO);
    }

    /** Whether the client has asked this target for its process id. */
    public boolean hasAskedForProcessId(Target target) {
        return target.traces().hasShownProcessId() || pending.showsProcessId();
    }

    /** Whether the session still has the backend of its last request. */
    public boolean hasLastBackend() {
        return last != null && last.loss() == null;
    }

    /** The settings that differ from those at the start. The map never changes. */
    public Map<String, String> changedSettings() {
        return changed;
    }

    /** The node whose PostgreSQL ran the last request; null if there is none. */
    public @Nullable NodeId lastNode() {
        return last == null ? null : last.server().node();
    }

    /** Whether the last request ran at this target. */
    public boolean isAt(Target target) {
        return target.equals(last);
    }

    /** Why the session cannot move; null if it can. */
    public @Nullable Pin pin() {
        if (pin != null) {
            return pin;
        }
        if (isSurveyMissing || !statements.canBeCopied()) {
            return new Pin(Pin.Reason.UNREAD_CODE);
        }
        return holder == home ? new Pin(Objects.requireNonNull(holdings.reason())) : null;
    }

    /** The locks, channels and other things that tie the session to its backend. */
    public Holdings holdings() {
        return holdings;
    }

    /** What the session may claim at the next primary. */
    public Stake stake() {
        return stake;
    }

    /** Whether only locks and channels pin it, which it can take up again at the next primary. */
    public boolean canReclaim() {
        return holder == Site.LEADER
                && defaults.replays()
                && holdings.canBeReclaimed()
                && pin == null
                && !isSurveyMissing
                && statements.canBeCopied();
    }

    /** Whether a statement since the last survey may have given up a lock or a channel. */
    public boolean mayHaveReleased() {
        return pending.mayHaveReleased();
    }

    /** Whether a transaction keeps its snapshot by default. */
    public boolean keepsSnapshots() {
        return !basics.getOrDefault(SessionProbe.ISOLATION, "").startsWith("read ");
    }

    /** Why the loss of this target destroys state that the client may rely on; null if it does not. */
    public @Nullable Pin pinAt(Target target) {
        return target.site() == home ? pin() : null;
    }

    private void pinFor(Pin reason) {
        pin = pin == null ? reason : pin;
    }

    /** Whether code with unknown effects has run, which may have left settings that the node cannot name. */
    public boolean mayHaveUnknownState() {
        return pin != null || isSurveyMissing;
    }

    /** The names that may belong to custom settings which the session has changed. */
    public Set<String> customNames() {
        return Set.copyOf(pending.customNames());
    }

    /** Whether code with unknown effects pins this session. */
    public boolean isPinning() {
        return settings.isPinning();
    }

    /**
     * A standby could not finish a READ ONLY block, so later ones begin on the primary. Without a pin that stands for no state, so the session still
     * survives its server. It then lasts beyond DISCARD ALL, which a pool may send before the retry.
     */
    public void moveBlocks(@Nullable Pin reason) {
        if (reason == null) {
            keepsBlocksOnPrimary = true;
        } else {
            pinFor(reason);
        }
    }

    /** Whether the session must end, because its client relies on state that its next server may lack. */
    public boolean isStateLost() {
        return isStateLost;
    }

    /** Whether the open transaction may hold a session lock, which a rollback does not release. */
    public boolean mayHaveNewLock() {
        return pending.mayHaveSessionLock();
    }

    /** Whether statements have run whose stored code the node knows only as it was earlier. */
    public boolean hasUnreadCode() {
        return pending.hasDeferred();
    }

    /**
     * Call it when a transaction has committed at a lost target. Returns whether the settings that PostgreSQL has reported during it were
     * local, because nothing names a lasting change. They then count no longer.
     */
    public boolean dropLocalReports() {
        return pending.dropReport();
    }

    /** The value that SHOW returns for a setting {@code omnisql.*} with this text in PostgreSQL. */
    public String shown(String name, String text) {
        try {
            return defaults.with(name, text, defaults).text(name);
        } catch (SqlFailure invalid) {
            return text;
        }
    }

    /** Whether this idle target has the session's state, and the node has nothing to ask it. */
    public boolean isSettledAt(Target target) {
        return isAt(target)
                && copies.isComplete()
                && !isSurveyMissing
                && !stake.lacksHoldings()
                && pending.isEmpty()
                && target.settings().equals(changed);
    }

    /**
     * Whether the target has all prepared statements, the node knows its current stored code, and the statement reaches none that may affect
     * the session.
     */
    public boolean isHarmlessAt(Target target, Statement statement) {
        StoredCode known = code.current(target);
        return known != null
                && !copies.hasRefused()
                && target.traces().covers(known.behind(statement.names().words()));
    }

    /** A request whose statement {@link #isHarmlessAt} this target has succeeded. */
    public void executedHarmless(Target target, PlainRequest request, boolean isInBlock) {
        if (isInBlock) {
            pending.addHarmless();
        }
        if (request.replacesUnnamedStatement()) {
            copies.prepared(target, "", request.definition());
        }
        if (!request.isRead()) {
            target.traces().mayHaveDrawn();
        }
        position.saw(target.appliedIndex(), !isInBlock && !request.isRead());
    }

    /** The statements are about to run at this target. */
    public void executing(Target target, List<Statement> executed) {
        target.traces().add(executed);
        pending.add(executed);
        // The code is looked up again after the request. By then this or another session may have replaced it.
        pending.add(code.latest(target.site()).behind(executed));
    }

    /** A statement has failed with this SQLSTATE. */
    public void failed(String sqlState) {
        if (sqlState.equals(SqlState.INVALID_SQL_STATEMENT_NAME) || sqlState.equals(SqlState.INVALID_CURSOR_NAME)) {
            pending.undefinedStatement();
        }
    }

    /** The statements of a request have run at this target, or may have committed there. */
    public void executed(Target target) {
        if (pending.hasRunning()) {
            pending.lookUp(code.current(target));
        }
        adoptPin(target);
    }

    private void adoptPin(Target target) {
        target.traces().add(pending);
        Pin found = pending.pin();
        if (found != null && isPinning()) {
            pinFor(found);
            isStateLost |= target.site() != home || target.loss() != null;
        }
        // The code was defined after the node had chosen the standby.
        isStateLost |= isPinning() && target.site() == Site.STANDBY && pending.usesAdvisoryLocks();
    }

    /** DISCARD ALL has succeeded, so the client relies on no earlier state. */
    public void discardedAll(Target target) {
        copies.deallocatedAll(target);
        pin = null;
    }

    /** A SET has succeeded. A rollback to a savepoint may undo it, so reads keep the stronger settings until the transaction ends. */
    public void completed(Statement set) {
        realSettings.completed(set);
        try {
            inTransaction = EffectiveSettings.after(set, inTransaction, initial).strongerOf(inTransaction);
        } catch (SqlFailure invalid) {
            pending.addInvalidSetting();
        }
    }

    /** PostgreSQL has sent a ParameterStatus. Returns whether the value is new. */
    public boolean reported(String name, String value) {
        String earlier = reported.put(name, value);
        if (earlier != null && !earlier.equals(value)) {
            pending.addReport();
        }
        reportsChanged();
        return !value.equals(earlier);
    }

    private void reportsChanged() {
        dialect = Dialect.of(reported.values());
        settingsChanged();
    }

    private void settingsChanged() {
        parseSettings.update(reported.values(), changed);
        settingsBytes = bytesOf(changed) + bytesOf(reported.values()) + bytesOf(basics);
    }

    private static long bytesOf(Map<String, String> values) {
        long bytes = 0;
        for (Map.Entry<String, String> value : values.entrySet()) {
            bytes += SETTING_BYTES + value.getKey().length() + value.getValue().length();
        }
        return bytes;
    }

    /** The client has got all answers so far. */
    public void confirm() {
        copies.confirm(former);
        reported.confirm();
    }

    /** The client will not get the answers since the last {@link #confirm}, and their transaction is gone. */
    public void rollBack() {
        if (last != null && pending.hasRunning()) {
            last.traces().keepPrivate(); // Nobody will look up what they have reached.
        }
        forgetAnswers();
        pending.clear();
        parseSettings.requestEnded(false);
        inTransaction = settings;
    }

    /** The client will not get the answers since the last {@link #confirm}. */
    public void forgetAnswers() {
        copies.rollBack();
        reported.forgetUnconfirmed();
        reportsChanged();
    }

    /** Returns the reported settings that a block has changed, with their values before it, and goes back to these values. */
    public Map<String, String> revertReports() {
        Map<String, String> reverted = reported.revert();
        reportsChanged();
        return reverted;
    }

    /** A target has ended, and the session goes on. */
    public void lost(Target target, boolean blockHadSessionLocks) {
        if (target.site() == Site.LEADER) {
            stake.lost(target.claim(!holdings.channels().isEmpty()), holder == Site.LEADER, blockHadSessionLocks);
        } else if (holder == Site.STANDBY) {
            holder = null;
            holdings = Holdings.NONE;
        }
    }

    /** The session has given up an idle target, which it may get back after other sessions have used it. */
    public void left(Target target) {
        last = isAt(target) ? null : last;
        former = target.equals(former) ? null : former;
    }

    /** What the state of the session would lose with this idle target. */
    public Tie tieTo(Target target) {
        if (pinAt(target) != null || holder == target.site() || hasPrivilegedSettings) {
            return Tie.PINNED;
        }
        if (!isAt(target) || pending.isEmpty()) {
            return Tie.NONE;
        }
        return pending.hasDeferred() ? Tie.UNKNOWN : Tie.PINNED;
    }

    /** Looks up the earlier statements of an idle session, as {@link #prepareMove} does. */
    public Future<?> lookUpDeferred() {
        return last != null && pending.hasDeferred() ? prepareMove(last) : Future.succeededFuture();
    }

    /** Whether the client knows these values for the settings that PostgreSQL reports. The node answers for the others itself. */
    public boolean hasReported(Map<String, String> reports) {
        return reports.entrySet().containsAll(reported.values().entrySet());
    }

    /** A write has used the idempotency key. The targets follow when they are used next. */
    public void clearKey() {
        if (settings.idempotencyKey() != null) {
            changed = with(changed, KEY, "");
            settings = settings.with(ClientSettings.IDEMPOTENCY_KEY, null, defaults);
            inTransaction = settings;
        }
    }

    /**
     * Gives an idle target the session's settings and prepared statements. Fails with {@link SqlFailure} if PostgreSQL refuses a setting.
     * A statement that it refuses stays undefined there.
     *
     * @param mustBeReadOnly whether the next transaction must be READ ONLY
     */
    public Future<Void> copyTo(Target target, boolean mustBeReadOnly, Duration limit) {
        Map<String, String> wanted = mustBeReadOnly ? with(changed, SessionProbe.READ_ONLY, "on") : changed;
        Future<Void> copied = StateCopy.settings(target, wanted, limit);
        if (isAt(target) && copies.isComplete()) {
            return copied;
        }
        return copied.compose(_ -> copies.copyTo(target, limit)).onSuccess(ignored -> {
            former = !isAt(target) && hasLastBackend() ? last : target.equals(former) ? null : former;
            last = target;
        });
    }

    /** The recorded block has run again at this target, with the same answers. */
    public void replayed(Target target, BlockJournal journal, ClientSettings inBlock) {
        copies.replayed(target, journal);
        List<Statement> executed = journal.executed();
        executing(target, executed);
        executed(target);
        if (reported.haveChangedInBlock()) {
            pending.addReport();
        }
        inTransaction = inBlock;
        position.saw(target.appliedIndex(), false);
    }

    /** Whether a statement or a function since the last survey is known to change the session. */
    public boolean hasKnownChanges() {
        return pending.isKnown();
    }

    /** A request has committed, and has opened the next block. */
    public void committedBeforeBlock() {
        pending.committed();
    }

    /** Whether only this target knows some committed changes of the session. */
    public boolean hasUnsurveyedCommitAt(Target target) {
        return pending.isCommitted() && isAt(target);
    }

    /**
     * Asks the target, which has just become idle, what the transaction has changed. Returns the warnings about invalid settings,
     * or fails with {@link SqlFailure} if the answer is an error. Usually there is nothing to ask, and the result is null.
     */
    public @Nullable Future<List<SqlError>> transactionEnded(Target target) {
        inTransaction = settings;
        reported.transactionEnded();
        if (!pending.isLookUpDue() && !isSurveyMissing) {
            return survey(target);
        }
        return code.read(target).compose(read -> surveyDeferred(target, read));
    }

    /** Whether the session may use this target only after {@link #prepareMove}. */
    public boolean isMoveUnprepared(Target next) {
        return pending.hasDeferred() && !isAt(next);
    }

    /** Finds out whether earlier statements have left state at the last target. The session may be pinned or lost afterwards. */
    public Future<?> prepareMove(Target next) {
        Target origin = Objects.requireNonNull(last);
        return code.read(next).compose(read -> surveyDeferred(origin, read)).andThen(surveyed -> {
            if (surveyed.succeeded() || (next.loss() != null && pending.hasDeferred())) {
                return;
            }
            isSurveyMissing = true;
            isStateLost |= origin.site() != home || origin.loss() != null;
        });
    }

    private Future<List<SqlError>> surveyDeferred(Target target, StoredCode read) {
        pending.lookUpDeferred(read);
        adoptPin(target);
        isStateLost |= target.loss() != null && stake.lacksHoldings() && pending.mayHaveReleased();
        // The words of a lost block name its locks too. Those come back with its replay, or the session ends.
        if (target.loss() != null && !(stake.dependsOnBlock() ? pending.isKnownBesideResources() : pending.isKnown())) {
            pending.clear();
        }
        return Objects.requireNonNullElse(survey(target), Future.succeededFuture(List.of()));
    }

    private @Nullable Future<List<SqlError>> survey(Target target) {
        Survey survey = pending.survey(isSurveyMissing, pin != null, kindOfChanges(), holder != null);
        if (survey == null) {
            pending.clear();
            return null;
        }
        Script script = SessionProbe.script();
        if (survey.forSettings()) {
            SessionProbe.addSettings(script, pending.customNames());
        }
        boolean countsLocks = survey.forResources()
                && defaults.replays()
                && pin == null
                && (holdings.hasLocks() || pending.mayHaveSessionLock());
        if (survey.forResources()) {
            SessionProbe.addHoldings(script, countsLocks);
        }
        return copyTo(target, false, SURVEY_MAX)
                .compose(ignored -> target.call(script.end(), 1, SURVEY_MAX))
                .map(answer -> {
                    isStateLost |= countsLocks && isInterrupted(answer);
                    return surveyed(target, SessionProbe.of(answer), survey.forSettings(), survey.forResources());
                });
    }

    /** A missing privilege stops a statement before it begins. */
    private static boolean isInterrupted(Answer answer) {
        Buffer error = answer.error();
        return error != null && !BackendMessage.sqlState(error).equals(SqlState.INSUFFICIENT_PRIVILEGE);
    }

    private Survey.Changed kindOfChanges() {
        if (changed.isEmpty()) {
            return Survey.Changed.NONE;
        }
        return changed.keySet().stream().allMatch(SessionProbe::isOwn) ? Survey.Changed.OWN : Survey.Changed.ANY;
    }

    /** The state at the leader is unknown until a later survey succeeds. */
    public void surveyFailed() {
        isSurveyMissing = true;
    }

    /** The ParameterStatus messages and notices of a startup, in their order. */
    public static List<Buffer> reports(Targets.Opened opened) {
        return opened.greeting().messages().stream()
                .takeWhile(message -> message.getByte(0) != '3')
                .filter(message -> message.getByte(0) == 'S' || message.getByte(0) == 'N')
                .toList();
    }

    private List<SqlError> surveyed(Target target, SessionProbe survey, boolean hasSettings, boolean hasResources) {
        Map<String, String> now = toCopy(survey, hasSettings);
        boolean holdsNothing = survey.holdings().kinds().isEmpty();
        if (hasResources && (!holdsNothing || holder == target.site())) {
            holder = holdsNothing ? null : target.site();
            holdings = survey.holdings();
        }
        pending.clear();
        isSurveyMissing = false;
        if (hasSettings) {
            hasPrivilegedSettings = survey.needsPrivileges();
            pending.setCustomNames(survey.changed().keySet());
        }

        changed = now;
        settingsChanged();
        target.setSettings(now);
        return adopt(survey.basics());
    }

    /** The values that give another backend the surveyed settings. A setting without such a value pins the session. */
    private Map<String, String> toCopy(SessionProbe survey, boolean hasSettings) {
        Map<String, String> now = new HashMap<>(hasSettings ? survey.changed() : changed);
        survey.basics().forEach((name, value) -> {
            if (!SessionProbe.isCopiedAsBasic(name)) {
                return;
            }
            if (value.equals(initialBasics.get(name))) {
                now.remove(name);
            } else if (SessionProbe.isRole(name)) {
                now.compute(name, (_, known) -> survey.roleIds().getOrDefault(name, known));
            } else {
                now.put(name, value);
            }
        });
        for (String name : survey.reals()) {
            realSettings
                    .exact(name, Objects.requireNonNull(now.get(name)), changed.getOrDefault(name, ""))
                    .ifPresentOrElse(text -> now.put(name, text), () -> pinFor(new Pin(Pin.Reason.COMPUTED_SETTING)));
        }
        realSettings.clear();
        return now;
    }

    /** An invalid value leaves the earlier one in force, and is reported once. */
    private List<SqlError> adopt(Map<String, String> surveyed) {
        List<SqlError> invalid = new ArrayList<>();
        for (String name : ClientSettings.NAMES) {
            String text = surveyed.get(ClientSettings.PREFIX + name);
            try {
                settings = settings.with(name, text, defaults);
            } catch (SqlFailure e) {
                if (text != null && !text.equals(basics.get(ClientSettings.PREFIX + name))) {
                    invalid.add(e.error());
                }
            }
        }
        basics = surveyed;
        pin = isPinning() ? pin : null;
        defaultModes.clear();
        addIf("on".equals(basics.get(SessionProbe.READ_ONLY)), Mode.READ_ONLY, defaultModes);
        addIf("serializable".equals(basics.get(SessionProbe.ISOLATION)), Mode.SERIALIZABLE, defaultModes);
        addIf(
                !WAITING_COMMIT_MODES.contains(basics.getOrDefault(SessionProbe.COMMIT_MODE, "")),
                Mode.ASYNCHRONOUS_COMMIT,
                defaultModes);
        addIf(changed.containsKey(SessionProbe.COMMIT_MODE), Mode.OWN_COMMIT_MODE, defaultModes);
        addIf(isPinning(), Mode.PINNING, defaultModes);
        idleTimeout = duration(SessionProbe.IDLE_TIMEOUT);
        inTransaction = settings;
        return invalid;
    }

    private static Map<String, String> with(Map<String, String> values, String name, String value) {
        Map<String, String> copy = new HashMap<>(values);
        copy.put(name, value);
        return copy;
    }
}
