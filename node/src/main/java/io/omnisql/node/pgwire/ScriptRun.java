package io.omnisql.node.pgwire;

import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.pgprotocol.BackendDecoder;
import io.omnisql.node.pgprotocol.BackendMessage.ReadyForQuery;
import io.omnisql.node.pgprotocol.BackendMessage.TransactionStatus;
import io.omnisql.node.pgprotocol.FrontendEncoder;
import io.omnisql.node.pgprotocol.FrontendMessage.Query;
import io.omnisql.node.pgprotocol.Piece;
import io.omnisql.node.sql.StatementEffect;
import io.omnisql.node.sql.StatementEffect.Kind;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Executes a simple query statement by statement, as PostgreSQL does: statements outside a transaction block form one implicit
 * transaction, which ends with the query. Consecutive statements go to PostgreSQL together if the node has nothing to do between them.
 */
final class ScriptRun {
    private final LeaderSession leader;
    private final PgSession session;
    private final List<Step> steps = new ArrayList<>();
    private final boolean hadBackslashEscapes;
    private int next;
    private boolean hasFailed;
    /** The last CommandComplete or FunctionCallResponse of an implicit transaction. The client gets it after the commit. */
    private @Nullable ByteBuffer heldCompletion;
    /** Why a DDL statement could not be announced. PostgreSQL refuses it then, but only because the transaction has failed. */
    private @Nullable ByteBuffer announceError;

    /** @param call a FunctionCall message that takes the place of the statement; null for a statement */
    private record Step(
            Classified statement,
            StatementEffect effect,
            @Nullable ByteBuffer call) {}

    ScriptRun(LeaderSession leader, PgSession session) {
        this.leader = leader;
        this.session = session;
        this.hadBackslashEscapes = session.backend().hasBackslashEscapes();
    }

    /** Executes a simple query or a FunctionCall. The session is held until the last answer. */
    void run(Piece.Frame frame) {
        if (frame.type() == 'F') {
            call(LargeObjectCalls.checked(frame));
        } else if (ClientMessages.decode(frame, this::fail) instanceof Query query) {
            ScriptClassifier.classify(query.sql(), session)
                    .onSuccess(this::start)
                    .onFailure(session::broken);
        }
    }

    private void start(Script script) {
        for (Classified statement : script.statements()) {
            steps.add(new Step(statement, statement.effect(), null));
        }
        step();
    }

    private void call(@Nullable ByteBuffer function) {
        if (function == null) {
            fail(SimpleQueries.NO_FUNCTION_CALL);
        } else {
            steps.add(new Step(LargeObjectCalls.STATEMENT, LargeObjectCalls.EFFECT, function));
            step();
        }
    }

    private void step() {
        if (hasFailed || next == steps.size()) {
            end();
        } else {
            session.state()
                    .restoreReadOnly(session)
                    .onSuccess(ignored -> step(steps.get(next)))
                    .onFailure(session::broken);
        }
    }

    private void step(Step step) {
        SqlError refusal = refusal(step);
        if (refusal != null) {
            fail(refusal);
            return;
        }
        ClientTransaction open = leader.transaction();
        boolean isFailed = session.status() == TransactionStatus.FAILED;
        if (open != null && open.isImplicit() && step.effect.endsTransaction()) {
            releaseCompletion(); // PostgreSQL would warn, but it takes the node's BEGIN for the client's.
            session.reply(Answers.warning(SqlError.of("25P01", "there is no transaction in progress")));
        }
        if (open == null && needsImplicitTransaction(step)) {
            begin();
        } else if (step.effect.kind() == Kind.COMMITS && open != null && (!isFailed || open.isAborted())) {
            next++;
            releaseCompletion();
            continueAfter(leader.commits().commit(open, step.statement));
        } else if (step.effect.kind() == Kind.FINISHES_PREPARED && open == null) {
            next++;
            continueAfter(leader.commits().finish(step.statement));
        } else {
            leader.admit(step.effect)
                    .compose(ignored -> leader.awaitRead(step.statement, step.effect))
                    .onSuccess(error -> {
                        if (error == null) {
                            send(step);
                        } else {
                            fail(error);
                        }
                    })
                    .onFailure(failure -> fail(LeaderSession.refusal(failure)));
        }
    }

    /** A single statement that needs a transaction block gets none, so that PostgreSQL refuses it. */
    private boolean needsImplicitTransaction(Step step) {
        if (steps.size() == 1 && step.statement.outsideBlock() != null) {
            return false;
        }
        return step.effect.needsTransaction() || (next + 1 < steps.size() && step.statement.setsLocally());
    }

    /** Whether an earlier statement has changed the rules for strings. PostgreSQL could then find a COMMIT in what is a literal for the node. */
    private boolean isMisread(Step step) {
        return session.backend().hasBackslashEscapes() != hadBackslashEscapes && step.statement.dependsOnStringRules();
    }

    private @Nullable SqlError refusal(Step step) {
        if (isMisread(step)) {
            return WriteRefusals.STRING_RULES_CHANGED;
        }
        ClientTransaction open = leader.transaction();
        if (open != null && open.isImplicit() && step.statement.usesSavepoint()) {
            return step.statement.outsideBlock();
        }
        if (step.effect.chains() && open != null && open.isImplicit()) {
            return SqlError.of("25P01", step.statement.verb() + " AND CHAIN can only be used in transaction blocks");
        }
        if (steps.size() > 1 && step.statement.statement().tokens().is(0, "vacuum")) {
            return SqlError.of("25001", "VACUUM cannot run inside a transaction block");
        }
        if (steps.size() > 1 && step.effect.kind() == Kind.FINISHES_PREPARED) {
            return SqlError.of("25001", step.statement.verb() + " PREPARED cannot run inside a transaction block");
        }
        var refused = step.effect.refusal();
        return refused == null || session.status() == TransactionStatus.FAILED
                ? leader.noteSetting(step.statement, step.effect)
                : SqlError.withHint(refused.sqlState(), refused.reason(), refused.hint());
    }

