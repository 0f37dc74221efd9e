package io.omnisql.node.pgwire;

import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.pgprotocol.BackendMessage.TransactionStatus;
import io.omnisql.node.pgprotocol.FrontendEncoder;
import io.omnisql.node.pgprotocol.FrontendMessage;
import io.omnisql.node.pgprotocol.FrontendMessage.Bind;
import io.omnisql.node.pgprotocol.FrontendMessage.Close;
import io.omnisql.node.pgprotocol.FrontendMessage.Describe;
import io.omnisql.node.pgprotocol.FrontendMessage.Execute;
import io.omnisql.node.pgprotocol.FrontendMessage.Parse;
import io.omnisql.node.pgprotocol.FrontendMessage.Target;
import io.omnisql.node.pgprotocol.Piece;
import io.omnisql.node.pgprotocol.ProtocolViolation;
import io.omnisql.node.sql.StatementEffect;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The extended query protocol in a {@link LeaderSession}. Messages go to PostgreSQL as they arrive, and the answers go to the client. The
 * pipeline stops only briefly, for messages that begin or end a transaction or must wait for the cluster. {@link LeaderUnit} holds the
 * state between two Syncs. Event loop only.
 */
final class LeaderQueries {
    private final LeaderSession leader;
    private final PgSession session;
    private final PreparedStatements names;
    private final LeaderUnit unit;

    LeaderQueries(LeaderSession leader, PgSession session, PreparedStatements names, LeaderUnit unit) {
        this.leader = leader;
        this.session = session;
        this.names = names;
        this.unit = unit;
    }

    /** Every simple query ends the unnamed statement. */
    void endUnnamed() {
        names.endUnnamed();
    }

    void message(Piece.Frame frame) {
        switch (frame.type()) {
            case 'S' -> unit.sync();
            case 'H' -> session.backend().requestFlush();
            default -> {
                if (!unit.isSkipping() && !session.backend().skipsUntilSync()) {
                    decoded(frame);
                }
            }
        }
    }

    private void decoded(Piece.Frame frame) {
        FrontendMessage message = ClientMessages.decode(frame, unit::fail);
        switch (message) {
            case null -> {} // Refused.
            case Parse parse -> parse(parse, frame.bytes());
            case Bind bind -> bind(bind, frame.bytes());
            case Describe describe -> describe(describe, frame.bytes());
            case Close close -> close(close, frame.bytes());
            case Execute execute -> execute(execute, frame.bytes());
            default -> throw new ProtocolViolation("Not a message of the extended query protocol");
        }
    }

    // ---- Parse, Bind, Close

    private void parse(Parse parse, ByteBuffer bytes) {
        session.hold();
        ScriptClassifier.classify(parse.sql(), session)
                .compose(this::withReportedSettings)
                .compose(script -> catchUp(script.only()).map(error -> {
                    if (error != null) {
                        unit.fail(error);
                    } else if (!unit.isSkipping()) {
                        parsed(parse, script, bytes);
                    }
                    session.release();
                    return null;
                }))
                .onFailure(session::broken);
    }

    /** Other nodes must read the backslashes of a DDL statement as PostgreSQL does here. It reports a change of the rules only after Sync. */
    private Future<Script> withReportedSettings(Script script) {
        Classified only = script.only();
        boolean isUncertain = only != null
                && only.effect().kind() == StatementEffect.Kind.DDL
                && only.dependsOnStringRules()
                && session.backend().isUnitOpen();
        return isUncertain
                ? unit.syncHidden().compose(ignored -> ScriptClassifier.classify(script.sql(), session))
                : Future.succeededFuture(script);
    }

    /**
     * PostgreSQL looks up tables at Parse. Before that, this node must be as current as a transaction or the read level requires. Returns
     * an error if that fails.
     */
    private Future<@Nullable SqlError> catchUp(@Nullable Classified statement) {
        if (statement == null || session.status() == TransactionStatus.FAILED || unit.isSkipping()) {
            return Future.succeededFuture();
        }
        StatementEffect effect = statement.effect();
        if (effect.refusal() != null) {
            return Future.succeededFuture(); // parsed() reports it.
        }
        boolean beginsUnit = session.isBindNext() && !session.backend().isUnitOpen();
        if (effect.needsTransaction() && beginsUnit) {
            // Parse takes a snapshot. After that, BEGIN could no longer allow writes.
            unit.beginIfNeeded();
        }
        ClientTransaction open = leader.transaction();
        if (open == null || !effect.needsTransaction() || !session.isBindNext()) {
            return leader.awaitRead(statement, effect);
        }
        return open.admit(true)
                .<@Nullable SqlError>map(admitted -> null)
                .recover(failure -> Future.succeededFuture(LeaderSession.refusal(failure)));
    }

