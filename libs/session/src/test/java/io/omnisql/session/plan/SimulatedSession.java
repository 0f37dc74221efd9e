package io.omnisql.session.plan;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.sql.Footprint;
import io.omnisql.postgres.sql.StoredCode;
import io.omnisql.session.memory.MemoryBudget;
import io.omnisql.session.plan.LostAttempt.Cause;
import io.omnisql.session.plan.LostAttempt.Shown;
import io.omnisql.session.plan.ModelDatabase.Action;
import io.omnisql.session.plan.ModelDatabase.Command;
import io.omnisql.session.plan.RequestMachine.Outcome;
import io.omnisql.session.request.Errors;
import io.omnisql.session.request.PreparedStatements;
import io.omnisql.session.request.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Carries out the steps of a {@link RequestMachine} on a {@link ModelDatabase}. At each it may lose a server, a backend or the client, refuse, or cancel. */
final class SimulatedSession implements RequestMachine.Facts {
    static final BlockLimits LIMITS = new BlockLimits(Duration.ofSeconds(10), Duration.ofSeconds(12));
    private static final int STEPS_MAX = 500;
    private static final Map<Command, Request> REQUESTS =
            Arrays.stream(Command.values()).collect(Collectors.toMap(type -> type, SimulatedSession::firstPart));
    private static final Request LATER_PART =
            Examples.part(new Action(Command.PIPELINE, 0).sql(), FrontendMessage.SYNC);

    /**
     * What the client gets.
     *
     * @param error its SQLSTATE; null for success
     * @param status that of ReadyForQuery; 0 if the session has ended
     */
    record Reply(@Nullable String error, char status) {}

    private final ModelDatabase database;
    private final Random random;
    private final int faultPercent;
    private final Set<String> seenSteps;
    private final PreparedStatements statements = new PreparedStatements(new MemoryBudget(1 << 20).open());
    private final List<Action> journal = new ArrayList<>();
    private TransactionState transaction = TransactionState.NONE;
    private @Nullable Site backend;
    private boolean hasLeader = true;
    private int tenant;
    private Duration pause = Duration.ZERO;
    private Duration blockAge = Duration.ZERO;

    SimulatedSession(ModelDatabase database, Random random, int faultPercent, Set<String> seenSteps) {
        this.database = database;
        this.random = random;
        this.faultPercent = faultPercent;
        this.seenSteps = seenSteps;
    }

    private static Request firstPart(Command command) {
        String sql = new Action(command, 0).sql();
        return switch (command) {
            case PIPELINE -> Examples.part("TABLE t", FrontendMessage.FLUSH);
            case WRITE_AT_BIND ->
                Examples.request(FrontendMessage.parse("", sql, List.of())
                        .appendBuffer(FrontendMessage.bind("", List.of(), List.of(), List.of()))
                        .appendBuffer(FrontendMessage.SYNC));
            default -> Examples.request(sql);
        };
    }

    @Override
    public SessionView session() {
        return new SessionView(
                Examples.DEFAULTS, Examples.DEFAULTS, backend, null, Set.of(SessionView.Mode.PINNING), Footprint.NONE);
    }

    @Override
    public ClusterView cluster(Set<Site> unreachable) {
        return new ClusterView(
                ClusterView.Role.MEMBER,
                hasLeader && !unreachable.contains(Site.LEADER),
                unreachable.contains(Site.STANDBY) ? null : Site.STANDBY);
    }

    @Override
    public StoredCode code(Site site) {
        return Examples.CODE;
    }

    @Override
    public PreparedStatements statements() {
        return statements;
    }

    @Override
    public boolean lacksHoldings() {
        return false;
    }

    @Override
    public @Nullable ClientSettings recordedBlock(Request next) {
        return journal.isEmpty() ? null : Examples.DEFAULTS;
    }

    @Override
    public boolean hasUnreadCode() {
        return false;
    }

    @Override
    public boolean isPatient() {
        return false;
    }

    /** The client sends a request after this pause. */
    Reply ask(Action action, Duration after) {
        pause = after;
        blockAge = transaction.isInBlock() ? blockAge.plus(after) : Duration.ZERO;
        if (isFaulty()) {
            loseBackend();
        }
        boolean isExpired = pause.compareTo(LIMITS.idle()) >= 0 || blockAge.compareTo(LIMITS.transaction()) >= 0;
        Reply reply = database.status() != 'I' && isExpired
                ? new Reply(SqlState.TRANSACTION_TIMEOUT, '\0')
                : new Run(action).toItsEnd();
        if (reply.status == 0) {
            loseBackend();
        }
        return reply;
    }

    private boolean isFaulty() {
        return random.nextInt(100) < faultPercent;
    }

