package io.omnisql.node.session;

import io.omnisql.node.replication.WatchedWrite;
import io.omnisql.node.replication.WatchedWrite.Outcome;
import io.omnisql.node.session.backend.KeyedWrite;
import io.omnisql.node.session.backend.Server;
import io.omnisql.node.session.backend.Target;
import io.omnisql.node.session.backend.Target.Loss;
import io.omnisql.node.session.leader.BackendErrors;
import io.omnisql.node.session.leader.Control.Watch;
import io.omnisql.node.session.routing.Effects;
import io.omnisql.node.session.routing.FixedAnswer;
import io.omnisql.node.session.routing.Request;
import io.omnisql.node.session.routing.Site;
import io.omnisql.node.session.wire.Stages;
import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.server.CrashReport;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.postgres.sql.Statement.Trait;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Decides what happens with a request whose target is lost, and remembers what its attempts may have done. Event loop only. */
final class RequestRecovery {
    /** One failover can cost two attempts. */
    private static final int LOSSES_MAX = 2;

    /** A node that has died with its PostgreSQL cannot say why. A long request that loses a second server is taken for the cause. */
    private static final int LONG_LOSSES_MAX = 1;

    /** PostgreSQL logs the crash of a backend a moment after its socket has closed. */
    private static final Duration REPORT_INTERVAL = Duration.ofMillis(10);

    private static final int REPORT_CHECKS_MAX = 50;

    /** What follows a loss. */
    sealed interface Verdict {}

    /** The request runs again. */
    record Repeat() implements Verdict {}

    /** The write has committed at this index, with this answer. */
    record Replay(Buffer answer, long index) implements Verdict {}

    /** The client gets this error. */
    record Fail(SqlError error) implements Verdict {}

    /** The request may have crashed the standby, so the session ends. For the primary, the leader's node decides that. */
    record Suspect() implements Verdict {}

    private enum Doubt {
        NONE,
        QUERY_WROTE,
        KEY_COMMITTED,
        /** A COMMIT is rolled back here, but code that the node has not read may have written to a foreign table. */
        UNREAD_CODE
    }

    private final Session session;
    private final Request request;
    private final Effects effects;
    private @Nullable WatchedWrite watch;
    private Watch.Kind watchKind = Watch.Kind.WRITE;
    private Duration watchTimeout = Duration.ZERO;
    private Doubt doubt = Doubt.NONE;
    private boolean mayHaveRun;
    private int losses;
    private int longLosses;
    private long attemptNanos;

    RequestRecovery(Session session, Request request, Effects effects) {
        this.session = session;
        this.request = request;
        this.effects = effects;
    }

    /** The request is sent to a target at this time. */
    void attemptBegins(long nanos) {
        attemptNanos = nanos;
    }

    /** Watches the log for the outcome of the next attempt. After a loss, the request waits for it at most for the timeout. */
    void watch(WatchedWrite write, Watch.Kind kind, Duration timeout) {
        watch = write;
        watchKind = kind;
        watchTimeout = timeout;
    }

    boolean isWatching() {
        return watch != null;
    }

    /** What the attempt must log; null if it is not watched. */
    @Nullable
    Watch watch() {
        return watch == null ? null : new Watch(watchKind, watch.id());
    }

    void stopWatching() {
        if (watch != null) {
            watch.close();
            watch = null;
        }
    }

    /** The verdict on an attempt whose target is lost. The future never fails. */
    Future<Verdict> after(Exchange lost, Loss loss) {
        Duration runningTime = attemptLost();
        Target target = lost.target();
        Buffer fatal = loss.fatal();
        if (target.server() instanceof Server.MemberStandby
                && fatal != null
                && BackendMessage.sqlState(fatal).equals(BackendErrors.SUSPECTED.sqlState())) {
            return Future.succeededFuture(new Suspect());
        }
        if (!(target.server() instanceof Server.OwnStandby) || !loss.equals(Loss.UNEXPLAINED)) {
            return verdict(lost, loss);
        }
        // The node itself ends a backend whose client has stopped reading, also without a message.
        boolean hasVanished = target.server().isCurrent() && lost.canBeRepeated();
        return crashReport(target, REPORT_CHECKS_MAX)
                .compose(report -> report.suspects(target.processId(), runningTime, hasVanished)
                        ? Future.succeededFuture(new Suspect())
                        : verdict(lost, loss));
    }

    private Duration attemptLost() {
        Duration runningTime = Duration.ofNanos(System.nanoTime() - attemptNanos);
        losses++;
        longLosses += runningTime.compareTo(CrashReport.SUSPECT_AFTER) >= 0 ? 1 : 0;
        return runningTime;
    }

    private Future<CrashReport> crashReport(Target standby, int checksLeft) {
        CrashReport report = session.shared().replication().failureCauses().crashReport();
        if (report.isKnown() || checksLeft == 0 || !standby.server().isCurrent()) {
            return Future.succeededFuture(report);
        }
        Promise<Void> due = Promise.promise();
        long _ = Stages.schedule(session.loop(), REPORT_INTERVAL, due::complete);
        return due.future().compose(_ -> crashReport(standby, checksLeft - 1));
    }

