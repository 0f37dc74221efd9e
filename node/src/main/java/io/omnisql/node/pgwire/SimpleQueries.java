package io.omnisql.node.pgwire;

import io.omnisql.node.gateway.AppliedResult;
import io.omnisql.node.gateway.ReadAnswer;
import io.omnisql.node.gateway.ReadGrant;
import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.gateway.StatementResult;
import io.omnisql.node.gateway.WriteCommand.WriteStatement;
import io.omnisql.node.gateway.WriteOutcome;
import io.omnisql.node.pgprotocol.BackendDecoder;
import io.omnisql.node.pgprotocol.BackendMessage.ReadyForQuery;
import io.omnisql.node.pgprotocol.BackendMessage.TransactionStatus;
import io.omnisql.node.pgprotocol.ErrorFields;
import io.omnisql.node.pgprotocol.FrontendEncoder;
import io.omnisql.node.pgprotocol.FrontendMessage.Query;
import io.omnisql.node.pgprotocol.Piece;
import io.omnisql.node.pgprotocol.SqlState;
import io.omnisql.node.pgwire.ClientSettings.InvalidSetting;
import io.omnisql.node.sql.Classification.OmnisqlSetting;
import io.omnisql.node.sql.Classification.Read;
import io.omnisql.node.transaction.TransactionCoordinator;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The simple query protocol. The next message waits until a query is answered completely. */
final class SimpleQueries {

    /** Always fails. An open transaction block then is in the failed state, as after any error. */
    static final String FAILING = "ROLLBACK TO SAVEPOINT omnisql_refused_a_statement";

    static final SqlError NO_FUNCTION_CALL = SqlError.withHint(
            SqlState.FEATURE_NOT_SUPPORTED,
            "FunctionCall messages are supported only for large objects",
            "Call the function by SELECT.");

    private final PgSession session;

    SimpleQueries(PgSession session) {
        this.session = session;
    }

    void query(Piece.Frame frame) {
        session.hold();
        if (ClientMessages.decode(frame, this::refuse) instanceof Query query) {
            ScriptClassifier.classify(query.sql(), session)
                    .onSuccess(script -> run(frame, script))
                    .onFailure(session::broken);
        }
    }

    /** Executes a FunctionCall message: on the leader, or in an open read-only transaction of this node. */
    void call(Piece.Frame frame) {
        session.hold();
        ByteBuffer call = LargeObjectCalls.checked(frame);
        TransactionCoordinator transactions = session.calls().transactions();
        if (call == null) {
            refuse(NO_FUNCTION_CALL);
        } else if (session.isIdle() && transactions != null) {
            session.router().transact(transactions, frame, this::refuse);
        } else {
            session.backend()
                    .send(call, new Passed(LargeObjectCalls.SCRIPT, LocalText.of(LargeObjectCalls.SCRIPT), false));
            session.backend().flush();
        }
    }

    private void run(Piece.Frame frame, Script script) {
        TransactionCoordinator transactions = session.calls().transactions();
        if (transactions != null && session.router().needsTransactions(script)) {
            session.router().transact(transactions, frame, script.opensBlock() ? this::refuseBegin : this::refuse);
        } else if (session.router().mayBeBehind()) {
            session.router()
                    .catchUp()
                    .onSuccess(ignored -> runOnThisNode(frame, script))
                    .onFailure(session::broken);
        } else {
            runOnThisNode(frame, script);
        }
    }

    private void runOnThisNode(Piece.Frame frame, Script script) {
        try {
            SqlError refusal = script.refusal();
            Classified misplaced = session.status() == TransactionStatus.IN_TRANSACTION ? script.forLeaderOnly() : null;
            if (refusal != null) {
                refuse(refusal);
            } else if (misplaced != null) {
                refuse(WriteRefusals.onlyForLeader(misplaced));
            } else if (script.isLogged() && session.isIdle()) {
                runLogged(script);
            } else if (script.only() != null && script.only().showsAppliedIndex() && session.isIdle()) {
                showAppliedIndex();
            } else if (!showReported(script)) {
                runHere(frame, script);
            }
        } catch (InvalidSetting invalid) {
            refuse(invalid.error());
        }
    }

    // ---- through the log