    private <T> T anyOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void loseBackend() {
        database.lose();
        backend = null;
        hasLeader = random.nextBoolean();
    }

    /** One request. */
    private final class Run {
        private final Action action;
        private final RequestMachine machine;
        private boolean isReadOnly;
        private boolean hasCommitted;
        private boolean hasShownRows;
        private boolean isClientGone;
        private @Nullable String failure;
        private @Nullable Reply reply;

        Run(Action action) {
            this.action = action;
            this.machine =
                    new RequestMachine(requireNonNull(REQUESTS.get(action.type())), transaction, SimulatedSession.this);
        }

        Reply toItsEnd() {
            Step step = begin();
            for (int steps = 0; step != null; steps++) {
                assertThat(steps).as("steps of one request").isLessThan(STEPS_MAX);
                seenSteps.add(step.getClass().getSimpleName());
                if (action.type() != Command.CLEANUP
                        && random.nextInt(1_000) < faultPercent) { // Nobody waits for a cleanup.
                    machine.cancel(Errors.CANCELED);
                }
                isClientGone |= random.nextInt(2_000) < faultPercent;
                step = isClientGone && !outlastsClient(step) ? dropForGoneClient(step, steps) : perform(step);
            }
            return isClientGone ? new Reply(SqlState.CONNECTION_FAILURE, '\0') : requireNonNull(reply);
        }

        private boolean outlastsClient(Step step) {
            boolean isRunning = step instanceof Step.Send || step instanceof Step.SendPart;
            return isRunning ? machine.mustRunOn(hasShownRows) : machine.mustStart();
        }

        /** One PostgreSQL would have read the whole request before the end of the connection. */
        private @Nullable Step dropForGoneClient(Step step, int steps) {
            seenSteps.add("GoneClient");
            boolean commits = action.type() == (transaction.isInBlock() ? Command.COMMIT : Command.INSERT);
            boolean isFirstAttempt = steps <= 1 && (step instanceof Step.Prepare || step instanceof Step.Send);
            assertThat(commits && isFirstAttempt)
                    .as("a commit is dropped with its client")
                    .isFalse();
            return null;
        }

        private Step begin() {
            if (transaction.site() != null && backend == null) {
                transaction = new TransactionState(transaction.status(), null);
            }
            return machine.begin(transaction);
        }

        private @Nullable Step perform(Step step) {
            return switch (step) {
                case Step.Restart _, Step.Repeat _ -> begin();
                case Step.Discard(Step next) -> {
                    assertThat(hasShownRows).as("rows before another answer").isFalse();
                    yield next;
                }
                case Step.Abandon abandon -> abandon.next();
                case Step.ReclaimHoldings() -> throw new AssertionError("The session has none");
                case Step.ReplayBlock _ -> replay();
                case Step.Prepare prepare -> machine.prepared(prepare(prepare));
                case Step.OpenFailedBlock(Plan.Run plan) -> {
                    String _ = database.run(new Action(Command.BEGIN, 0), tenant, false);
                    String _ = database.fail(SqlState.INTERNAL_ERROR);
                    transaction = new TransactionState('E', plan.site());
                    yield begin();
                }
                case Step.Send(Plan.Run plan) -> send(plan);
                case Step.SendPart(Request part, Plan.Run plan) -> sendPart(part, plan);
                case Step.AskLog _ -> machine.logged(askLog());
                case Step.AnswerFromLog _ -> {
                    assertThat(hasShownRows).as("rows before another answer").isFalse();
                    failure = null;
                    yield machine.answered(null, false, Shown.NOTHING);
                }
                case Step.Complete _ -> complete();
                case Step.AnswerWithoutServer(boolean staysInBlock) ->
                    end(null, staysInBlock ? transaction : TransactionState.NONE);
                case Step.Fail(SqlError error, boolean staysInBlock) ->
                    end(error.sqlState(), staysInBlock ? new TransactionState('E', null) : TransactionState.NONE);
                case Step.FailWrite(SqlError error) -> end(error.sqlState(), TransactionState.NONE);
                case Step.FailBlock(SqlError error) ->
                    end(database.fail(error.sqlState()), new TransactionState('E', backend));
                case Step.EndSession(SqlError error) -> terminate(error.sqlState());
                case Step.Terminate(SqlError error) -> terminate(error.sqlState());
                case Step.Disconnect _ -> terminate(SqlState.CONNECTION_FAILURE);
                case Step.DropTarget _, Step.MoveBlocks _ ->
                    throw new AssertionError("No request of the model needs " + step);
            };
        }

