package io.omnisql.session.execution;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.server.CrashReport;
import io.omnisql.session.cluster.Replication;
import io.omnisql.session.cluster.WatchedWrite;
import io.omnisql.session.plan.LostAttempt.Cause;
import io.omnisql.session.plan.RequestMachine.Outcome;
import io.omnisql.session.request.Errors;
import io.omnisql.session.server.Server;
import io.omnisql.session.server.Target;
import io.omnisql.session.wire.Stages;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Finds out why the target of an attempt has ended, and whether the attempt has committed. Its futures never fail. Event loop only. */
record LossInquiry(Context loop, Replication replication, Target target, Target.Loss loss) {
    /** PostgreSQL logs the crash of a backend a moment after its socket has closed. */
    private static final Duration REPORT_INTERVAL = Duration.ofMillis(10);

    private static final int REPORT_CHECKS_MAX = 50;

    /** What the log has about a watched request: for a commit its index, and its answer unless that is lost. */
    record Logged(Outcome outcome, long index, Buffer answer) {
        private static Logged without(Outcome outcome) {
            return new Logged(outcome, 0, Buffer.buffer(0));
        }
    }

    /** @param isSilent whether the client has got nothing. The node itself ends a backend whose client has stopped reading, also without a message */
    Future<Cause> cause(Duration runningTime, boolean isSilent) {
        Cause usual = switch (loss.parting()) {
            case NOTHING -> loss.isStalled() ? Cause.STALL : Cause.FAILURE;
            case KEPT, KEPT_IDLE -> Cause.HANDOVER;
            case KEPT_CANCELLED -> Cause.CANCELLED_BY_HANDOVER;
        };
        Buffer fatal = loss.fatal();
        if (target.server() instanceof Server.MemberStandby
                && fatal != null
                && BackendMessage.sqlState(fatal).equals(Errors.SUSPECTED.sqlState())) {
            return Future.succeededFuture(Cause.CRASH);
        }
        if (!(target.server() instanceof Server.OwnStandby) || !loss.equals(Target.Loss.UNEXPLAINED)) {
            return Future.succeededFuture(usual);
        }
        boolean hasVanished = target.server().isCurrent() && isSilent;
        return crashReport(REPORT_CHECKS_MAX)
                .map(report -> report.suspects(target.processId(), runningTime, hasVanished) ? Cause.CRASH : usual);
    }

    private Future<CrashReport> crashReport(int checksLeft) {
        CrashReport report = replication.failureCauses().crashReport();
        if (report.isKnown() || checksLeft == 0 || !target.server().isCurrent()) {
            return Future.succeededFuture(report);
        }
        Promise<Void> due = Promise.promise();
        long _ = Stages.schedule(loop, REPORT_INTERVAL, due::complete);
        return due.future().compose(_ -> crashReport(checksLeft - 1));
    }

    /** @param fixedAnswer that of a request which logs none; otherwise null */
    Future<Logged> askLog(WatchedWrite write, @Nullable Buffer fixedAnswer, Duration timeout) {
        return Stages.within(loop, timeout, Stages.onLoop(loop, write.outcome()), new WatchedWrite.Outcome.Unknown())
                .compose(outcome -> switch (outcome) {
                    case WatchedWrite.Outcome.Committed(ByteBuffer result, long index) ->
                        CommitConfirmation.await(loop, target.server(), timeout)
                                .map(committed(fixedAnswer != null ? fixedAnswer : answer(result), index));
                    case WatchedWrite.Outcome.RolledBack() ->
                        Future.succeededFuture(Logged.without(Outcome.ROLLED_BACK));
                    case WatchedWrite.Outcome.Unknown() -> Future.succeededFuture(Logged.without(Outcome.UNKNOWN));
                });
    }

    private @Nullable Buffer answer(ByteBuffer logged) {
        return logged.hasRemaining() ? Buffer.buffer().setBytes(0, logged.slice()) : loss.answer();
    }

    private static Logged committed(@Nullable Buffer answer, long index) {
        return answer == null
                ? new Logged(Outcome.COMMITTED_WITHOUT_ANSWER, index, Buffer.buffer(0))
                : new Logged(Outcome.COMMITTED, index, answer);
    }
}