    private Future<Verdict> verdict(Exchange lost, Loss loss) {
        Effects sent = lost.effects();
        boolean isInDoubt = lost.target().site() == Site.LEADER && !loss.hadNoEffect() && !lost.isWithinOnlyCopy();
        mayHaveRun |= isInDoubt || watch != null;
        if (sent.has(Trait.SLOT) && mayHaveRun) {
            // The attempt may have consumed changes, even if it has rolled back. A second one would skip them.
            return fail(Errors.UNKNOWN_OUTCOME);
        }
        if (isInDoubt && sent.mayCommit()) {
            return watch == null || loss.isStalled() ? fail(Errors.UNKNOWN_OUTCOME) : askLog(watch, lost, loss);
        }
        boolean mayHaveWritten = isInDoubt && sent.readsOutsideBlock();
        if (lost.canBeRepeated() && !loss.isStalled()) {
            doubt = mayHaveWritten ? Doubt.QUERY_WROTE : doubt;
            return Future.succeededFuture(new Repeat());
        }
        if (mayHaveWritten && sent.callsRoutines()) {
            return fail(Errors.UNKNOWN_OUTCOME);
        }
        boolean losesBlock = sent.beginsInBlock() || sent.endsInBlock();
        return fail(loss.isStalled() && !losesBlock ? Errors.NO_LEADER : Errors.ROLLED_BACK);
    }

    /** The target of a keyed write is lost. */
    void after(KeyedWrite lost) {
        Duration _ = attemptLost();
        mayHaveRun = true;
        doubt = lost.mayHaveCommitted() ? Doubt.KEY_COMMITTED : doubt;
    }

    /** False if the request has lost so many servers that it may be the cause. */
    boolean mayRepeat() {
        return losses <= LOSSES_MAX && longLosses <= LONG_LOSSES_MAX;
    }

    /** Whether a lost attempt may have run at a primary, even if it has rolled back. */
    boolean mayHaveRun() {
        return mayHaveRun;
    }

    /** Whether the request is a query whose functions may have committed a write in a lost attempt. */
    boolean mayQueryHaveWritten() {
        return doubt == Doubt.QUERY_WROTE;
    }

    /** A query that is repeated must not write a second time. Sequences may skip values. */
    boolean mustBeReadOnly() {
        return mayQueryHaveWritten()
                && !effects.has(Trait.SEQUENCE)
                && !effects.has(Kind.BEGIN)
                && !effects.has(Kind.SET)
                && !effects.has(Kind.SUBTRANSACTION)
                && !effects.changesSession();
    }

    /** The error for a request that is given up for this reason. It must not deny a write that a lost attempt may have committed. */
    SqlError errorFor(SqlError reason) {
        boolean mayHaveCommitted = doubt == Doubt.KEY_COMMITTED
                || doubt == Doubt.UNREAD_CODE
                || (mayQueryHaveWritten() && effects.callsRoutines());
        return mayHaveCommitted ? Errors.UNKNOWN_OUTCOME : reason;
    }

    private Future<Verdict> askLog(WatchedWrite write, Exchange lost, Loss loss) {
        Future<Outcome> logged = Stages.onLoop(session.loop(), write.outcome());
        return Stages.within(session.loop(), watchTimeout, logged, new Outcome.Unknown())
                .compose(outcome -> switch (outcome) {
                    case Outcome.Committed(ByteBuffer result, long index) ->
                        CommitConfirmation.await(session.loop(), lost.target().server(), watchTimeout)
                                .map(committed(lost, answer(result, loss), index));
                    case Outcome.RolledBack() -> Future.succeededFuture(rolledBack(lost));
                    case Outcome.Unknown() -> fail(Errors.UNKNOWN_OUTCOME);
                });
    }

    private Verdict rolledBack(Exchange lost) {
        if (session.state().mayHaveWrittenElsewhere()) {
            return new Fail(Errors.UNKNOWN_OUTCOME);
        }
        if (watchKind != Watch.Kind.WRITE && session.state().hasUnreadCode()) {
            doubt = Doubt.UNREAD_CODE;
        }
        return lost.canBeRepeated() ? new Repeat() : new Fail(errorFor(Errors.ROLLED_BACK));
    }

    /** The block's code has been read, and writes to no foreign table. */
    void excludeForeignWrites() {
        doubt = doubt == Doubt.UNREAD_CODE ? Doubt.NONE : doubt;
    }

    private @Nullable Buffer answer(ByteBuffer logged, Loss loss) {
        if (watchKind != Watch.Kind.WRITE) {
            return FixedAnswer.to(request);
        }
        return logged.hasRemaining() ? Buffer.buffer().setBytes(0, logged.slice()) : loss.answer();
    }

    private Verdict committed(Exchange lost, @Nullable Buffer answer, long index) {
        session.state().saw(index, true);
        return answer != null && lost.canBeRepeated() ? new Replay(answer, index) : new Fail(Errors.RESULT_LOST);
    }

    private static Future<Verdict> fail(SqlError error) {
        return Future.succeededFuture(new Fail(error));
    }
}