    private void runLogged(Script script) throws InvalidSetting {
        SqlError mixture = script.mixture();
        if (mixture != null && !session.parts().settings().isReader()) {
            refuse(mixture);
            return;
        }
        ClientSettings settings = effective(script);
        new AutocommitWrite(session, settings, statements(script))
                .run()
                .onSuccess(this::written)
                .onFailure(session::broken);
    }

    private void written(WriteOutcome outcome) {
        switch (outcome) {
            case WriteOutcome.Applied(AppliedResult result) -> replyResults(result.results());
            case WriteOutcome.NotDone(SqlError error) -> session.reply(Answers.error(error));
            case WriteOutcome.Unknown(SqlError error) -> session.reply(Answers.error(error));
        }
        ended();
    }

    private void replyResults(List<StatementResult> results) {
        results.forEach(result -> session.reply(result.wire()));
    }

    private static List<WriteStatement> statements(Script script) {
        return script.statements().stream()
                .map(statement -> new WriteStatement(statement.statement(), List.of(), List.of()))
                .toList();
    }

    // ---- in the client's own session, or at the leader

    private void runHere(Piece.Frame frame, Script script) throws InvalidSetting {
        for (Classified statement : script.statements()) {
            if (statement.forgetsStatements()) {
                session.router().doubtStatements();
            }
            session.router().ran(statement);
            if (statement.kind() instanceof OmnisqlSetting setting
                    && setting.verb() != OmnisqlSetting.Verb.SHOW
                    && session.status() != TransactionStatus.FAILED) {
                session.state().change(setting);
            }
        }
        if (!script.needsReadLevel() || session.status() == TransactionStatus.FAILED) {
            pass(frame, script);
            return;
        }
        ClientSettings settings = effective(script);
        boolean isPortable = session.isIdle()
                && script.isPortable()
                && !session.state().changed().matterElsewhere();
        grant(session, settings, isPortable)
                .onSuccess(grant -> granted(grant, frame, script, settings))
                .onFailure(session::broken);
    }

    static Future<ReadGrant> grant(PgSession session, ClientSettings settings, boolean isPortable) {
        return session.calls().awaitRead(settings.readLevel(), settings, !isPortable);
    }

    private void granted(ReadGrant grant, Piece.Frame frame, Script script, ClientSettings settings) {
        switch (grant) {
            case ReadGrant.Local ignored -> pass(frame, script);
            case ReadGrant.AtLeader ignored -> readAtLeader(script, settings);
            case ReadGrant.Refused(SqlError error) -> refuse(error);
        }
    }

    private void readAtLeader(Script script, ClientSettings settings) {
        session.state()
                .facts(session.backend())
                .compose(facts -> session.calls().readAtLeader(facts, settings, statements(script)))
                .onSuccess(answer -> readThere(answer, script, settings))
                .onFailure(session::broken);
    }

    private void readThere(ReadAnswer answer, Script script, ClientSettings settings) {
        switch (answer) {
            case ReadAnswer.Refused(SqlError error) -> refuse(error);
            case ReadAnswer.Results(List<StatementResult> results) -> {
                if (results.stream().anyMatch(result -> SqlState.READ_ONLY_SQL_TRANSACTION.equals(result.sqlState()))) {
                    logAfterAll(script, settings);
                } else {
                    replyResults(results);
                    ended();
                }
            }
        }
    }

    private void pass(Piece.Frame frame, Script script) {
        LocalText text = LocalText.of(script);
        String rewritten = text.sql();
        ByteBuffer message =
                rewritten == null ? frame.bytes() : ByteBuffer.wrap(FrontendEncoder.encode(new Query(rewritten)));
        session.backend().send(message, new Passed(script, text, session.isIdle()));
        session.backend().flush();
    }

    /** PostgreSQL's answer to a query in the client's own session. */
    private final class Passed extends HeldReply {
        private final Script script;
        private final LocalText text;
        private final boolean wasIdle;
        private @Nullable TransactionStatus now;
        private int completions;
        private int statementsEnded;

        Passed(Script script, LocalText text, boolean wasIdle) {
            super(Kind.QUERY, session::reply);
            this.script = script;
            this.text = text;
            this.wasIdle = wasIdle;
        }

