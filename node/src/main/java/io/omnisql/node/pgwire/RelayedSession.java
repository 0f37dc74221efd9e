package io.omnisql.node.pgwire;

import io.omnisql.node.gateway.ClientSessions;
import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.pgprotocol.BackendDecoder;
import io.omnisql.node.pgprotocol.BackendMessage.BackendKeyData;
import io.omnisql.node.pgprotocol.BackendMessage.ReadyForQuery;
import io.omnisql.node.pgprotocol.BackendMessage.TransactionStatus;
import io.omnisql.node.pgprotocol.FrontendDecoder;
import io.omnisql.node.pgprotocol.FrontendEncoder;
import io.omnisql.node.pgprotocol.FrontendMessage;
import io.omnisql.node.pgprotocol.FrontendMessage.Bind;
import io.omnisql.node.pgprotocol.FrontendMessage.CancelRequest;
import io.omnisql.node.pgprotocol.FrontendMessage.Close;
import io.omnisql.node.pgprotocol.FrontendMessage.Describe;
import io.omnisql.node.pgprotocol.FrontendMessage.Parse;
import io.omnisql.node.pgprotocol.FrontendMessage.Query;
import io.omnisql.node.pgprotocol.FrontendMessage.StartupMessage;
import io.omnisql.node.pgprotocol.FrontendMessage.Target;
import io.omnisql.node.pgprotocol.Piece;
import io.omnisql.node.pgprotocol.SqlState;
import io.omnisql.node.sql.EffectClassifier;
import io.omnisql.node.sql.ReadOnlyDefault;
import io.omnisql.node.sql.SqlStatement;
import io.omnisql.node.sql.StatementEffect;
import io.omnisql.node.sql.StatementSplitter;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client's second session, on the leader. It executes transactions and all statements that leave state in the session. Messages and
 * answers pass unchanged. Statements that the client has prepared on this node are prepared on the leader when they are needed. Event loop
 * only.
 */
final class RelayedSession implements BackendLink.Listener {
    private static final SqlError LEADER_LOST = SqlError.withHint(
            SqlState.SERIALIZATION_FAILURE,
            "the transaction was rolled back: the leader, on which it ran, was lost",
            "Try the transaction again.");
    private static final SqlError UNKNOWN = SqlError.withHint(
            SqlState.STATEMENT_COMPLETION_UNKNOWN,
            "the outcome is unknown: the leader was lost while it executed the statement",
            "Read to see whether it took effect.");

    private final PgSession session;
    private final PreparedStatements names;
    private final BackendLink leader;
    private final RelayedStatements statements;

    private TransactionStatus status = TransactionStatus.IDLE;
    private int queries;
    private boolean isUnitOpen;
    private final CommitWatch commits = new CommitWatch();
    private final RelayedState state = new RelayedState();
    private final long node;
    private boolean isCopying;
    /** Number of COPYs whose data the client has sent before the server asked for it, as pgx and asyncpg do. */
    private int endedCopies;

    private boolean isOpen;
    private @Nullable BackendKeyData key;

    private RelayedSession(PgSession session, PreparedStatements names, NetSocket socket) {
        this.session = session;
        this.names = names;
        this.leader = new BackendLink(socket, this, false);
        this.statements = new RelayedStatements(names, session.backend(), leader);
        this.node = session.calls().leader();
        socket.handler(chunk -> {
            try {
                leader.received(chunk);
            } catch (RuntimeException e) {
                session.broken(e);
            }
        });
        socket.closeHandler(ignored -> lost());
    }

    /** Opens the session for the client's role, with its startup options and the settings that it has changed since. */
    static Future<RelayedSession> open(PgSession session, PreparedStatements names) {
        return session.calls().connectToLeader().compose(socket -> {
            var relayed = new RelayedSession(session, names, socket);
            return relayed.start(session.startupMessage(), session.state().preparedTexts())
                    .map(relayed);
        });
    }