    private void parsed(Parse parse, Script script, ByteBuffer bytes) {
        var prepared = new Prepared(script, parse);
        SqlError obstacle =
                script.only() == null ? Script.SEVERAL_IN_PARSE : names.obstacle(parse.statement(), prepared.bytes());
        if (obstacle != null) {
            unit.fail(obstacle);
            return;
        }
        StatementEffect effect = prepared.effect();
        if (effect != null && effect.refusal() != null) {
            unit.fail(SqlError.withHint(
                    effect.refusal().sqlState(),
                    effect.refusal().reason(),
                    effect.refusal().hint()));
            return;
        }
        Classified only = script.only();
        String text = only == null ? parse.sql() : leader.text(only.statement(), only.effect());
        prepared.text(text);
        prepared.sentTo(session.backend());
        String sent = TransactionEnds.textFor(parse.statement(), prepared, text);
        Runnable undo = names.putStatement(parse.statement(), prepared);
        session.backend()
                .send(
                        sent.equals(parse.sql())
                                ? bytes
                                : encoded(new Parse(parse.statement(), sent, parse.parameterTypes())),
                        unit.relayed(Reply.Kind.PARSE, undo));
    }

    private static @Nullable StatementEffect effect(@Nullable Portal portal) {
        Prepared prepared = portal == null ? null : portal.prepared();
        return prepared == null ? null : prepared.effect();
    }

    private static ByteBuffer encoded(FrontendMessage message) {
        return ByteBuffer.wrap(FrontendEncoder.encode(message));
    }

    private void bind(Bind bind, ByteBuffer bytes) {
        names.bringHere(bind.statement(), session.backend(), unit::failedAtPostgres);
        Prepared prepared = names.statement(bind.statement());
        var portal = new Portal(prepared, bind);
        SqlError noRoom = names.obstacle(bind.portal(), portal.heldBytes());
        if (noRoom != null) {
            unit.fail(noRoom);
            return;
        }
        Classified statement = portal.statement();
        StatementEffect effect = effect(portal);
        if (statement == null || effect == null) {
            send(bind, portal, bytes);
            return;
        }
        session.hold();
        (effect.needsTransaction() || statement.setsLocally() ? unit.begin() : Future.<Void>succeededFuture())
                .compose(ignored -> leader.awaitRead(statement, effect))
                .onSuccess(error -> {
                    if (error != null) {
                        unit.fail(error);
                    } else if (!unit.isSkipping()) {
                        send(bind, portal, bytes);
                    }
                    session.release();
                })
                .onFailure(session::broken);
    }

    private void send(Bind bind, Portal portal, ByteBuffer bytes) {
        Runnable undo = names.putPortal(bind.portal(), portal);
        session.backend().send(bytes, unit.relayed(Reply.Kind.BIND, undo));
    }

    private void describe(Describe describe, ByteBuffer bytes) {
        if (describe.target() == Target.STATEMENT) {
            names.bringHere(describe.name(), session.backend(), unit::failedAtPostgres);
        }
        session.backend().send(bytes, unit.relayed(Reply.Kind.DESCRIBE, () -> {}));
    }

    private void close(Close close, ByteBuffer bytes) {
        Runnable undo = close.target() == Target.STATEMENT
                ? names.removeStatement(close.name())
                : names.removePortal(close.name());
        session.backend().send(bytes, unit.relayed(Reply.Kind.CLOSE, undo));
    }

    // ---- Execute