        @Override
        void frame(Piece.Frame frame) {
            if (frame.type() == 'Z') {
                now = ((ReadyForQuery) BackendDecoder.UTF_8.decode(frame.type(), frame.body())).status();
            }
            if (frame.type() == 'C' || frame.type() == 'I') {
                if (text.isOurs(completions++)) {
                    return;
                }
                statementsEnded++;
            }
            super.frame(frame);
        }

        @Override
        void completed() {
            session.status(Objects.requireNonNull(now));
            if (script.changesSettings()) {
                session.state().touched();
            }
            ErrorFields refused = refusedWrite();
            if (refused == null) {
                ended();
            } else {
                wroteAfterAll(refused);
            }
        }

        private void wroteAfterAll(ErrorFields refused) {
            boolean canBeLogged = wasIdle && session.isIdle() && script.mixture() == null;
            if (canBeLogged) {
                int failed = Math.min(statementsEnded, script.statements().size() - 1);
                remember(session, script.statements().get(failed));
            }
            if (canBeLogged && !hasLeft()) {
                try {
                    logAfterAll(script, effective(script));
                } catch (InvalidSetting invalid) {
                    refuse(invalid.error());
                }
                return;
            }
            session.reply(Answers.error(explanation(refused, canBeLogged)));
            ended();
        }

        private SqlError explanation(ErrorFields refused, boolean canBeLogged) {
            if (!session.isIdle()) {
                return session.parts().refusals().inBlock(refused);
            }
            WriteRefusals refusals = session.parts().refusals();
            return canBeLogged ? refusals.tooLate(refused) : refusals.notLoggable(refused);
        }
    }

    static void remember(PgSession session, Classified statement) {
        if (statement.kind() instanceof Read) {
            session.parts().knownWriters().add(statement.sql());
        }
    }

    private void logAfterAll(Script script, ClientSettings settings) {
        new AutocommitWrite(session, settings, statements(script))
                .run()
                .onSuccess(this::written)
                .onFailure(session::broken);
    }

    /** Answers SHOW for a setting that {@link ReportedSettings} defines. Returns false for any other query. */
    private boolean showReported(Script script) {
        Classified only = session.isIdle() ? script.only() : null;
        String setting = only == null ? "" : only.shownSetting();
        String value = ReportedSettings.shown(setting, session);
        if (value == null) {
            return false;
        }
        session.reply(Answers.shownColumn(setting));
        session.reply(Answers.shownValue(value));
        ended();
        return true;
    }

    private void showAppliedIndex() throws InvalidSetting {
        session.calls()
                .awaitAppliedIndex(session.state().settings())
                .onSuccess(ignored -> {
                    session.reply(Answers.shownColumn(ClientSettings.PREFIX + ClientSettings.APPLIED_INDEX));
                    session.reply(
                            Answers.shownValue(Long.toString(session.calls().lastAppliedIndex())));
                    ended();
                })
                .onFailure(session::broken);
    }

    // ---- ends

    /** The session's settings combined with those in leading comments. If statements differ, the strongest value applies. */
    private ClientSettings effective(Script script) throws InvalidSetting {
        ClientSettings own = session.state().settings();
        ClientSettings defaults = session.state().defaults();
        Classified only = script.only();
        if (only != null) {
            return own.withAll(only.hints(), defaults);
        }
        ClientSettings strongest = null;
        for (Classified statement : script.statements()) {
            ClientSettings one = own.withAll(statement.hints(), defaults);
            strongest = strongest == null ? one : strongest.strongerOf(one);
        }
        return strongest == null ? own : strongest;
    }

    /** Refuses the whole query with an error. An open transaction block fails, as after any error. */
    private void refuse(SqlError error) {
        session.reply(Answers.error(error));
        if (session.status() != TransactionStatus.IN_TRANSACTION) {
            ended();
            return;
        }
        var _ = HiddenQuery.ask(session.backend(), FAILING).onComplete(ignored -> {
            session.status(TransactionStatus.FAILED);
            ended();
        });
    }

    /** Opens a failed transaction block. Drivers send statements without waiting for the answer to BEGIN, and these must not commit. */
    private void refuseBegin(SqlError error) {
        session.reply(Answers.error(error));
        HiddenCommit.failBlock(session.backend())
                .onSuccess(ignored -> {
                    session.status(TransactionStatus.FAILED);
                    ended();
                })
                .onFailure(session::broken);
    }

    private void ended() {
        session.reply(Answers.ready(session.status()));
        session.unitEnded();
    }
}
