package io.omnisql.session.sharing;

import io.omnisql.postgres.login.Startup;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.session.cluster.Replication;
import io.omnisql.session.leader.PrimarySessions;
import io.omnisql.session.plan.Site;
import io.omnisql.session.pool.Ticket;
import io.omnisql.session.pool.Tie;
import io.omnisql.session.pool.Urgency;
import io.omnisql.session.server.Answer;
import io.omnisql.session.server.Origin;
import io.omnisql.session.server.Server;
import io.omnisql.session.server.Target;
import io.omnisql.session.server.Traces;
import io.omnisql.session.state.LastStatement;
import io.omnisql.session.state.LoginPassword;
import io.omnisql.session.state.SessionState;
import io.omnisql.session.state.Targets;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gets the backends of one session from the pools, and offers them to other sessions while it does not need them. Event loop only. */
public final class Borrower {
    private static final Site[] SITES = Site.values();
    private static final int MARKS_MAX = 256;

    /** A backend that waits for the next client keeps the statements and settings of the last one in memory, for which no account pays. */
    private static final int ABANDONED_BYTES_MAX = 32 << 10;

    /** A client that calls currval or lastval does so within this time after its write. */
    private static final Duration SEQUENCE_READ_MAX = Duration.ofSeconds(1);

    /** Each refusal costs the start of a backend, so a standby that does not suit the session is left alone for this time. */
    private static final Duration STANDBY_PAUSE = Duration.ofSeconds(1);

    private final Targets targets;
    private final SessionState state;
    private final @Nullable BackendPools pools;
    private final Runnable surveyor;

    private final LoginPassword password;
    private LoginTerms terms;
    private @Nullable LastStatement lastStatement;
    private final Map<Site, Lease> leases = new EnumMap<>(Site.class);
    private @Nullable BackendRequest request;

    /** That of the backend which the session has got last; null if it could not be shared. */
    private @Nullable SessionKind kind;

    /** The {@link Traces#marks} that a single backend of this session might have by now. */
    private Set<String> marks = Set.of();

    private @Nullable LastLogin login;
    private @Nullable Throwable standbysRefusal;
    private long refusedNanos;

    /**
     * @param pools null for a session that has backends of its own, which the servers do not count
     * @param surveyor makes the idle session look up its last statements, and then {@link #offer} again
     */
    public Borrower(Targets targets, SessionState state, @Nullable BackendPools pools, Runnable surveyor) {
        this.targets = targets;
        this.state = state;
        this.pools = pools;
        this.surveyor = surveyor;

        this.password = new LoginPassword(Messages.raw(targets.role()));
        this.terms = new LoginTerms(password, Set.of());
    }

    /** The session is that of a client of the SQL port, with this startup and these statements. Call it before {@link #logIn}. */
    public void serve(Startup startup, LastStatement statements) {
        terms = new LoginTerms(password, startup.settingNames());
        lastStatement = statements;
    }

    /** The password on which new backends depend. */
    public LoginPassword password() {
        return password;
    }

    /** A request that was not on the thin path has ended. */
    public void requestEnded(boolean hasFailed, boolean isInBlock) {
        if (lastStatement != null) {
            password.requestEnded(lastStatement, hasFailed, isInBlock);
        }
    }

    /**
     * Gets the first target. Fails like {@link #open}.
     *
     * @param question messages with one Sync that read settings of a new session; null for none
     */
    public Future<Targets.Opened> logIn(Site site, @Nullable Buffer question, Duration timeout, Duration limit) {
        Server server = targets.servers().at(site);
        if (server == null || pools == null) {
            return targets.open(site, limit).compose(opened -> ask(opened, question, limit));
        }
        BackendPool pool = pools.at(targets.loop(), server);
        login = pool.lastLogin(targets.parameters());
        login.count();
        return run(new BackendRequest(targets, pools, pool, new Login(login, question, limit), timeout));
    }

    /**
     * Gets a target at this site. Fails with {@link SqlFailure} if PostgreSQL refuses the client or no backend is free in time,
     * otherwise if the server is unavailable.
     *
     * @param timeout for the wait until a backend is free
     * @param limit for each answer of the server
     * @param hasClaim whether the session must get its backend before those that wait for the end of a grace period
     */
    public Future<Targets.Opened> open(Site site, Duration timeout, Duration limit, boolean hasClaim) {
        Server server = targets.placement().at(site);
        if (server == null || pools == null) {
            return targets.open(site, limit);
        }
        if (password.isChanging()) {
            return Future.failedFuture("The session's new password is being read");
        }
        if (site == Site.STANDBY
                && standbysRefusal != null
                && System.nanoTime() - refusedNanos < STANDBY_PAUSE.toNanos()) {
            return Future.failedFuture(standbysRefusal);
        }
        offer(false); // Otherwise sessions at two servers could wait for each other.
        BackendPool pool = pools.at(targets.loop(), server);
        Urgency urgency = lastStatement == null ? Urgency.NONE : lastStatement.urgency();
        return run(new BackendRequest(
                        targets, pools, pool, new Move(limit, hasClaim ? Urgency.NONE : urgency, hasClaim), timeout))
                .andThen(opened -> {
                    retain();
                    if (site == Site.STANDBY && Targets.endsSession(opened.cause())) {
                        standbysRefusal = opened.cause();
                        refusedNanos = System.nanoTime();
                    }
                });
    }

