package io.omnisql.session.plan;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.sql.Footprint;
import io.omnisql.postgres.sql.Pin;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.postgres.sql.Statement.Trait;
import io.omnisql.session.plan.LostAttempt.Cause;
import io.omnisql.session.plan.LostAttempt.Shown;
import io.omnisql.session.plan.Plan.Delivery;
import io.omnisql.session.plan.Step.Recheck;
import io.omnisql.session.request.Errors;
import io.omnisql.session.request.PreparedStatements;
import io.omnisql.session.request.Request;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Takes one request from its arrival to its answer, through as many attempts as are safe. Each input returns the next {@link Step}. Its model is one
 * PostgreSQL: no write runs twice, no error denies a commit, and the client sees only what one server could send.
 *
 * <p>It has no thread, clock or socket. Not thread-safe.
 */
public final class RequestMachine {
    /** One failover can cost two attempts. */
    private static final int LOSSES_MAX = 2;

    /** A node that has died with its PostgreSQL cannot say why. A long request that loses a second server is taken for the cause. */
    private static final int LONG_LOSSES_MAX = 1;

    /** The losses that do not count against a request which waits for an advisory lock. */
    private static final int LOST_WAITS_MAX = 10;

    /** What the machine may ask about its session, beyond what a plan needs. */
    public interface Facts extends Situation {
        /** The prepared statements as the client knows them. */
        PreparedStatements statements();

        /** The settings of the lost block, if its journal can run before this request; otherwise null. */
        @Nullable
        ClientSettings recordedBlock(Request next);

        /** Whether the session has advisory locks or channels, but no backend that has them. */
        boolean lacksHoldings();

        /** Whether statements have run whose stored code the node knows only as it was earlier. */
        boolean hasUnreadCode();

        /** Whether the client waits for each answer before it sends more, and then rolls back, as those within this process do. */
        boolean isPatient();
    }

    /** What the log says about a watched commit. */
    public enum Outcome {
        COMMITTED,
        /** It is committed, but its answer was too large to be logged. */
        COMMITTED_WITHOUT_ANSWER,
        ROLLED_BACK,
        UNKNOWN
    }

    /** What a lost attempt may have committed. */
    private enum Doubt {
        NONE,
        /** A query in which the node has seen no write. */
        QUERY,
        /** A query whose functions may write. */
        CALL,
        /** A write with an idempotency key. */
        KEY,
        /** A COMMIT is rolled back here, but code that the node has not read may have written to a foreign table. */
        UNREAD_CODE;

        boolean mayHaveCommitted() {
            return this != NONE && this != QUERY;
        }
    }

    private final Request request;
    private final Facts facts;
    private TransactionState transaction;
    private Findings findings = Findings.NONE;
    private Effects effects;
    private Plan.@Nullable Run run;
    private @Nullable SqlError cancellation;
    private @Nullable LostAttempt lost;
    private Doubt doubt = Doubt.NONE;
    private boolean mayHaveRun;
    private boolean hasLaterParts;
    private boolean changesSessionLater;
    private int losses;
    private int longLosses;
    private int lostWaits;

    /** For a request, or its first part, that arrives in this transaction. */
    public RequestMachine(Request request, TransactionState transaction, Facts facts) {
        this.request = request;
        this.facts = facts;
        this.transaction = transaction;
        this.effects = Effects.of(transaction.isInBlock(), request.executed());
    }

    /** Those of all parts so far, with what the last plan has found in the stored code. */
    public Effects effects() {
        return effects;
    }

    /** Whether a lost attempt may have run at a primary, even if it has rolled back. */
    public boolean mayHaveRun() {
        return mayHaveRun;
    }

    // ---- before the request runs

