package io.omnisql.session.execution;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.sql.Footprint;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.session.plan.BlockLimits;
import io.omnisql.session.plan.Repetition;
import io.omnisql.session.plan.Site;
import io.omnisql.session.replay.BlockJournal;
import io.omnisql.session.replay.BlockTimeouts;
import io.omnisql.session.server.Script;
import io.omnisql.session.server.Target;
import io.omnisql.session.state.SessionState;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Runs a transaction block whose primary is lost once more, from the {@link BlockJournal}. If the client has seen nothing that the second
 * run does not show, the block continues. Event loop only.
 */
final class BlockReplay {
    /**
     * Whether the block holds something whose meaning equal answers do not cover: a snapshot for later statements, or a lock on a table beyond
     * those of ordinary reads and writes. A function may also have turned the replay off.
     */
    private static final String FIND_HELD = """
            SELECT true WHERE pg_catalog.current_setting('transaction_isolation') OPERATOR(pg_catalog.!~~) 'read %'
              OR pg_catalog.lower(pg_catalog.current_setting('omnisql.replay', true)) OPERATOR(pg_catalog.=) ANY ('{off, false, no, 0}'::pg_catalog.text[])
              OR EXISTS (SELECT FROM pg_catalog.pg_cursor() WHERE name OPERATOR(pg_catalog.<>) '')
              OR EXISTS (SELECT FROM pg_catalog.pg_lock_status() WHERE pid OPERATOR(pg_catalog.=) pg_catalog.pg_backend_pid()
                AND locktype OPERATOR(pg_catalog.=) 'relation'
                AND mode OPERATOR(pg_catalog.<>) ALL ('{AccessShareLock, RowShareLock, RowExclusiveLock}'::pg_catalog.text[]))""";

    /** Whether it has locks that need a claim. A lock on a row gives its transaction an id. */
    private static final String FIND_LOCKS = """
            SELECT true FROM pg_catalog.pg_lock_status() WHERE pid OPERATOR(pg_catalog.=) pg_catalog.pg_backend_pid()
              AND locktype OPERATOR(pg_catalog.=) ANY ('{advisory, transactionid}'::pg_catalog.text[]) LIMIT 1""";

    private final SessionState state;
    private final BlockJournal journal;
    private final ClientSettings settings;
    private final Duration limit;
    private final LongSupplier idleUntilNanos;
    private final List<Statement> repeated;
    private boolean excludesForeignWrites;

    /**
     * @param settings those of the recorded block
     * @param interrupted the statements without an answer that the lost primary may have run
     * @param idleUntilNanos when the client has sent the request that follows the recorded ones, or the present time
     */
    BlockReplay(SessionFacts facts, ClientSettings settings, List<Statement> interrupted, LongSupplier idleUntilNanos) {
        this.state = facts.state();
        this.journal = facts.journal();
        this.settings = settings;
        this.limit = Target.callLimit(settings);
        this.idleUntilNanos = idleUntilNanos;
        this.repeated =
                Stream.concat(journal.executed().stream(), interrupted.stream()).toList();
    }

    /** Whether the next primary's stored code has shown that the block writes to no foreign table. */
    boolean excludesForeignWrites() {
        return excludesForeignWrites;
    }

    /**
     * Returns how long the block may stay idle, or zero. Fails with {@link BlockLimits.Expired} if the session must end. After any other failure
     * the target may be in a block.
     *
     * @param hasClaim whether the leader has admitted a claim, without which the block must have no locks
     */
    Future<Duration> runAt(Target target, boolean hasClaim) {
        return state.code()
                .read(target)
                .compose(_ -> require(staysWithinTheBlock()))
                .compose(_ -> state.copies().prepareReplay(target, journal, limit))
                .compose(_ -> BlockTimeouts.at(target, limit))
                .compose(atBegin -> send(target).compose(_ -> resumeTimeouts(target, atBegin)))
                .compose(idleLeft -> holdsNoMore(target, hasClaim).map(idleLeft));
    }

    /** The block goes on at the target of a successful run. */
    void adopt(Target target) {
        state.replayed(target, journal, settings);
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

    private Future<Duration> resumeTimeouts(Target target, BlockLimits atBegin) {
        return BlockTimeouts.at(target, limit).compose(inBlock -> {
            Duration pause = journal.pauseUntil(idleUntilNanos.getAsLong());
            return BlockTimeouts.resume(target, inBlock, inBlock.left(atBegin, pause, journal.age()), limit)
                    .map(inBlock.idleLeft(pause));
        });
    }

    private Future<Void> holdsNoMore(Target target, boolean hasClaim) {
        if (!journal.mayHaveSnapshot()) {
            return Future.succeededFuture();
        }
        Script find = hasClaim
                ? new Script().add(FIND_HELD)
                : new Script().add(FIND_HELD).add(FIND_LOCKS);
        return target.call(find.closePortal().end(), 1, limit)
                .compose(answer -> require(answer.rows().isEmpty()));
    }

    private static Future<Void> require(boolean condition) {
        return condition ? Future.succeededFuture() : Future.failedFuture("The block cannot continue");
    }
}