    private Future<Void> start(StartupMessage startup, List<String> prepared) {
        Promise<Void> started = Promise.promise();
        leader.send(startup, new RelayStarted(started, known -> key = known));
        prepared.forEach(this::repeat);
        if (session.state().readsOnly()) {
            repeat("SET " + ReadOnlyDefault.NAME + " = on");
        }
        leader.flush();
        return started.future().onSuccess(ignored -> isOpen = true);
    }

    /** Copies settings from the client's session on this node. */
    Future<Void> configure(ChangedSettings settings) {
        return SettingCopy.toLeader(session, leader, settings)
                .compose(ignored ->
                        leader.isClosed() ? Future.failedFuture("the leader was lost") : Future.succeededFuture());
    }

    /** Repeats PREPARE or DEALLOCATE, which ran in the client's session on this node. */
    void repeat(String sql) {
        leader.send(new Query(sql), new HiddenReply(Reply.Kind.QUERY));
        leader.flush();
    }

    // ---- the client's messages

    /** Whether the client's next message must go to the leader, whatever its type. */
    boolean isBusy() {
        return status != TransactionStatus.IDLE || queries > 0 || isUnitOpen || isCopying;
    }

    void take(Piece.Frame frame) {
        if (isCopying) {
            isCopying = frame.type() == 'd' || frame.type() == 'H' || frame.type() == 'S';
            leader.sendPlain(frame.bytes());
        } else {
            forward(frame);
        }
        if ("PBD".indexOf(frame.type()) < 0 && !(frame.type() == 'E' && session.isSyncNext())) {
            leader.flush(); // The messages of one statement need only one write.
        }
        if (leader.socket().writeQueueFull()) {
            leader.socket().drainHandler(ignored -> session.regulateClient());
        }
    }

    RelayedStatements statements() {
        return statements;
    }

    BackendLink link() {
        return leader;
    }

    private void forward(Piece.Frame frame) {
        switch (frame.type()) {
            case 'Q' -> {
                queries++;
                isUnitOpen = false;
                names.endUnnamed();
                statements.closedHere("");
                var query = (Query) FrontendDecoder.UTF_8.decode(frame.type(), frame.body());
                StatementSplitter.split(query.sql(), leader.hasBackslashEscapes())
                        .forEach(each -> executes(each, EffectClassifier.classify(each)));
                leader.send(frame.bytes(), new Ready(Reply.Kind.QUERY));
            }
            case 'F' -> {
                queries++;
                isUnitOpen = false;
                commits.executes(LargeObjectCalls.EFFECT);
                leader.send(frame.bytes(), new Ready(Reply.Kind.QUERY));
            }
            case 'S' -> {
                queries++;
                isUnitOpen = false;
                leader.send(frame.bytes(), new Ready(Reply.Kind.SYNC));
            }
            case 'H' -> leader.requestFlush();
            case 'd' -> leader.sendPlain(frame.bytes());
            case 'c', 'f' -> {
                endedCopies += queries > 0 ? 1 : 0;
                leader.sendPlain(frame.bytes());
            }
            default -> {
                isUnitOpen = true;
                unit(FrontendDecoder.UTF_8.decode(frame.type(), frame.body()), frame.bytes());
            }
        }
    }

    private void unit(FrontendMessage message, ByteBuffer bytes) {
        switch (message) {
            case Parse parse -> {
                var known = new Prepared(ScriptClassifier.classifyNow(parse.sql(), session, leader), parse);
                leader.send(bytes, relayed(Reply.Kind.PARSE, statements.parsed(parse.statement(), known)));
            }
            case Bind bind -> {
                statements.prepare(bind.statement(), this::failed);
                Prepared known = names.statement(bind.statement());
                Classified only = known == null ? null : known.statement();
                if (only == null) {
                    commits.executes(null);
                } else {
                    executes(only.statement(), only.effect());
                }
                leader.send(bytes, relayed(Reply.Kind.BIND, () -> {}));
            }
            case Describe describe -> {
                if (describe.target() == Target.STATEMENT) {
                    statements.prepare(describe.name(), this::failed);
                }
                leader.send(bytes, relayed(Reply.Kind.DESCRIBE, () -> {}));
            }
            case Close close -> {
                if (close.target() == Target.STATEMENT) {
                    statements.closedAtLeader(close.name());
                }
                leader.send(bytes, relayed(Reply.Kind.CLOSE, () -> {}));
            }
            default -> leader.send(bytes, new Executed(Reply.Kind.EXECUTE));
        }
    }