    /** Starts an attempt, at first and whenever one has ended without an answer. */
    public Step begin(TransactionState now) {
        transaction = now;
        Step replay = now.isLost() && now.status() == 'T' ? replay() : null;
        if (replay != null) {
            return replay;
        }
        if (facts.lacksHoldings() && cancellation == null) {
            return new Step.ReclaimHoldings();
        }
        if (!facts.statements().admit(request)) {
            return reject(Errors.TOO_MANY_STATEMENTS);
        }
        if (needsNoServer()) {
            return new Step.AnswerWithoutServer(effects.endsInBlock());
        }
        boolean commitsLostBlock = now.isLost() && BlockEnd.comesFirst(request, Kind.COMMIT);
        if (cancellation != null) {
            return commitsLostBlock ? new Step.Fail(errorFor(cancellation), false) : giveUp(cancellation);
        }
        if (now.isLost() && !BlockEnd.comesFirst(request, Kind.ROLLBACK)) {
            // PostgreSQL answers the COMMIT of a failed block with ROLLBACK, which drivers take for success. The
            // earlier error may have gone to
            // a request whose answer the driver has discarded, so a COMMIT always fails.
            boolean isExplained = now.status() == 'E' && !commitsLostBlock && !effects.has(Kind.SUBTRANSACTION);
            return new Step.Fail(
                    isExplained ? Errors.IN_FAILED_BLOCK : errorFor(Errors.ROLLED_BACK), !commitsLostBlock);
        }
        if (now.isLost() && now.status() == 'T' && effects.has(Trait.CHAIN)) {
            return new Step.EndSession(
                    Errors.ROLLED_BACK); // Only the lost server knew the modes that the next block must have.
        }
        return follow(plan(), now.site() == null);
    }

    private @Nullable Step replay() {
        ClientSettings recorded = facts.recordedBlock(request);
        if (recorded == null
                || cancellation != null
                || BlockEnd.comesFirst(request, Kind.ROLLBACK)
                || isQueryInDoubt()) {
            return null; // Such a query has run after the end of the block.
        }
        return Planner.plan(request, new TransactionState('T', Site.LEADER), findings, facts) instanceof Plan.Run next
                        && next.settings().replays()
                ? new Step.ReplayBlock(
                        recorded, recorded.strongerOf(next.settings()).timeout(), mayHaveRun)
                : null;
    }

    /** The code of the lost block has been read, and writes to no foreign table. */
    public void excludeForeignWrites() {
        doubt = doubt == Doubt.UNREAD_CODE ? Doubt.NONE : doubt;
    }

    private boolean needsNoServer() {
        return transaction.isLost()
                ? Cleanups.suitsLostBlock(request, facts.statements())
                : !transaction.isInBlock()
                        && Cleanups.onlyFrees(request, facts.statements())
                        && facts.session().last() == null;
    }

    private Plan plan() {
        return Planner.plan(request, transaction, findings, facts);
    }

    private Step follow(Plan plan, boolean mayMove) {
        run = plan instanceof Plan.Run next ? next : null;
        return switch (plan) {
            case Plan.Refuse(SqlError error) -> reject(error);
            case Plan.MoveBlocks(SqlError error, Pin pin) -> new Step.MoveBlocks(pin, reject(error));
            case Plan.Wait _ -> {
                findings = findings.afterWait();
                yield new Step.Prepare(plan, mayMove, Recheck.NOTHING);
            }
            case Plan.Run _ -> new Step.Prepare(plan, mayMove, recheck());
        };
    }

    private Recheck recheck() {
        if (!mayHaveRun || transaction.site() != null) {
            return Recheck.NOTHING;
        }
        if (!isQueryInDoubt()) {
            return Recheck.SLOTS;
        }
        boolean mayWriteLater = !request.isComplete();
        return !mayWriteLater && Repetition.canBeReadOnly(effects) ? Recheck.READ_ONLY_QUERY : Recheck.QUERY;
    }

    /** The preparation has ended. */
    public Step prepared(Readiness readiness) {
        return switch (readiness) {
            case Readiness.Ready ready ->
                cancellation != null ? new Step.Restart() : ready(ready, Objects.requireNonNull(run));
            case Readiness.Retry() -> new Step.Restart();
            case Readiness.Moved() -> {
                findings = findings.with(Site.STANDBY, Findings.Code.UNCHECKED);
                yield follow(plan(), false);
            }
            case Readiness.Unreachable() -> {
                findings = findings.avoiding(Objects.requireNonNull(run).site());
                yield new Step.Restart();
            }
            case Readiness.Invalid(SqlError error) -> reject(error);
            case Readiness.Refused(SqlError error) -> giveUp(error);
            case Readiness.Fatal(SqlError error) -> new Step.Terminate(error);
        };
    }

    /** The stored code is known now, and may ask for another server or another wait. */
    private Step ready(Readiness.Ready ready, Plan.Run prepared) {
        if (mayRepeatEffect(ready, prepared.site())) {
            return giveUp(Errors.UNKNOWN_OUTCOME);
        }
        findings = findings.with(prepared.site(), ready.code());
        Plan plan = plan();
        if (!(plan instanceof Plan.Run next)
                || next.site() != prepared.site()
                || next.freshness() != prepared.freshness()) {
            return follow(plan, false);
        }
        if (transaction.isLost()) {
            return new Step.OpenFailedBlock(next);
        }
        sent(next);
        return new Step.Send(next);
    }