        private Readiness prepare(Step.Prepare step) {
            if (!(step.plan() instanceof Plan.Run plan)) {
                hasLeader |= random.nextBoolean();
                return isFaulty() ? new Readiness.Refused(Errors.NO_LEADER) : new Readiness.Retry();
            }
            if (transaction.site() == null && isFaulty()) {
                return anyOf(List.of(
                        new Readiness.Retry(),
                        new Readiness.Moved(),
                        new Readiness.Unreachable(),
                        new Readiness.Refused(Errors.TOO_MANY_CLIENTS),
                        new Readiness.Fatal(Errors.SETTINGS_LOST)));
            }
            backend = plan.site();
            isReadOnly = step.recheck() == Step.Recheck.READ_ONLY_QUERY || plan.site() == Site.STANDBY;
            // The catalog calls a function that writes through another one STABLE.
            boolean callsWriter = step.recheck().compareTo(Step.Recheck.QUERY) >= 0
                    && action.type().writes()
                    && random.nextBoolean();
            return new Readiness.Ready(Findings.Code.CURRENT, callsWriter, false);
        }

        private @Nullable Step replay() {
            hasLeader = true;
            if (isFaulty()) {
                journal.clear();
                return begin();
            }
            try {
                Duration _ = LIMITS.left(LIMITS, pause, blockAge);
            } catch (BlockLimits.Expired expired) {
                return terminate(expired.error().sqlState());
            }
            journal.forEach(recorded ->
                    assertThat(database.run(recorded, tenant, false)).isNull());
            backend = Site.LEADER;
            transaction = new TransactionState('T', backend);
            return begin();
        }

        private Step send(Plan.Run plan) {
            if (action.type() != Command.PIPELINE) {
                return isFaulty() ? loseAttempt(plan, true) : answer(plan);
            }
            return isFaulty() ? loseAttempt(plan, false) : machine.nextPart(LATER_PART, false);
        }

        private Step sendPart(Request part, Plan.Run plan) {
            if (isFaulty()) {
                return loseAttempt(plan, false);
            }
            machine.sentPart(part, plan);
            return isFaulty() ? loseAttempt(plan, true) : answer(plan);
        }

        private Step answer(Plan.Run plan) {
            boolean isInterrupted = machine.isCancelled() || random.nextInt(400) < faultPercent;
            failure = isInterrupted && action.type().writes() ? database.fail(SqlState.QUERY_CANCELED) : execute(plan);
            boolean isRefused = plan.site() == Site.STANDBY && SqlState.READ_ONLY_SQL_TRANSACTION.equals(failure);
            return machine.answered(failure, isRefused, Shown.NOTHING);
        }

        private @Nullable String execute(Plan.Run plan) {
            boolean findsKey = plan.delivery() == Plan.Delivery.KEYED && database.commits(action.number()) > 0;
            return findsKey ? null : database.run(action, tenant, isReadOnly);
        }

        private Step loseAttempt(Plan.Run plan, boolean isWhollySent) {
            boolean hasArrived = random.nextInt(4) > 0;
            hasCommitted = hasArrived
                    && isWhollySent
                    && random.nextBoolean()
                    && database.status() != 'E'
                    && execute(plan) == null
                    && database.status() == 'I';
            loseBackend();
            Cause cause =
                    random.nextInt(5) > 0 ? Cause.FAILURE : plan.site() == Site.STANDBY ? Cause.CRASH : Cause.STALL;
            boolean isLong = random.nextInt(5) == 0;
            if (plan.delivery() == Plan.Delivery.KEYED) {
                return machine.keyedWriteLost(new LostAttempt(cause, isLong, hasArrived, Shown.NOTHING));
            }
            hasShownRows = hasArrived && random.nextInt(5) == 0;
            Shown shown = hasShownRows ? anyOf(List.of(Shown.SOME, Shown.PART_OF_MESSAGE)) : Shown.NOTHING;
            return machine.lost(new LostAttempt(cause, isLong, hasArrived, shown));
        }

        private Outcome askLog() {
            if (isFaulty()) {
                return hasCommitted && random.nextBoolean() ? Outcome.COMMITTED_WITHOUT_ANSWER : Outcome.UNKNOWN;
            }
            return hasCommitted ? Outcome.COMMITTED : Outcome.ROLLED_BACK;
        }

        private @Nullable Step complete() {
            if (action.type() == Command.SET && failure == null) {
                tenant = action.number();
            }
            if (database.status() == 'T' && (action.type() == Command.BEGIN || !journal.isEmpty())) {
                journal.add(action);
            }
            return end(
                    failure,
                    database.status() == 'I'
                            ? TransactionState.NONE
                            : new TransactionState(database.status(), backend));
        }

        private @Nullable Step end(@Nullable String error, TransactionState next) {
            transaction = next;
            if (next.site() == null) {
                journal.clear();
            }
            reply = new Reply(error, next.status());
            return null;
        }

        private @Nullable Step terminate(String error) {
            reply = new Reply(error, '\0');
            return null;
        }
    }
}
