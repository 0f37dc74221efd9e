package io.omnisql.session.stream;

import io.omnisql.postgres.login.Startup;
import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.Outbox;
import io.omnisql.postgres.protocol.ProtocolViolation;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.protocol.StartupPacket;
import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.session.cluster.Replication;
import io.omnisql.session.cluster.Term;
import io.omnisql.session.leader.Control;
import io.omnisql.session.memory.MemoryBudget;
import io.omnisql.session.server.Server;
import io.omnisql.session.server.Servers;
import io.omnisql.session.wire.Link;
import io.omnisql.session.wire.Stages;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An authenticated client's connection to a WAL sender of the primary. It ends with the term.
 *
 * <p>A WAL sender decodes WAL as soon as it is flushed, which is before it is decided. So its messages wait for a barrier that starts
 * after they have arrived. That includes the pages of a base backup, and keepalives, because a consumer continues at their position.
 * The WAL of each barrier causes the next message, so an idle stream pauses between barriers.
 *
 * <p>PostgreSQL takes any stream with the right application name for its synchronous standby, and SQL can change that name. So the
 * session asks for the name right before a stream starts. Event loop only.
 */
public final class ReplicationSession {
    private static final Duration OPENING_MAX = Duration.ofSeconds(10);
    private static final int REQUEST_BYTES_MAX = 1 << 20;
    private static final int HELD_BYTES_MAX = 1 << 20;

    /** A stream that holds fewer bytes of WAL or keepalives starts a barrier only after this pause. */
    private static final int IDLE_BYTES_MAX = 64 << 10;

    private static final Duration IDLE_PAUSE = Duration.ofMillis(200);

    /** PostgreSQL's default. The server has none, because the node's own stream must wait for a majority. */
    private static final String DEFAULT_OPTIONS = "-c wal_sender_timeout=60s ";

    /** The second column tells whether the stream would make a slot one that no later leader would have. */
    private static final String NAME_AND_SLOT = """
            SELECT pg_catalog.current_setting('application_name'), EXISTS (
                SELECT FROM pg_catalog.pg_replication_slots WHERE slot_name OPERATOR(pg_catalog.=) '%s' AND NOT temporary AND NOT two_phase)""";

    private static final SqlError NO_LEADER = SqlError.withHint(
            SqlState.CANNOT_CONNECT_NOW, "the replication connection has no leader with a majority", "Connect again.");

    private sealed interface State {}

    /** The WAL sender and the barrier session are being opened. */
    private record Opening() implements State {}

    /** The WAL sender waits for a query. */
    private record Idle() implements State {}

    /** The WAL sender answers the node's query for the application name. This START_REPLICATION waits. */
    private record CheckingName(Buffer start, boolean isAllowed) implements State {}

    /** The WAL sender answers the client's query, or streams. */
    private record Busy(boolean isStream) implements State {}

    /** The WAL sender has ended; its last messages are still held. */
    private record Ending() implements State {}

    private record Closed() implements State {}

    private final Context loop;
    private final Link client;
    private final Startup startup;
    private final Server leader;
    private final MemoryBudget.Account memory;
    private final Frames requests = new Frames();
    private final Frames answers = new Frames();
    private final Outbox held = new Outbox();
    private State state = new Opening();
    private @Nullable Link sender;
    private @Nullable BarrierSession barriers;
    private Future<Void> barrier = Future.succeededFuture();
    private OwnMessageFilter ownMessages = new OwnMessageFilter("");
    private boolean isPausing;
    private boolean holdsChanges;
    private boolean holdsAnswer;
    private boolean holdsPartOfMessage;
    private boolean hasFatalError;
    private boolean isClientWithinMessage;

    /** Throws {@link SqlFailure} if the connection cannot be served. */
    public ReplicationSession(Context loop, Link client, Servers servers, Startup startup, MemoryBudget budget) {
        Term term = servers.replication().term();
        if (servers.replication().isReadReplica()) {
            throw new SqlFailure(SqlState.FEATURE_NOT_SUPPORTED, "a read replica takes no replication connections");
        }
        String database = startup.database();
        if (!startup.isPhysicalReplication() && database.equals(Names.MAINTENANCE_DATABASE)) {
            // Barriers write their WAL there, so each would be a change that needs the next one.
            throw new SqlFailure(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "database \"" + Names.MAINTENANCE_DATABASE + "\" takes no replication connections");
        }
        if (term == null) {
            throw new SqlFailure(NO_LEADER);
        }
        this.loop = loop;
        this.client = client;
        this.startup = startup;
        this.leader = new Server.OfTerm(servers, term);
        this.memory = budget.open(() -> loop.runOnContext(_ -> end(MemoryBudget.EVICTED)));
    }