    /** A query must not repeat the write of a function. No request may skip the changes that a lost attempt has taken from a slot. */
    private boolean mayRepeatEffect(Readiness.Ready ready, Site site) {
        Recheck recheck = recheck();
        if (recheck == Recheck.NOTHING) {
            return false;
        }
        Footprint reached = facts.code(site).behind(request.executed());
        boolean mayUseSlot = reached.has(Trait.SLOT)
                || (reached.pin() != null && facts.session().has(SessionView.Mode.PINNING));
        return (ready.hasSlots() && mayUseSlot)
                || (recheck != Recheck.SLOTS
                        && (ready.callsWriter()
                                || Repetition.mayWriteUnnoticed(reached, recheck == Recheck.READ_ONLY_QUERY)));
    }

    // ---- while it runs

    /** The request is under way with this plan. The thin path tells that itself. */
    public void sent(Plan.Run plan) {
        run = plan;
        effects = plan.effects();
        doubt = doubt == Doubt.QUERY && effects.mayWrite() ? Doubt.CALL : doubt;
    }

    /**
     * A later part has arrived. Its site is fixed, and PostgreSQL may be busy, so a refusal can only end the target or the session.
     *
     * @param isIgnored whether PostgreSQL has reported an error, and so skips it
     */
    public Step nextPart(Request part, boolean isIgnored) {
        if (!isIgnored && !effects.endsInBlock() && Planner.isKeyedPart(part, facts.session())) {
            return new Step.Terminate(Errors.KEY_NEEDS_WHOLE_REQUEST);
        }
        if (!isIgnored && !facts.statements().admit(part)) {
            return new Step.Terminate(errorWhileRunning(Errors.TOO_MANY_STATEMENTS));
        }
        hasLaterParts = true;
        return switch (Planner.planPart(part, Objects.requireNonNull(run), effects, facts)) {
            case Plan.Run next -> new Step.SendPart(part, next);
            case Plan.MoveBlocks(SqlError _, Pin pin) -> new Step.MoveBlocks(pin, new Step.DropTarget());
            case Plan.Refuse _, Plan.Wait _ -> new Step.DropTarget();
        };
    }

    /** The wait of a {@link Step.SendPart} is over, and its part is under way. */
    public void sentPart(Request part, Plan.Run plan) {
        effects = plan.effects();
        changesSessionLater |= SessionChanges.matterToLaterStatements(part.executed(), facts);
    }

    /** The client or a timer has cancelled the request. It gets this error unless an attempt is answered first. */
    public void cancel(SqlError error) {
        cancellation = error;
    }

    /** Whether another attempt begins although the client is gone. One PostgreSQL would have committed the request by now. */
    public boolean mustStart() {
        return effects.endsTransaction();
    }

    /** Whether the running attempt goes on although the client is gone. A backend notices that only when it sends. */
    public boolean mustRunOn(boolean hasSent) {
        return effects.mayWrite() && !hasSent;
    }

    /** Whether {@link #cancel} was called. */
    public boolean isCancelled() {
        return cancellation != null;
    }

    /** The error with which the session can end for this reason while an attempt runs. */
    public SqlError errorWhileRunning(SqlError reason) {
        return effects.mayWrite() ? Errors.unknownOutcome(reason) : errorFor(reason);
    }

    /**
     * The answer is complete.
     *
     * @param failure the SQLSTATE of its error; null if it has none
     * @param isRefusedByStandby whether the primary might succeed
     */
    public Step answered(@Nullable String failure, boolean isRefusedByStandby, Shown shown) {
        boolean canRepeat = canRepeat(shown);
        if (isRefusedByStandby
                && canRepeat
                && !transaction.isInBlock()
                && facts.cluster(Set.of()).role() != ClusterView.Role.READ_REPLICA) {
            findings = findings.onPrimary();
            return new Step.Discard(new Step.Restart());
        }
        if (canRepeat && recheck() == Recheck.READ_ONLY_QUERY && SqlState.READ_ONLY_SQL_TRANSACTION.equals(failure)) {
            return new Step.Discard(giveUp(Errors.UNKNOWN_OUTCOME));
        }
        if (canRepeat
                && failure != null
                && isInterruption(failure)
                && !transaction.isInBlock()
                && doubt.mayHaveCommitted()) {
            return new Step.Discard(giveUp(Errors.UNKNOWN_OUTCOME));
        }
        return new Step.Complete();
    }

