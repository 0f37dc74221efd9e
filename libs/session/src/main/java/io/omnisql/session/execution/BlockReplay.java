package io.omnisql.session.execution;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.sql.Footprint;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.session.plan.BlockLimits;
import io.omnisql.session.plan.Findings;
import io.omnisql.session.plan.Plan;
import io.omnisql.session.plan.Planner;
import io.omnisql.session.plan.Readiness;
import io.omnisql.session.plan.Repetition;
import io.omnisql.session.plan.Site;
import io.omnisql.session.plan.Step;
import io.omnisql.session.plan.TransactionState;
import io.omnisql.session.replay.BlockJournal;
import io.omnisql.session.replay.BlockTimeouts;
import io.omnisql.session.request.Request;
import io.omnisql.session.server.Script;
import io.omnisql.session.server.Target;
import io.omnisql.session.state.SessionState;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a transaction block whose primary is lost once more, from the {@link BlockJournal}. If the client has seen nothing that the second
 * run does not show, the block continues. Event loop only.
 */
final class BlockReplay {
    private static final Request BEGIN = Request.running(Kind.BEGIN);

    /** The first successor of a failed leader may not last either. */
    private static final int LOSSES_MAX = 1;

    /**
     * Whether the block holds something whose meaning equal answers do not cover: a snapshot for later statements, or a lock beyond those
     * of ordinary reads and writes. A function may also have turned the replay off.
     */
    private static final String FIND_HELD = """
            SELECT true WHERE pg_catalog.current_setting('transaction_isolation') OPERATOR(pg_catalog.!~~) 'read %'
              OR pg_catalog.lower(pg_catalog.current_setting('omnisql.replay', true)) OPERATOR(pg_catalog.=) ANY ('{off, false, no, 0}'::pg_catalog.text[])
              OR EXISTS (SELECT FROM pg_catalog.pg_cursor() WHERE name OPERATOR(pg_catalog.<>) '')
              OR EXISTS (SELECT FROM pg_catalog.pg_lock_status() WHERE pid OPERATOR(pg_catalog.=) pg_catalog.pg_backend_pid()
                AND (locktype OPERATOR(pg_catalog.=) 'advisory' OR locktype OPERATOR(pg_catalog.=) 'relation'
                  AND mode OPERATOR(pg_catalog.<>) ALL ('{AccessShareLock, RowShareLock, RowExclusiveLock}'::pg_catalog.text[])))""";

    /** How a replay has ended. */
    sealed interface Result {}

    /** The block is open at this target. */
    record Continued(Target target) implements Result {}

    /** The block stays rolled back. */
    record Abandoned() implements Result {}

    /** The session cannot continue. */
    record Fatal(SqlError error) implements Result {}

    private final EventLoop loop;
    private final SessionFacts facts;
    private final SessionState state;
    private final BlockJournal journal;
    private final ClientSettings settings;
    private final Duration limit;
    private final Duration pause;
    private final List<Statement> repeated;
    private final Preparation preparation;
    private final Promise<Result> result = Promise.promise();
    private @Nullable Target running;
    private int losses;
    private boolean excludesForeignWrites;
    private boolean isStopped;

    /**
     * @param settings those of the recorded block
     * @param interrupted the statements without an answer that the lost primary may have run
     * @param arrivalNanos when the client has sent the request that follows the recorded ones
     */
    BlockReplay(
            Preparation.Parts parts,
            SessionFacts facts,
            ClientSettings settings,
            List<Statement> interrupted,
            long arrivalNanos) {
        this.loop = parts.loop();
        this.facts = facts;
        this.state = facts.state();
        this.journal = facts.journal();
        this.settings = settings;
        this.limit = Target.callLimit(settings);
        this.pause = journal.pauseUntil(arrivalNanos);
        this.repeated =
                Stream.concat(journal.executed().stream(), interrupted.stream()).toList();
        this.preparation = new Preparation(parts, BEGIN, _ -> {});
    }

    /** Waits for a primary and for its answers, together at most for this time. The future never fails. */
    Future<Result> run(Duration timeout) {
        long timer = loop.schedule(timeout, this::stop);
        prepare(false);
        return result.future().andThen(_ -> loop.cancelTimer(timer));
    }