    private Future<Targets.Opened> run(BackendRequest next) {
        request = next;
        return next.run();
    }

    private static Future<Targets.Opened> ask(Targets.Opened opened, @Nullable Buffer question, Duration limit) {
        return question == null
                ? Future.succeededFuture(opened)
                : opened.target()
                        .call(question, 1, limit)
                        .map(answer -> new Targets.Opened(opened.target(), opened.greeting(), answer));
    }

    /** The process id for the client of this first target. Without a free backend it is one that no process has. */
    public int announcedProcessId(Target first) {
        Lease lease = leases.get(first.site());
        return lease == null || lease.isAnnounced()
                ? first.processId()
                : Objects.requireNonNull(pools).nextUnusedId();
    }

    /** Whether the session has no backend, or its role and database let it give one up. */
    public boolean sharesBackend() {
        return Stream.of(SITES).allMatch(site -> targets.get(site) == null)
                || leases.values().stream().anyMatch(lease -> lease.admitted().mayShare());
    }

    /** Whether an urgent request has pinned the session to a place that others may need as urgently. */
    public boolean keepsLentPlace() {
        Lease lease = leases.get(Site.LEADER);
        return lease != null && lease.isLent() && state.pinAt(lease.target()) != null;
    }

    /** Whether {@link #stopWaiting} can end the last {@link #open}. */
    public boolean isWaiting() {
        return request != null && !request.isOver();
    }

    /** Ends the wait of {@link #open} without a result. */
    public void stopWaiting() {
        if (request != null) {
            request.cancel();
            request = null;
        }
        retain();
    }

    /** A term, the primary or the standby has changed. */
    public void clusterChanged() {
        if (request != null) {
            request.clusterChanged();
        }
    }

    /** The session is outside a transaction, and uses none of its backends now. The pools may take them until {@link #retain}. */
    public void offer() {
        offer(true);
    }

    private void offer(boolean isIdle) {
        for (Site site : SITES) {
            Lease lease = leases.get(site);
            if (lease != null && !lease.isOffered() && lease.target().loss() == null) {
                updateKind(lease);
                Tie tie = tieTo(lease, isIdle);
                lease.offer(tie);
                if (tie == Tie.UNKNOWN && lease.isLent()) {
                    surveyor.run();
                }
            }
        }
    }

    /** The session needs the backends that it still has. */
    public void retain() {
        for (Site site : SITES) {
            Lease lease = leases.get(site);
            if (lease != null) {
                lease.retain();
            }
        }
    }

    /** The client has left. If it was idle, another may take its backends over for a moment. The caller closes those that remain. */
    public void close(boolean isIdle) {
        stopWaiting();
        for (Site site : SITES) {
            Lease lease = leases.get(site);
            if (isIdle
                    && state.heapBytes() <= ABANDONED_BYTES_MAX
                    && lease != null
                    && lease.target().loss() == null
                    && login != null
                    && login.isFrequent()) {
                updateKind(lease);
                if (lease.kind() != null && !lease.isLent() && state.tieTo(lease.target()) == Tie.NONE) {
                    lease.offer(Tie.ABANDONED);
                }
            }
        }
    }

    private void updateKind(Lease lease) {
        Traces traces = lease.target().traces();
        if (marks.size() <= MARKS_MAX && !marks.containsAll(traces.marks())) {
            marks = Stream.concat(marks.stream(), traces.marks().stream()).collect(Collectors.toUnmodifiableSet());
        }
        boolean isPrivate = traces.isPrivate() || !state.isPinning() || marks.size() > MARKS_MAX;
        SessionKind known = lease.kind();
        lease.setKind(!isPrivate && known != null ? known.with(marks) : null);
    }

    private Tie tieTo(Lease lease, boolean isIdle) {
        Tie ofState = state.tieTo(lease.target());
        if (!lease.isLent() && (!lease.admitted().mayShare() || lease.admitted().isReserved())) {
            return Tie.PINNED;
        }
        if (ofState != Tie.NONE) {
            return ofState;
        }
        if (isIdle
                && state.statements().needInspection()
                && ResultTypes.areMissing(lease.target(), state.statements().all())) {
            return Tie.UNKNOWN;
        }
        if (lease.isLent()) {
            return Tie.LENT;
        }
        Traces traces = lease.target().traces();
        BackendPools all = Objects.requireNonNull(pools);
        if (traces.readsSequences()) {
            all.sequenceWasRead();
        }
        boolean hasDrawn = traces.hasDrawnSince(System.nanoTime() - SEQUENCE_READ_MAX.toNanos());
        if (traces.hasShownProcessId() || (hasDrawn && all.expectsReadOfSequence())) {
            return Tie.ATTACHED;
        }
        return lease.isAnnounced() ? Tie.ANNOUNCED : Tie.NONE;
    }