    private Reply relayed(Reply.Kind kind, Runnable undo) {
        return new RelayedReply(kind, session::reply, this::failed, undo);
    }

    private void failed(Piece.Frame error) {
        if (queries > 1 || (queries == 1 && isUnitOpen)) {
            commits.failedBeforeOthers();
        }
        state.failed();
        session.reply(error.bytes());
    }

    private void executes(SqlStatement statement, StatementEffect effect) {
        commits.executes(effect);
        state.executed(statement.tokens(), session);
        statements.executes(statement.tokens());
    }

    // ---- the leader's answers

    @Override
    public void unasked(ByteBuffer message) {
        if (isOpen) {
            session.reply(message);
        }
    }

    @Override
    public void parameterStatus(String name, String value) {}

    @Override
    public void chunkEnded() {
        session.flushClient();
        session.regulate(leader.socket());
    }

    private boolean copyBegins(Piece.Frame request) {
        isCopying = endedCopies == 0;
        endedCopies -= isCopying ? 0 : 1;
        session.reply(request.bytes());
        session.flushClient();
        return true;
    }

    private void ready(Piece.Frame frame) {
        queries--;
        endedCopies = queries == 0 ? 0 : endedCopies;
        status = ((ReadyForQuery) BackendDecoder.UTF_8.decode(frame.type(), frame.body())).status();
        if (queries == 0 && !isUnitOpen) {
            commits.settled(status);
        }
        session.reply(frame.bytes());
        if (queries == 0 && !isUnitOpen && status == TransactionStatus.IDLE && state.isAhead()) {
            state.copyBack(session, leader);
        }
    }

    // ---- ends

    /** Cancels the statement that the leader executes for the client. */
    void cancel() {
        BackendKeyData known = key;
        if (known != null) {
            byte[] request = FrontendEncoder.encode(new CancelRequest(known.processId(), known.secretKey()));
            var _ = session.calls().connectToLeader().onSuccess(socket -> {
                var _ = socket.write(Buffer.buffer(request)).onComplete(written -> socket.close());
            });
        }
    }

    /** Names the session for the leader. */
    ClientSessions.Key key() {
        return key == null ? ClientSessions.Key.NONE : ClientSessions.Key.of(key.processId(), key.secretKey());
    }

    /** The number of the node that was the leader when the session was opened. */
    long node() {
        return node;
    }

    /** What the client's statements have left in the session. */
    RelayedState state() {
        return state;
    }

    /** Ends the session because its node does not lead any more. */
    void abandon() {
        var _ = leader.socket().close();
    }

    /** The client has disconnected. */
    void close() {
        isOpen = false;
        leader.terminate();
    }

    private void lost() {
        boolean wasOpen = isOpen;
        isOpen = false;
        leader.closed();
        if (wasOpen) {
            boolean isIdle = queries == 0 && !isUnitOpen && !commits.isInBlock();
            session.router()
                    .relayLost(
                            isIdle ? null : commits.mayCommit() ? UNKNOWN : LEADER_LOST,
                            new LostRelay.Interrupted(queries, isUnitOpen, commits.isInBlock()),
                            state.isLostWithSession());
        }
    }

    /** The answer to a statement, which may ask for COPY data. */
    private class Executed extends RelayedReply {
        Executed(Kind kind) {
            super(kind, session::reply, RelayedSession.this::failed, () -> {});
        }

        @Override
        boolean takesCopyData(Piece.Frame request) {
            return copyBegins(request);
        }
    }

    /** An answer that ends with ReadyForQuery. */
    private final class Ready extends Executed {
        Ready(Kind kind) {
            super(kind);
        }

        @Override
        void frame(Piece.Frame frame) {
            if (frame.type() == 'Z') {
                ready(frame);
            } else {
                session.reply(frame.bytes());
            }
        }
    }
}
