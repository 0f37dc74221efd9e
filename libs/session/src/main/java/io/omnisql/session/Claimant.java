package io.omnisql.session;

import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.sql.Pin;
import io.omnisql.session.execution.RequestRunner;
import io.omnisql.session.execution.Transaction;
import io.omnisql.session.leader.Control;
import io.omnisql.session.plan.Site;
import io.omnisql.session.request.Errors;
import io.omnisql.session.server.Target;
import io.omnisql.session.state.SessionState;
import io.omnisql.session.state.Targets;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Decides what a change of the leader costs one {@link Session}, and tells the leaders what they wait for. Event loop only. */
final class Claimant {
    private final SessionState state;
    private final Targets targets;
    private final RequestRunner runner;
    private final LockGuard lockGuard;
    private @Nullable Promise<Void> ended;

    Claimant(SessionState state, Targets targets, RequestRunner runner, LockGuard lockGuard) {
        this.state = state;
        this.targets = targets;
        this.runner = runner;
        this.lockGuard = lockGuard;
    }

    LockGuard lockGuard() {
        return lockGuard;
    }

    /** A request has ended, and the node knows the session's state unless a block is open. */
    void reportSurvey(Transaction transaction) {
        Target primary = targets.get(Site.LEADER);
        if (primary != null && transaction instanceof Transaction.None) {
            primary.surveyed(listens() && state.canReclaim());
        }
    }

    /** Whether the session has work under way at the primary that would probably not continue at the next one. */
    boolean delaysHandover(Transaction transaction, boolean runsRequest, boolean canRequestOutlast) {
        boolean isInBlock = transaction instanceof Transaction.Block block
                && block.target().site() == Site.LEADER
                && block.status() == 'T';
        if (targets.get(Site.LEADER) == null || !(isInBlock || runsRequest)) {
            return false;
        }
        // A backend sends no notifications during a transaction.
        boolean wouldEnd = state.pin() != null && (!state.canReclaim() || listens());
        return wouldEnd || (isInBlock && !runner.hasReplayableBlock()) || !canRequestOutlast;
    }

    /**
     * A target has ended. Returns the error with which the session must end; null if it goes on.
     *
     * @param mayKnowOfLock whether the client has seen answers since its last transaction ended
     */
    @Nullable
    SqlError lost(Target target, Transaction transaction, boolean mayKnowOfLock) {
        Pin pin = state.pinAt(target);
        boolean hasNewLock = target.site() == Site.LEADER && mayKnowOfLock && state.mayHaveNewLock();
        if (hasNewLock || (target.site() == Site.LEADER && state.holdings().hasLocks())) {
            lockGuard.doubt();
        }
        boolean isNews = state.stake().isOfBackend();
        if (isNews && pin != null && !(state.canReclaim() && mayClaimFrom(target))) {
            return Errors.stateLost(pin);
        }
        if (isNews && hasNewLock && !(transaction.status() == 'T' && mayClaimFrom(target))) {
            return Errors.stateLost(new Pin(Pin.Reason.ADVISORY_LOCKS));
        }
        if (state.hasUnsurveyedCommitAt(target)) {
            return Errors.SETTINGS_LOST;
        }
        state.lost(target, hasNewLock);
        return null;
    }

    /** If a request may have released a lock, the next holder may have had its answer, and wins. */
    private boolean mayClaimFrom(Target lost) {
        boolean wasIdle = Objects.requireNonNull(lost.loss()).parting() == Control.Parting.KEPT_IDLE;
        return lost.claim(listens()) != null && (wasIdle || !state.mayHaveReleased());
    }

    /** Completes when the session has nothing left to take up at the present primary. */
    Future<Void> ended(Transaction transaction) {
        if (ended == null && !mayClaim(transaction)) {
            return Future.succeededFuture();
        }
        ended = ended == null ? Promise.promise() : ended;
        return ended.future();
    }

    /** Call it after each event of the session. */
    void check(Transaction transaction) {
        if (!state.stake().lacksHoldings()) {
            lockGuard.settle();
        }
        if (ended != null && !mayClaim(transaction)) {
            end();
        }
    }

    /** The session has ended. */
    void close() {
        lockGuard.settle();
        end();
    }

    private void end() {
        Promise<Void> awaited = ended;
        ended = null;
        if (awaited != null) {
            awaited.complete();
        }
    }

    private boolean mayClaim(Transaction transaction) {
        Target primary = targets.get(Site.LEADER);
        boolean isSettled =
                primary != null && primary.server().isCurrent() && state.stake().isOfBackend();
        return !isSettled
                && (state.canReclaim()
                        || state.stake().lacksHoldings()
                        || (transaction.status() == 'T' && runner.hasBlockToClaim()));
    }

    private boolean listens() {
        return !state.holdings().channels().isEmpty();
    }
}