    /** Connects to the WAL sender. PostgreSQL checks that the role has the attribute REPLICATION. */
    public void open(Buffer earlyInput) {
        client.listen(new Events(requests::add, this::close));
        requests.add(earlyInput);
        long _ = Stages.schedule(loop, OPENING_MAX, () -> {
            if (state instanceof Opening) {
                end(NO_LEADER);
            }
        });
        var parameters = new LinkedHashMap<>(startup.parameters());
        parameters.put("options", DEFAULT_OPTIONS + parameters.getOrDefault("options", ""));
        var _ = leader.connect(loop, new StartupPacket.StartupMessage(StartupPacket.VERSION, parameters).encode())
                .onFailure(this::fail)
                .onSuccess(link -> {
                    sender = link;
                    link.listen(new Events(this::takeAnswers, this::senderEnded));
                    if (state instanceof Closed) {
                        link.close();
                    }
                });
    }

    /** Passes the events of either link through {@link #handle}. */
    private final class Events implements Link.Listener {
        private final Consumer<Buffer> onBytes;
        private final Runnable onClose;

        Events(Consumer<Buffer> onBytes, Runnable onClose) {
            this.onBytes = onBytes;
            this.onClose = onClose;
        }

        @Override
        public void received(Buffer bytes) {
            handle(() -> onBytes.accept(bytes));
        }

        @Override
        public void drained() {
            handle(() -> {});
        }

        @Override
        public void closed() {
            handle(onClose);
        }
    }

    /** Runs an event, moves what can move in both directions, and sets the back pressure. */
    private void handle(Runnable event) {
        try {
            if (!(state instanceof Closed)) {
                event.run();
            }
            Link link = sender;
            if (link != null) {
                passRequests(link);
                release();
                link.setPaused(client.isFull() || held.size() > HELD_BYTES_MAX);
            }
            client.setPaused((link != null && link.isFull()) || requests.unread() > REQUEST_BYTES_MAX);
            memory.report(client.heldBytes() + requests.unread() + held.size() + (link == null ? 0 : link.heldBytes()));
        } catch (SqlFailure e) {
            end(e.error());
        }
    }

    /** A query waits for the end of the previous one, so that each ReadyForQuery belongs to a known query. */
    private void passRequests(Link link) {
        while (requests.nextSize() > 0
                && (state instanceof Idle || (state instanceof Busy && requests.nextType() != 'Q'))) {
            if (requests.nextSize() > REQUEST_BYTES_MAX) {
                throw new ProtocolViolation("message is too large for a replication connection");
            }
            if (!requests.next(REQUEST_BYTES_MAX)) {
                return;
            }
            switch (requests.type()) {
                case 'Q' -> {
                    String query = Messages.text(requests.bytes(), Frames.HEADER_BYTES);
                    boolean isStart = command(query) == ReplicationCommand.START;
                    ownMessages = new OwnMessageFilter(isStart ? query : "");
                    state = isStart ? new CheckingName(requests.bytes(), false) : new Busy(false);
                    link.write(isStart ? FrontendMessage.query(checkBefore(query)) : requests.bytes());
                }
                case 'd', 'c', 'f' -> link.write(requests.bytes());
                case 'X' -> close();
                default -> throw new ProtocolViolation("a replication connection takes only simple queries");
            }
        }
    }

    private static String checkBefore(String start) {
        return ReplicationCommand.twoPhaseSlot(start)
                .map(NAME_AND_SLOT::formatted)
                .orElse("SHOW application_name");
    }

    private ReplicationCommand command(String query) {
        return startup.isPhysicalReplication() ? ReplicationCommand.ofPhysical(query) : ReplicationCommand.of(query);
    }