    /** Begins an implicit transaction for statements outside a block. */
    private void begin() {
        HiddenCommit.send(session.backend(), leader.beginning())
                .onSuccess(answer -> {
                    session.status(answer.status());
                    if (answer.failure() == null) {
                        leader.begun(true);
                        step();
                    } else {
                        fail(answer.failure());
                    }
                })
                .onFailure(session::broken);
    }

    private void send(Step step) {
        var special = steps.size() == 1 ? leader.withoutBlock(step.statement) : null;
        if (special != null) {
            next++;
            continueAfter(special.get());
            return;
        }
        boolean isDdl = step.effect.kind() == Kind.DDL && session.status() == TransactionStatus.IN_TRANSACTION;
        String text = leader.text(step.statement.statement(), step.effect);
        if (isDdl) {
            leader.announceBeforeQuery(text, error -> announceError = ByteBuffer.wrap(error));
        }
        next++;
        var sql = new StringBuilder(text);
        while (next < steps.size() && isPlain(step) && isPlain(steps.get(next))) {
            leader.noteNextval(steps.get(next).statement);
            sql.append(';').append(steps.get(next).effect.sql());
            next++;
        }
        sql.append(steps.get(next - 1).statement.statement().terminator());
        ByteBuffer message =
                step.call != null ? step.call : ByteBuffer.wrap(FrontendEncoder.encode(new Query(sql.toString())));
        session.backend().send(message, new Passed(step.effect));
        session.backend().flush();
    }

    /** Whether it can go to PostgreSQL together with adjacent statements. */
    private boolean isPlain(Step step) {
        return leader.isInTransaction() && step.effect.kind() == Kind.WRITES && !isMisread(step);
    }

    private void continueAfter(Future<LeaderCommits.End> commit) {
        commit.onSuccess(end -> {
                    if (end == LeaderCommits.End.CLOSED) {
                        return;
                    }
                    hasFailed |= end == LeaderCommits.End.FAILED;
                    if (hasFailed) {
                        heldCompletion = null;
                    } else {
                        releaseCompletion();
                    }

                    step();
                })
                .onFailure(session::broken);
    }

    private void releaseCompletion() {
        ByteBuffer held = heldCompletion;
        heldCompletion = null;
        if (held != null) {
            session.reply(held);
        }
    }

    /** Reports an error of the node itself. The remaining statements are not executed, and an open transaction block fails. */
    private void fail(SqlError error) {
        releaseCompletion();
        session.reply(Answers.error(error));
        hasFailed = true;
        if (session.status() != TransactionStatus.IN_TRANSACTION) {
            end();
            return;
        }
        var _ = HiddenQuery.ask(session.backend(), SimpleQueries.FAILING).onComplete(ignored -> {
            session.status(TransactionStatus.FAILED);
            end();
        });
    }

    private void end() {
        ClientTransaction open = leader.transaction();
        if (open != null && open.isImplicit()) {
            if (hasFailed || (session.status() == TransactionStatus.FAILED && !open.isAborted())) {
                rollBack();
            } else {
                continueAfter(leader.commits().commit(open, "COMMIT"));
            }
            return;
        }
        releaseCompletion();
        leader.ready();
    }

    private void rollBack() {
        HiddenCommit.send(session.backend(), "ROLLBACK")
                .onSuccess(answer -> {
                    leader.status(answer.status());
                    end();
                })
                .onFailure(session::broken);
    }

    /** PostgreSQL's answer to a part of the query. */
    private final class Passed extends Reply {
        private final StatementEffect effect;

        Passed(StatementEffect effect) {
            super(Reply.Kind.QUERY);
            this.effect = effect;
        }

        @Override
        void frame(Piece.Frame frame) {
            switch (frame.type()) {
                case 'Z' -> ready(frame);
                case 'C', 'I', 'V' -> {
                    releaseCompletion();
                    heldCompletion = frame.bytes();
                }
                default -> {
                    releaseCompletion();
                    session.reply(frame.bytes());
                }
            }
        }

        private void ready(Piece.Frame frame) {
            TransactionStatus now = ((ReadyForQuery) BackendDecoder.UTF_8.decode(frame.type(), frame.body())).status();
            if (now != TransactionStatus.IDLE && effect.beginsTransaction()) {
                ClientTransaction open = leader.transaction();
                if (open == null) {
                    leader.begun(false);
                } else {
                    open.becomesExplicit();
                }
            }
            if (effect.endsTransaction() && now != TransactionStatus.IDLE) {
                leader.chained(now);
            } else {
                leader.status(now);
            }
        }

        @Override
        void passing(ByteBuffer bytes) {
            releaseCompletion();
            session.reply(bytes);
        }

        @Override
        boolean takesCopyData(Piece.Frame request) {
            releaseCompletion();
            session.reply(request.bytes());
            leader.copyBegan();
            return true;
        }

        @Override
        void failed(Piece.Frame error) {
            releaseCompletion();
            leader.replyError(announceError == null ? error.bytes() : announceError);
            announceError = null;
            hasFailed = true;
        }

        @Override
        void completed() {
            step();
        }
    }
}