    /** A lack of resources (class 53), a lock timeout, or an intervention such as a cancel (57) says nothing about an earlier attempt. */
    private static boolean isInterruption(String sqlState) {
        return sqlState.startsWith("53") || sqlState.startsWith("57") || sqlState.equals(SqlState.LOCK_NOT_AVAILABLE);
    }

    /** Whether an answered attempt may still count as lost, because another one would do the same. */
    public boolean canTakeBack(Shown shown) {
        return canRepeat(shown) && !effects.mayCommit() && !transaction.isInBlock();
    }

    /** Whether the loss of the primary would cost this attempt nothing that is worth waiting for. */
    public boolean canOutlastLeader(Shown shown) {
        Plan.Run plan = Objects.requireNonNull(run);
        boolean hasKnownOutcome = !effects.mayWrite() || plan.delivery().isWatched() || waitsForLock();
        return canRepeat(shown)
                && request.isComplete()
                && hasKnownOutcome
                && !effects.has(Kind.OTHER)
                && !effects.has(Kind.COPY_IN);
    }

    /** Whether the node still has all messages, and the client has seen no answer. */
    public boolean canRepeat(Shown shown) {
        return !hasLaterParts && shown == Shown.NOTHING;
    }

    // ---- after a loss

    /** The target of the running attempt has ended. */
    public Step lost(LostAttempt attempt) {
        Plan.Run plan = Objects.requireNonNull(run);
        lost = attempt;
        count(attempt);
        if (attempt.cause() == Cause.CRASH) {
            return new Step.Terminate(Errors.SUSPECTED);
        }
        boolean isStalled = attempt.cause() == Cause.STALL;
        boolean isInDoubt = plan.site() == Site.LEADER && attempt.mayHaveRun() && !isUndone(attempt);
        mayHaveRun |= isInDoubt || plan.delivery().isWatched();
        if (effects.has(Trait.SLOT) && mayHaveRun) {
            // The attempt may have consumed changes, even if it has rolled back. A second one would skip them.
            return abandon(Errors.UNKNOWN_OUTCOME);
        }
        if (isInDoubt && effects.mayCommit()) {
            return plan.delivery().isWatched() && !isStalled
                    ? new Step.AskLog(plan.settings().timeout())
                    : abandon(Errors.UNKNOWN_OUTCOME);
        }
        boolean mayWrite = effects.mayWrite() || (!effects.endsInBlock() && request.bindsCall());
        if (isInDoubt && (mayWrite || effects.endsTransaction())) {
            doubt = mayWrite || doubt == Doubt.CALL ? Doubt.CALL : Doubt.QUERY;
        }
        if (canRepeat(attempt.shown()) && !isStalled) {
            return new Step.Discard(repeat());
        }
        boolean losesBlock = effects.beginsInBlock() || effects.endsInBlock();
        return abandon(errorFor(isStalled && !losesBlock ? Errors.NO_LEADER : Errors.ROLLED_BACK));
    }

    /** A query that has failed has committed nothing, whatever its functions write. */
    private boolean isUndone(LostAttempt attempt) {
        Footprint reached = facts.code(Site.LEADER).behind(request.executed());
        return attempt.cause() == Cause.CANCELLED_BY_HANDOVER
                && effects.hasOnly(Set.of(Kind.READ))
                && Repetition.isUndone(request.executed(), reached)
                && !effects.has(Trait.MESSAGE)
                && !reached.has(Trait.MESSAGE)
                && !effects.has(Trait.SLOT);
    }

    /** The log has answered a {@link Step.AskLog}. */
    public Step logged(Outcome outcome) {
        boolean canRepeat = canRepeat(Objects.requireNonNull(lost).shown());
        return switch (outcome) {
            case COMMITTED -> canRepeat ? new Step.AnswerFromLog() : abandon(Errors.RESULT_LOST);
            case COMMITTED_WITHOUT_ANSWER -> abandon(Errors.RESULT_LOST);
            case UNKNOWN -> abandon(Errors.UNKNOWN_OUTCOME);
            case ROLLED_BACK -> {
                if (facts.session().earlier().has(Trait.FOREIGN_WRITE)) {
                    yield abandon(Errors.UNKNOWN_OUTCOME); // The other server commits first.
                }
                if (Objects.requireNonNull(run).delivery() != Delivery.WATCHED && facts.hasUnreadCode()) {
                    doubt = Doubt.UNREAD_CODE;
                }
                yield canRepeat ? new Step.Discard(repeat()) : abandon(errorFor(Errors.ROLLED_BACK));
            }
        };
    }

