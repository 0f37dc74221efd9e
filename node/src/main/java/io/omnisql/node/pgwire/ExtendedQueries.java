package io.omnisql.node.pgwire;

import io.omnisql.node.gateway.ReadGrant;
import io.omnisql.node.gateway.ReadLevel;
import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.pgprotocol.BackendMessage.BindComplete;
import io.omnisql.node.pgprotocol.BackendMessage.NoData;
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
import io.omnisql.node.pgprotocol.SqlState;
import io.omnisql.node.pgwire.ClientSettings.InvalidSetting;
import io.omnisql.node.transaction.TransactionCoordinator;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The extended query protocol. Messages other than Execute go to PostgreSQL at once, so that names, types and errors are PostgreSQL's own
 * ({@link Prepared#bindsWithoutPostgres} is the exception). An Execute that writes is captured, and so is every later Execute before Sync:
 * they become one log entry, because PostgreSQL would run them in one implicit transaction. {@link Unit} executes them.
 */
final class ExtendedQueries {
    private static final byte[] BIND_COMPLETE = Answers.encoded(new BindComplete());
    private static final byte[] NO_DATA = Answers.encoded(new NoData());
    private static final SqlError NO_UNNAMED =
            SqlError.of(SqlState.INVALID_SQL_STATEMENT_NAME, "unnamed prepared statement does not exist");

    private final PgSession session;
    private final Unit unit;
    private final PreparedStatements names;
    private final PortalExecution executions;
    private final PipelineLookahead lookahead;
    /** The statement for which Parse has already waited for the read level, and whose Bind follows directly; else null. */
    private @Nullable String grantedStatement;

    ExtendedQueries(PgSession session) {
        this.session = session;
        this.names = new PreparedStatements(session.parts().clientBytes().share());
        this.unit = new Unit(session, names);
        this.lookahead = new PipelineLookahead(session, names);
        this.executions = new PortalExecution(session, unit, names);
    }

    PreparedStatements names() {
        return names;
    }

    /** Forgets all portals, because they end with their transaction. */
    void forgetPortals() {
        names.forgetPortals();
    }

    /** The session has ended. */
    void close() {
        names.close();
    }

    /**
     * Ends the unit before a simple query that arrives without a preceding Sync. Only then PostgreSQL reports the settings by which it will split
     * the text.
     */
    void beforeQuery(Runnable query) {
        names.endUnnamed();
        if (unit.isSkipping()) {
            return;
        }
        if (session.backend().isUnitOpen()) {
            unit.endThen(query);
        } else {
            unit.flushThen(query);
        }
    }

    void message(Piece.Frame frame) {
        switch (frame.type()) {
            case 'S' -> unit.sync(frame);
            case 'H' -> unit.flush();
            default -> {
                if (!unit.isSkipping()) {
                    unitMessage(frame);
                }
            }
        }
    }

    private void unitMessage(Piece.Frame frame) {
        FrontendMessage message = ClientMessages.decode(frame, unit::fail);
        if (session.router().mayBeBehind() && usesStatementHere(message)) {
            session.hold();
            session.router()
                    .catchUp()
                    .onSuccess(ignored -> {
                        handle(message, frame);
                        session.flushBackend();
                        session.release();
                    })
                    .onFailure(session::broken);
        } else {
            handle(message, frame);
        }
    }

    /** Whether this node's PostgreSQL needs the objects that a prepared statement refers to. */
    private boolean usesStatementHere(@Nullable FrontendMessage message) {
        String name = switch (message) {
            case Bind bind when !skipsPostgres(bind) -> bind.statement();
            case Describe describe
            when describe.target() == Target.PORTAL -> undescribed(names.portal(describe.name()));
            case Describe describe when describe.target() == Target.STATEMENT -> describe.name();
            case null, default -> null;
        };
        Prepared prepared = name == null ? null : names.statement(name);
        return prepared != null && !runsAtLeader(prepared);
    }

    /** The statement that PostgreSQL must describe in place of a portal; null if it knows the portal or the node knows the answer. */
    private static @Nullable String undescribed(@Nullable Portal portal) {
        return portal == null || portal.isAtPostgres() || portal.isKnownToGiveNoRows()
                ? null
                : portal.bind().statement();
    }

    /** Whether the bound statement will certainly be captured, so that PostgreSQL need not know of the portal. */
    private boolean skipsPostgres(Bind bind) {
        Prepared prepared = names.statement(bind.statement());
        return prepared != null && bind.portal().isEmpty() && prepared.bindsWithoutPostgres(bind) && !unit.isInBlock();
    }

    private boolean runsAtLeader(Prepared prepared) {
        return !unit.isInBlock() && (prepared.needsTransactions() || runsAtLeader(prepared.script()));
    }

    /** A statement after a captured write stays with that write, because they are one transaction. */
    private boolean runsAtLeader(Script script) {
        return !unit.isCapturing() && (session.router().isForLeaderInThisSession(script) || beginsTransaction(script));
    }

    /** A write that follows before Sync must see a local setting, such as the role. At read level {@code local} it gets 25006. */
    private boolean beginsTransaction(Script script) {
        Classified only = script.only();
        return only != null && only.setsLocally() && session.state().settings().readLevel() != ReadLevel.LOCAL;
    }

    private void handle(@Nullable FrontendMessage message, Piece.Frame frame) {
        switch (message) {
            case null -> {} // Refused.
            case Parse parse -> parse(parse, frame);
            case Bind bind -> bind(bind, frame.bytes());
            case Describe describe -> describe(describe, frame.bytes());
            case Close close -> close(close, frame.bytes());
            case Execute execute -> executions.execute(execute, frame.bytes());
            default -> throw new ProtocolViolation("Not a message of the extended query protocol");
        }
    }

    // ---- messages that PostgreSQL answers

    private void parse(Parse parse, Piece.Frame frame) {
        session.hold();
        ScriptClassifier.classify(parse.sql(), session)
                .compose(script ->
                        route(script, script.needsTransactions(), frame, () -> parseHere(parse, script, frame)))
                .onSuccess(ignored -> session.release())
                .onFailure(session::broken);
    }

    private void parseHere(Parse parse, Script script, Piece.Frame frame) {
        session.hold();
        session.router()
                .catchUp()
                .onSuccess(ignored -> {
                    parseCurrent(parse, script, frame.bytes());
                    session.flushBackend(); // The next message may have to wait for the answer.
                })
                .onFailure(session::broken);
    }

    /** Passes a Parse or Bind to the session on the leader, or else runs {@code here}. The caller must hold the session. */
    private Future<?> route(Script script, boolean needsTransactions, Piece.Frame frame, Runnable here) {
        TransactionCoordinator transactions = session.calls().transactions();
        boolean isFree = transactions != null && !unit.isInBlock();
        Future<Boolean> isForLeader = isFree && !needsTransactions && !runsAtLeader(script)
                ? lookahead.needsTransaction(script)
                : Future.succeededFuture(isFree);
        return isForLeader.map(atLeader -> {
            if (atLeader && transactions != null) {
                unit.endThen(() -> session.router().transact(transactions, frame, unit::fail));
            } else if (!unit.isSkipping()) {
                here.run();
            }
            return atLeader;
        });
    }

    /**
     * PostgreSQL looks up tables at Parse, so this node must satisfy the read level before. A directly following Bind need not wait again.
     */
    private void parseCurrent(Parse parse, Script script, ByteBuffer bytes) {
        Classified only = script.only();
        Future<ReadGrant> granted = only == null || !takesSnapshot(only) ? Future.succeededFuture() : awaitRead(only);
        granted.onSuccess(grant -> {
                    if (grant instanceof ReadGrant.Refused(SqlError error)) {
                        unit.fail(error);
                    } else {
                        grantedStatement = grant != null && session.isBindNext() ? parse.statement() : null;
                        parsed(parse, script, bytes);
                    }
                    session.release();
                })
                .onFailure(session::broken);
    }

    /** Waits until this node satisfies the statement's read level. */
    private Future<ReadGrant> awaitRead(@Nullable Classified statement) {
        SessionState state = session.state();
        try {
            ClientSettings settings = statement == null
                    ? state.settings()
                    : state.settings().withAll(statement.hints(), state.defaults());
            return SimpleQueries.grant(session, settings, false);
        } catch (InvalidSetting invalid) {
            return Future.succeededFuture(new ReadGrant.Refused(invalid.error()));
        }
    }

    private void parsed(Parse parse, Script script, ByteBuffer bytes) {
        SqlError refusal = script.only() == null ? Script.SEVERAL_IN_PARSE : script.refusal();
        if (refusal != null) {
            unit.fail(refusal);
            return;
        }
        var prepared = new Prepared(script, parse);
        SqlError noRoom = names.obstacle(parse.statement(), prepared.bytes());
        if (noRoom != null) {
            unit.fail(noRoom);
            return;
        }
        String rewritten = LocalText.of(script).sql();
        if (rewritten != null) {
            prepared.text(rewritten);
        }
        prepared.sentTo(session.backend());
        String sent = TransactionEnds.textFor(parse.statement(), prepared, prepared.text());
        ByteBuffer message = sent.equals(parse.sql())
                ? bytes
                : ByteBuffer.wrap(FrontendEncoder.encode(new Parse(parse.statement(), sent, parse.parameterTypes())));
        session.router().statementClosed(parse.statement());
        Runnable undo = names.putStatement(parse.statement(), prepared);
        TransactionCoordinator transactions = session.calls().transactions();
        boolean isFirst = !unit.isCapturing() && !session.backend().isUnitOpen();
        if (transactions != null
                && script.isLogged()
                && isFirst
                && session.calls().mayBeBehind()) {
            var frame = new Piece.Frame((byte) 'P', bytes);
            Runnable atLeader = () -> session.router().transact(transactions, frame, unit::fail);
            session.hold();
            session.backend().send(message, unit.parsedHereOr(atLeader, parse.statement(), prepared, undo));
            session.backend().requestFlush();
        } else {
            session.backend().send(message, unit.parsed(parse.statement(), prepared, undo));
        }
        if (script.isLogged() && prepared.lacksTypes()) {
            session.backend().send(new Describe(Target.STATEMENT, parse.statement()), unit.typesOf(prepared, false));
        }
    }

    /**
     * A Bind whose Execute will certainly be captured does not go to PostgreSQL. Therefore most writes do not use the client's own
     * session.
     */
    private void bind(Bind bind, ByteBuffer bytes) {
        if (names.isEnded(bind.statement())) {
            unit.fail(NO_UNNAMED);
            return;
        }
        var prepared = names.statement(bind.statement());
        if (prepared == null) {
            bindHere(bind, null, bytes);
            return;
        }
        session.hold();
        route(
                        prepared.script(),
                        prepared.needsTransactions(),
                        new Piece.Frame((byte) 'B', bytes),
                        () -> bindHere(bind, prepared, bytes))
                .onSuccess(ignored -> session.release())
                .onFailure(session::broken);
    }

    private void bindHere(Bind bind, @Nullable Prepared prepared, ByteBuffer bytes) {
        var portal = new Portal(prepared, bind);
        if (skipsPostgres(bind)) {
            portal.isAtPostgres(false);
            var _ = names.putPortal(bind.portal(), portal);
            unit.answer(BIND_COMPLETE);
            return;
        }
        bindAtPostgres(bind, portal, bytes);
    }

    /** PostgreSQL takes a portal's snapshot at Bind, not at Execute. A read must therefore wait for its read level before Bind. */
    private void bindAtPostgres(Bind bind, Portal portal, ByteBuffer bytes) {
        SqlError noRoom = names.obstacle(bind.portal(), portal.heldBytes());
        if (noRoom != null) {
            unit.fail(noRoom);
            return;
        }
        boolean isGranted = bind.statement().equals(grantedStatement);
        grantedStatement = null;
        if (isGranted || !takesSnapshot(portal.statement())) {
            sendBind(bind, portal, bytes);
            return;
        }
        session.hold();
        awaitRead(portal.statement())
                .onSuccess(grant -> {
                    if (grant instanceof ReadGrant.Refused(SqlError error)) {
                        unit.fail(error);
                    } else {
                        sendBind(bind, portal, bytes);
                    }
                    session.release();
                })
                .onFailure(session::broken);
    }

    /** Whether the portal reads tables on this node. The portal of a captured statement never runs here. */
    private boolean takesSnapshot(@Nullable Classified statement) {
        boolean isCaptured = unit.isCapturing() || (statement != null && executions.isLogged(statement));
        boolean reads = statement == null || statement.needsReadLevel();
        return reads && !isCaptured && session.status() != TransactionStatus.FAILED;
    }

    private void sendBind(Bind bind, Portal portal, ByteBuffer bytes) {
        names.bringHere(bind.statement(), session.backend(), unit::failedAtPostgres);
        Runnable undo = names.putPortal(bind.portal(), portal);
        session.backend().send(bytes, unit.relayed(Reply.Kind.BIND, undo));
    }

    private void describe(Describe describe, ByteBuffer bytes) {
        if (describe.target() == Target.STATEMENT && names.isEnded(describe.name())) {
            unit.fail(NO_UNNAMED);
            return;
        }
        if (describe.target() == Target.STATEMENT) {
            names.bringHere(describe.name(), session.backend(), unit::failedAtPostgres);
        }
        Portal portal = describe.target() == Target.PORTAL ? names.portal(describe.name()) : null;
        if (portal != null && !portal.isAtPostgres()) {
            if (portal.isKnownToGiveNoRows()) {
                unit.answer(NO_DATA);
            } else {
                // Without Bind PostgreSQL does not look at the values, of which this node may not know all yet.
                names.bringHere(portal.bind().statement(), session.backend(), unit::failedAtPostgres);
                session.backend()
                        .send(new Describe(Target.STATEMENT, portal.bind().statement()), unit.columnsOf(portal));
            }
            return;
        }
        Prepared prepared = portal == null ? names.statement(describe.name()) : portal.prepared();
        session.backend()
                .send(
                        bytes,
                        prepared == null ? unit.relayed(Reply.Kind.DESCRIBE, () -> {}) : unit.typesOf(prepared, true));
    }

    private void close(Close close, ByteBuffer bytes) {
        if (close.target() == Target.STATEMENT) {
            session.router().statementClosed(close.name());
        }
        Runnable undo = close.target() == Target.STATEMENT
                ? names.removeStatement(close.name())
                : names.removePortal(close.name());
        session.backend().send(bytes, unit.relayed(Reply.Kind.CLOSE, undo));
    }

    /** PostgreSQL may have dropped prepared statements: from now on every Bind goes to PostgreSQL. */
    void doubtStatements() {
        names.doubtAll();
    }
}