    private void takeAnswers(Buffer bytes) {
        answers.add(bytes);
        while (answers.next()) {
            char type = answers.type();
            if (type == Control.TYPE) {
                // The leader's node reports the end of the session. Without an error of PostgreSQL, the term has ended.
                if (!hasFatalError) {
                    throw new SqlFailure(NO_LEADER);
                }
            } else if (state instanceof CheckingName checking && "TDCEZ".indexOf(type) >= 0) {
                checkName(checking, type);
            } else if (!ownMessages.drops(answers)) {
                holdsPartOfMessage = !answers.isLast();
                holdsAnswer |= type != 'd';
                holdsChanges |= !(type == 'd' && answers.isFirst() && isKeepalive());
                hasFatalError |= BackendMessage.isFatal(answers);
                answers.passTo(held);
                if (type == 'Z') {
                    senderIsReady();
                }
            }
        }
    }

    /** COPY also sends CopyData, whose first byte can be anything, but only a stream follows START_REPLICATION. */
    private boolean isKeepalive() {
        return state instanceof Busy busy && busy.isStream && answers.firstByte() == 'k';
    }

    private void checkName(CheckingName checking, char type) {
        if (type == 'D') {
            var row = BackendMessage.texts(answers.bytes());
            if (row.size() > 1 && "t".equals(row.getLast())) {
                throw new SqlFailure(Replication.LOCAL_SLOT);
            }
            String name = row.getFirst();
            state = new CheckingName(checking.start, !PostgresServer.SYNCHRONOUS_STANDBY.equalsIgnoreCase(name));
        } else if (type == 'Z' && checking.isAllowed && sender != null) {
            state = new Busy(true);
            sender.write(checking.start);
        } else if (type == 'Z') {
            throw new SqlFailure(
                    SqlState.INSUFFICIENT_PRIVILEGE,
                    "a stream cannot start in a failed transaction, or with the application name "
                            + PostgresServer.SYNCHRONOUS_STANDBY);
        }
    }

    private void senderIsReady() {
        if (!(state instanceof Opening)) {
            state = new Idle();
            return;
        }
        var _ = BarrierSession.open(loop, leader).onFailure(this::fail).onSuccess(opened -> {
            if (state instanceof Opening) {
                barriers = opened;
                handle(() -> state = new Idle());
            } else {
                opened.close();
            }
        });
    }

    private void senderEnded() {

        state = new Ending();
    }

    private void release() {
        if (state instanceof Opening || state instanceof Closed || !barrier.isComplete()) {
            return;
        }
        boolean isCut = holdsPartOfMessage;
        // Without a barrier session the startup was refused, and its messages contain no changes.
        if (held.size() > 0 && barriers != null) {
            if (mustPause()) {
                return;
            }
            holdsChanges = false;
            Buffer changes = held.take();
            barrier = barriers.barrier(startup.settings().timeout(), holdsAnswer && !startup.isPhysicalReplication());
            holdsAnswer = false;
            var _ = barrier.onFailure(this::fail).onSuccess(decided -> handle(() -> deliver(changes, isCut)));
            return;
        }
        held.flush(messages -> deliver(messages, isCut));
        if (state instanceof Ending) {
            close();
        }
    }

    /** Begins the next pause if it returns false. */
    private boolean mustPause() {
        boolean isIdle = (startup.isPhysicalReplication() || !holdsChanges)
                && state.equals(new Busy(true))
                && held.size() < IDLE_BYTES_MAX;
        if (!isIdle || isPausing) {
            return isIdle;
        }
        isPausing = true;
        long _ = Stages.schedule(loop, IDLE_PAUSE, () -> handle(() -> isPausing = false));
        return false;
    }

    private void deliver(Buffer messages, boolean isCut) {
        isClientWithinMessage = isCut;
        client.write(messages);
    }

    private void fail(Throwable cause) {
        end(cause instanceof SqlFailure failure ? failure.error() : NO_LEADER);
    }

    private void end(SqlError error) {
        if (!isClientWithinMessage) {
            client.write(BackendMessage.fatal(error));
        }
        close();
    }

    private void close() {
        if (state instanceof Closed) {
            return;
        }
        state = new Closed();
        memory.close();
        client.close();
        if (sender != null) {
            sender.close();
        }
        if (barriers != null) {
            barriers.close();
        }
    }
}