    /** The target of a keyed write has ended. A second attempt finds the result if the first has committed. */
    public Step keyedWriteLost(LostAttempt attempt) {
        count(attempt);
        mayHaveRun = true;
        doubt = attempt.mayHaveRun() ? Doubt.KEY : doubt;
        return new Step.Discard(attempt.cause() == Cause.STALL ? giveUp(Errors.NO_LEADER) : repeat());
    }

    private void count(LostAttempt attempt) {
        boolean isPatient = attempt.isLong() && waitsForLock() && ++lostWaits <= LOST_WAITS_MAX;
        boolean isPlanned = attempt.cause() == Cause.HANDOVER || attempt.cause() == Cause.CANCELLED_BY_HANDOVER;
        if (!isPlanned && !isPatient) {
            losses++;
            longLosses += attempt.isLong() ? 1 : 0;
        }
    }

    /** The standby of an application may wait for a session's lock for months. */
    private boolean waitsForLock() {
        return effects.has(Trait.SESSION_LOCK) && !effects.mayCommit();
    }

    private Step repeat() {
        if (losses > LOSSES_MAX || longLosses > LONG_LOSSES_MAX) {
            return new Step.Terminate(Errors.SUSPECTED);
        }
        boolean reachesSlots = !transaction.isInBlock()
                && facts.code(Site.LEADER).behind(request.executed()).has(Trait.SLOT);
        return reachesSlots
                ? giveUp(Errors.UNKNOWN_OUTCOME)
                : new Step.Repeat(); // It would skip what the first attempt has consumed.
    }

    // ---- errors

    private boolean isQueryInDoubt() {
        return doubt == Doubt.QUERY || doubt == Doubt.CALL;
    }

    /** The error for a request that is given up for this reason. It must not deny a write that a lost attempt may have committed. */
    public SqlError errorFor(SqlError reason) {
        return doubt.mayHaveCommitted() ? Errors.UNKNOWN_OUTCOME : reason;
    }

    /** Reports the loss of a target that has got the request. */
    private Step abandon(SqlError error) {
        Shown shown = Objects.requireNonNull(lost).shown();
        boolean knowsOfBlock = transaction.isInBlock() || shown == Shown.BEGIN;
        boolean missesChange = (!effects.endsInBlock() || effects.has(Kind.COMMIT) || effects.has(Kind.ROLLBACK))
                && (changesSessionLater || SessionChanges.matterToLaterStatements(request.executed(), facts));
        Step end = shown == Shown.PART_OF_MESSAGE
                ? new Step.Disconnect()
                : mustEndSession(missesChange || (effects.endsInBlock() && !knowsOfBlock))
                        ? new Step.EndSession(error)
                        : new Step.Fail(error, effects.endsInBlock());
        return new Step.Abandon(error.sqlState().equals(SqlState.STATEMENT_COMPLETION_UNKNOWN), end);
    }

    /** Ends the request between two attempts, for a reason that PostgreSQL does not have. */
    private Step giveUp(SqlError reason) {
        boolean staysInFailedBlock = transaction.isInBlock() && !endsBlockFirst();
        return mustEndSession(!staysInFailedBlock && SessionChanges.matterToLaterStatements(request.executed(), facts))
                ? new Step.EndSession(errorFor(reason))
                : reject(reason);
    }

    /**
     * Answers with an error although no PostgreSQL has got the request. Like any error, it aborts an open block. In PostgreSQL no error
     * keeps a block from beginning or ending, so then the session ends.
     */
    private Step reject(SqlError reason) {
        SqlError error = errorFor(reason);
        if (mustEndSession(transaction.isInBlock() ? endsBlockFirst() : effects.endsInBlock())) {
            return new Step.EndSession(error);
        }
        if (transaction.site() != null) {
            return new Step.FailBlock(error);
        }
        return !transaction.isInBlock() && effects.mayCommit()
                ? new Step.FailWrite(error)
                : new Step.Fail(error, transaction.isInBlock());
    }

    /** Drivers do not expect BEGIN, SET or DISCARD to fail: they send the next statement behind it, or ignore the answer. */
    private boolean mustEndSession(boolean isNotAsExpected) {
        return isNotAsExpected && !facts.isPatient();
    }

    private boolean endsBlockFirst() {
        return BlockEnd.comesFirst(request, Kind.COMMIT) || BlockEnd.comesFirst(request, Kind.ROLLBACK);
    }
}