    /** Whether the next primary's stored code has shown that the block writes to no foreign table. */
    boolean excludesForeignWrites() {
        return excludesForeignWrites;
    }

    /** Makes it end as soon as the session's targets are free for other requests. */
    void stop() {
        isStopped = true;
        if (running != null || preparation.waitsForCluster()) {
            abandon();
        }
    }

    /** @param isUnreachable whether the primary has just failed the replay */
    private void prepare(boolean isUnreachable) {
        Findings findings = Findings.NONE.onPrimary();
        Plan plan = Planner.plan(
                BEGIN, TransactionState.NONE, isUnreachable ? findings.avoiding(Site.LEADER) : findings, facts);
        var _ = preparation
                .start(new Step.Prepare(plan, false, Step.Recheck.NOTHING), null)
                .onSuccess(prepared -> {
                    switch (prepared) {
                        case Readiness.Fatal(SqlError error) -> result.tryComplete(new Fatal(error));
                        case Readiness.Retry _ when !isStopped -> prepare(false);
                        case Readiness.Unreachable _ when !isStopped -> prepare(true);
                        case Readiness.Ready _ when !isStopped -> runAt(preparation.target());
                        default -> abandon();
                    }
                });
    }

    private void runAt(Target target) {
        running = target;
        var _ = state.code()
                .read(target)
                .compose(_ -> require(staysWithinTheBlock()))
                .compose(_ -> state.copies().prepareReplay(target, journal, limit))
                .compose(_ -> BlockTimeouts.at(target, limit))
                .compose(atBegin -> send(target).compose(_ -> resumeTimeouts(target, atBegin)))
                .compose(_ -> holdsOnlyRows(target))
                .onComplete(replayed -> loop.handle(() -> {
                    if (replayed.succeeded() && target.loss() == null) {
                        running = null;
                        state.replayed(target, journal, settings);
                        result.tryComplete(new Continued(target));
                    } else if (replayed.cause() instanceof BlockLimits.Expired expired) {
                        result.tryComplete(new Fatal(expired.error()));
                    } else if (target.loss() != null && !isStopped && ++losses <= LOSSES_MAX) {
                        running = null;
                        prepare(false);
                    } else {
                        abandon();
                    }
                }));
    }

    private boolean staysWithinTheBlock() {
        Footprint reached = state.code().latest(Site.LEADER).behind(repeated);
        excludesForeignWrites = Repetition.staysAtItsServer(reached);
        return Repetition.isUndone(repeated, reached);
    }

    private Future<Void> send(Target target) {
        Promise<Void> sent = Promise.promise();
        send(target, journal.entries().iterator(), sent);
        return sent.future();
    }

    /** Later requests may depend on earlier answers, so none follows a different one. */
    private void send(Target target, Iterator<BlockJournal.Entry> entries, Promise<Void> sent) {
        if (!entries.hasNext()) {
            sent.complete();
            return;
        }
        BlockJournal.Entry entry = entries.next();
        var _ = target.call(entry.messages(), 1, limit)
                .compose(answer -> require(BlockJournal.matches(entry, answer)))
                .onFailure(sent::fail)
                .onSuccess(_ -> send(target, entries, sent));
    }

    private Future<?> resumeTimeouts(Target target, BlockLimits atBegin) {
        return BlockTimeouts.at(target, limit)
                .compose(inBlock ->
                        BlockTimeouts.resume(target, inBlock, inBlock.left(atBegin, pause, journal.age()), limit));
    }

    private Future<Void> holdsOnlyRows(Target target) {
        return journal.mayHaveSnapshot()
                ? target.call(new Script().add(FIND_HELD).closePortal().end(), 1, limit)
                        .compose(answer -> require(answer.rows().isEmpty()))
                : Future.succeededFuture();
    }

    /** The end of the backend undoes the second run. One that waits for a lock notices that only after a cancel. */
    private void abandon() {
        isStopped = true;
        preparation.stop();
        Target target = running;
        running = null;
        if (target != null) {
            var _ = target.cancel();
            target.lose(Target.Loss.UNEXPLAINED);
        }
        result.tryComplete(new Abandoned());
    }

    private static Future<Void> require(boolean condition) {
        return condition ? Future.succeededFuture() : Future.failedFuture("The block cannot continue");
    }
}