    private void execute(Execute execute, ByteBuffer bytes) {
        Portal portal = names.portal(execute.portal());
        Classified statement = portal == null ? null : portal.statement();
        StatementEffect effect = effect(portal);
        if (effect != null && unit.hasFailed() && !isUnreportedCommit(effect)) {
            control(effect, portal, bytes); // If it succeeds, the next statements of the unit can write again.
            return;
        }
        if (portal == null || statement == null || effect == null) {
            session.backend().send(bytes, unit.relayed(Reply.Kind.EXECUTE, () -> {}));
            return;
        }
        ClientTransaction open = leader.transaction();
        SqlError noBlock = open != null && open.isImplicit() ? statement.outsideBlock() : null;
        SqlError refusal = noBlock != null ? noBlock : leader.noteSetting(statement, effect);
        if (refusal != null) {
            unit.fail(refusal);
            return;
        }
        if (effect.kind() == StatementEffect.Kind.COMMITS && open != null) {
            unit.commit(open, statement);
        } else if (effect.kind() == StatementEffect.Kind.FINISHES_PREPARED && open == null) {
            unit.executeAlone(() -> leader.commits().finish(statement));
        } else if (effect.beginsTransaction() || effect.endsTransaction()) {
            control(effect, portal, bytes);
        } else if (open != null && open.admitted() == null && leader.writesInBlock(effect)) {
            admit(open, portal, bytes);
        } else {
            run(portal, bytes);
        }
    }

    /**
     * Whether it is the COMMIT of a transaction that the node has aborted, and the client has not got the error yet. PostgreSQL would
     * answer ROLLBACK, which most drivers take for success.
     */
    private boolean isUnreportedCommit(StatementEffect effect) {
        ClientTransaction open = leader.transaction();
        return effect.kind() == StatementEffect.Kind.COMMITS && open != null && open.isAborted();
    }

    private void admit(ClientTransaction open, Portal portal, ByteBuffer bytes) {
        session.hold();
        open.admit(true)
                .onSuccess(ignored -> {
                    run(portal, bytes);
                    session.release();
                })
                .onFailure(failure -> {
                    unit.fail(LeaderSession.refusal(failure));
                    session.release();
                });
    }

    private void run(Portal portal, ByteBuffer bytes) {
        Classified statement = portal.statement();
        var special = unit.countStatement() && statement != null ? leader.withoutBlock(statement) : null;
        if (special != null) {
            unit.executeAlone(special);
            return;
        }
        Prepared prepared = portal.prepared();
        StatementEffect effect = effect(portal);
        if (prepared != null
                && effect != null
                && effect.kind() == StatementEffect.Kind.DDL
                && leader.isInTransaction()) {
            leader.announce(prepared.text());
        }
        session.backend()
                .send(bytes, new RelayedReply(Reply.Kind.EXECUTE, session::reply, unit::failedAtPostgres, () -> {}) {
                    @Override
                    boolean takesCopyData(Piece.Frame request) {
                        session.reply(request.bytes());
                        leader.copyBegan();
                        return true;
                    }
                });
    }

    /**
     * Executes BEGIN, ROLLBACK, COMMIT outside a block, or any statement in a failed block. Later messages wait, because their handling
     * depends on its success. Only a Sync follows at once: it waits for all answers itself.
     */
    private void control(StatementEffect effect, @Nullable Portal portal, ByteBuffer execute) {
        TransactionEnds.renewBegin(
                portal, begin -> leader.text(begin.statement(), effect), session.backend(), unit::failedAtPostgres);
        ByteBuffer bytes = TransactionEnds.execute(portal, execute, session.backend(), unit::failedAtPostgres);
        boolean holds = !session.isSyncNext();
        Runnable answered = holds ? session::release : () -> {};
        if (holds) {
            session.hold();
        }
        session.backend()
                .send(bytes, new RelayedReply(Reply.Kind.EXECUTE, session::reply, unit::failedAtPostgres, () -> {}) {
                    @Override
                    void completed() {
                        if (effect.chains()) {
                            leader.chained(TransactionStatus.IN_TRANSACTION);
                        } else if (effect.endsTransaction()) {
                            leader.status(TransactionStatus.IDLE);
                        } else if (effect.beginsTransaction()) {
                            began();
                        } else if (effect.kind() == StatementEffect.Kind.CONTROLS) {
                            session.status(TransactionStatus.IN_TRANSACTION);
                        }
                        answered.run();
                    }

                    @Override
                    void failed(Piece.Frame error) {
                        super.failed(error);
                        answered.run();
                    }

                    @Override
                    void skipped() {
                        answered.run();
                    }
                });
        if (holds) {
            session.backend().requestFlush();
            session.backend().flush();
        }
        if (effect.endsTransaction()) {
            unit.afterTransactionEnd();
        }
    }

    private void began() {
        ClientTransaction open = leader.transaction();
        if (open == null) {
            leader.begun(false);
            session.status(TransactionStatus.IN_TRANSACTION);
        } else {
            open.becomesExplicit();
        }
    }
}