    /** Asks the idle backends for what the session would otherwise lose with them. */
    public Future<?> inspect(Duration limit) {
        return Future.join(Stream.of(SITES)
                .map(targets::get)
                .filter(Objects::nonNull)
                .map(target -> ResultTypes.read(target, state.statements().all(), limit))
                .toList());
    }

    void gaveUp(Lease lease) {
        leases.remove(lease.target().site(), lease);
        targets.remove(lease.target());
        state.left(lease.target());
    }

    void survey() {
        surveyor.run();
    }

    private void take(Targets.Opened opened, @Nullable Lease lease, boolean isNew, boolean isLogin) {
        targets.add(opened.target());
        request = null;
        if (lease == null) {
            leases.remove(opened.target().site());
            return;
        }
        boolean hasPassword = !isNew || !isLogin || terms.begin(opened.greeting());
        if (isNew && hasPassword && lease.admitted().mayShare()) {
            Origin origin = Origin.of(opened.greeting());
            var first = new SessionKind(
                    targets.parameters(),
                    origin,
                    terms.kindOf(opened.greeting(), lease.admitted().defaults()),
                    Set.of());
            lease.setKind(origin.hasStandardStrings() ? first : null);
        }
        kind = lease.kind();
        leases.put(opened.target().site(), lease);
        lease.grant(this, isLogin);
    }

    /** The session has no backend yet. */
    private final class Login implements BackendRequest.Purpose {
        private final LastLogin last;
        private final @Nullable Buffer question;
        private final Duration limit;

        Login(LastLogin last, @Nullable Buffer question, Duration limit) {
            this.last = last;
            this.question = question;
            this.limit = limit;
        }

        @Override
        public @Nullable SessionKind kind() {
            LastLogin.Checked checked = last.checked();
            return checked != null && checked.kind().login().password() == password.digest() ? checked.kind() : null;
        }

        @Override
        public Future<Targets.Opened> start(Target target, Ticket ticket) {
            return targets.start(target, ticket, Map.of(), limit).compose(opened -> ask(opened, question, limit));
        }

        @Override
        public Future<Targets.Opened> adopt(Lease lease) {
            Target target = lease.target();
            LastLogin.Checked checked = last.checkedFor(lease.kind());
            if (checked == null) {
                return Future.failedFuture(new UnsuitableBackend());
            }
            return lease.reset(Map.of(), Map.of(), limit).map(_ -> {
                if (!checked.holdsAt(target)) {
                    last.set(null);
                    throw new UnsuitableBackend();
                }
                terms.adopt(checked.kind().login().defaults());
                return targets.greeted(target, checked.greeting(), checked.settings());
            });
        }

        @Override
        public void finish(Targets.Opened opened, @Nullable Lease lease, boolean isNew) {
            take(opened, lease, isNew, true);
            SessionKind found = kind;
            if (isNew && lease != null && found != null) {
                long version = lease.admitted().catalogVersion();
                Map<String, String> reports = Map.copyOf(opened.target().reports());
                last.set(
                        version == Replication.CATALOG_CHANGING
                                ? null
                                : new LastLogin.Checked(found, version, reports, opened.greeting(), opened.settings()));
            }
        }
    }

    /** The session has lost its backend, has given it up, or needs one at its other server. */
    private final class Move implements BackendRequest.Purpose {
        private final Duration limit;
        private final Urgency urgency;

        private final boolean hasClaim;

        Move(Duration limit, Urgency urgency, boolean hasClaim) {
            this.hasClaim = hasClaim;
            this.limit = limit;
            this.urgency = urgency;
        }

        @Override
        public boolean hasClaim() {
            return hasClaim;
        }

        @Override
        public Urgency urgency() {
            return urgency;
        }

        @Override
        public @Nullable SessionKind kind() {
            return kind == null ? null : kind.with(marks);
        }

        @Override
        public Future<Targets.Opened> start(Target target, Ticket ticket) {
            var parameters = new HashMap<>(terms.parameters());
            if (hasClaim) {
                parameters.put(PrimarySessions.CLAIMANT, "on");
            }
            return targets.start(target, ticket, parameters, limit)
                    .map(opened -> {
                        if (!terms.admits(opened.greeting(), targets.origin())) {
                            throw new UnsuitableBackend();
                        }
                        return opened;
                    })
                    .onFailure(_ -> target.close(true));
        }

        @Override
        public Future<Targets.Opened> adopt(Lease lease) {
            Target target = lease.target();
            return lease.reset(state.changedSettings(), state.statements().all(), limit)
                    .map(_ -> {
                        if (!state.hasReported(target.reports())) {
                            throw new UnsuitableBackend();
                        }
                        targets.noteVersion(target);
                        return new Targets.Opened(target, Answer.NONE, Answer.NONE);
                    });
        }

        @Override
        public void finish(Targets.Opened opened, @Nullable Lease lease, boolean isNew) {
            take(opened, lease, isNew, false);
        }
    }

    /** A backend differs from the session's first one. The next may not. */
    private static final class UnsuitableBackend extends RuntimeException {
        private static final long serialVersionUID = 1;

        UnsuitableBackend() {
            super("The backend does not suit the session", null, false, false);
        }
    }
}
