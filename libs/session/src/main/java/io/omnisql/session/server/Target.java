package io.omnisql.session.server;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.Outbox;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.protocol.StartupPacket.CancelKey;
import io.omnisql.session.cluster.Replication;
import io.omnisql.session.grace.Claim;
import io.omnisql.session.leader.Control;
import io.omnisql.session.plan.Site;
import io.omnisql.session.request.Prepared;
import io.omnisql.session.wire.Link;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A PostgreSQL session for one client, on this node or behind the leader's node. Event loop only. */
public final class Target {
    /** A server gets this long for the node's own statements, however short the session's timeout is. */
    public static final Duration CALL_MIN = Duration.ofSeconds(5);

    /** The node keeps at most this much of the answer to one of its calls. */
    public static final int ANSWER_BYTES_MAX = 4 << 20;

    private static final int MESSAGE_OVERHEAD_BYTES = 64;

    /** ParseComplete, BindComplete, RowDescription, NoData, DataRow and CommandComplete. */
    private static final String RESULT_TYPES = "12TnDC";

    /** The session that a target works for. */
    public interface Owner {
        /** Runs the handling of an event, and then continues with whatever has become possible. */
        void handle(Runnable event);

        /** A frame that does not belong to a call. */
        default void received(Target target, Frames frame) {}

        /** The target has ended. An open call fails afterwards. */
        default void lost(Target target, Loss loss) {}
    }

    /** The time that a server gets for the node's own statements. */
    public static Duration callLimit(ClientSettings settings) {
        Duration timeout = settings.timeout();
        return timeout.compareTo(CALL_MIN) > 0 ? timeout : CALL_MIN;
    }

    /** The pool that counts a target. */
    public interface Observer {
        /** A request of another pool has waited this long for a place at the server. */
        void claimed(Duration waited);

        /** The target was lost or closed. */
        void ended();
    }

    /**
     * How a target has ended.
     *
     * @param hadNoEffect whether a request without an answer has certainly committed nothing
     * @param isStalled whether it has waited too long
     * @param fatal PostgreSQL's ErrorResponse, if PostgreSQL has ended the session
     * @param answer the answer of a watched write that does not log it, in case it has committed
     */
    public record Loss(
            boolean hadNoEffect,
            boolean isStalled,
            @Nullable Buffer fatal,
            @Nullable Buffer answer,
            Control.Parting parting) {
        /** A loss for which no leader vouches. */
        public Loss(boolean hadNoEffect, boolean isStalled, @Nullable Buffer fatal, @Nullable Buffer answer) {
            this(hadNoEffect, isStalled, fatal, answer, Control.Parting.NOTHING);
        }

        public static final Loss UNEXPLAINED = new Loss(false, false, null, null);
        public static final Loss STALLED = new Loss(false, true, null, null);
    }

    private static final class Call {
        private final Promise<Answer> answer = Promise.promise();
        private final List<Buffer> messages = new ArrayList<>();
        private int syncs;
        private long bytes;
        private int bytesMax = ANSWER_BYTES_MAX;
    }

    /** The messages of {@link #showStatement} are under way. The leader takes one request at a time, so others wait here. */
    private record Showing(Outbox waiting, Duration limit) {}

    private final Context loop;
    private final Server server;
    private final Map<String, String> reports = new HashMap<>();
    private final Frames answers = new Frames();
    private final Map<String, Prepared> statements = new HashMap<>();
    private Owner owner;
    private @Nullable Observer observer;
    private Control.@Nullable Admitted admitted;
    private boolean foundNoPlace;
    private Traces traces = new Traces();
    private Map<String, String> settings = Map.of();
    private @Nullable Link link;
    private @Nullable CancelKey key;
    private @Nullable Call call;
    private @Nullable Predicate<Buffer> answerTaker;
    private @Nullable Loss loss;
    private @Nullable Showing showing;
    private boolean showsOwnStatement;
    private boolean isOpen;
    private boolean isHeldUp;
    private final Evidence evidence = new Evidence();
    private long notifications;
    private long appliedIndex;
    private long catalogVersion = Replication.CATALOG_CHANGING;

    /** Connects to nothing before {@link #open}. */
    public Target(Context loop, Server server, Owner owner) {
        this.loop = loop;
        this.server = server;
        this.owner = owner;
    }

    /** Connects, and runs a first script. The answer starts with the messages of the startup. */
    public Future<Answer> open(Buffer startup, Buffer script, Duration limit) {
        Future<Answer> opened = limited(expect(2), limit).andThen(answer -> isOpen = answer.succeeded());
        var _ = server.connect(loop, startup)
                .onFailure(unreachable -> owner.handle(() -> lose(Loss.UNEXPLAINED)))
                .onSuccess(connected -> {
                    link = connected;
                    connected.listen(new FromServer());
                    if (loss == null) {
                        connected.write(script);
                    } else {
                        connected.close();
                    }
                });
        return opened;
    }

    /** The server that it runs on. */
    public Server server() {
        return server;
    }

    /** Where it runs. */
    public Site site() {
        return server.site();
    }

    /** Whether PostgreSQL has ever accepted the session. */
    public boolean wasOpened() {
        return isOpen;
    }

    /** How it has ended; null while it works. */
    public @Nullable Loss loss() {
        return loss;
    }

    /** The process id of the backend; 0 before it is open. */
    public int processId() {
        return key == null ? 0 : key.processId();
    }

    /** The leader's applied index after the last request; 0 for a standby. */
    public long appliedIndex() {
        return appliedIndex;
    }

    /** The server's {@link Replication#catalogVersion}, not older than the last request. */
    public long catalogVersion() {
        if (server instanceof Server.MemberStandby member && catalogVersion != Replication.CATALOG_CHANGING) {
            return Math.max(catalogVersion, member.standby().catalogVersion());
        }
        return server instanceof Server.OwnStandby
                ? server.servers().replication().catalogVersion()
                : catalogVersion;
    }

    /** The event loop on which all calls must be made. */
    public Context loop() {
        return loop;
    }

    /** Passes the target on: its events go to this owner from now on. */
    public void setOwner(Owner next) {
        owner = next;
    }

    /** Sets the observer, which stays when the owner changes. */
    public void observe(Observer pool) {
        observer = pool;
    }

    /** What the server has said about its place; null if the server does not count it. */
    public Control.@Nullable Admitted admitted() {
        return admitted;
    }

    /** Whether it is lost because the server has no place for a further backend. PostgreSQL also counts those without a pool. */
    public boolean foundNoPlace() {
        Buffer fatal = loss == null || admitted == null || !admitted.mayShare() ? null : loss.fatal();
        return foundNoPlace || (fatal != null && BackendMessage.sqlState(fatal).equals(SqlState.TOO_MANY_CONNECTIONS));
    }

    /** The last values of PostgreSQL's ParameterStatus messages. */
    public Map<String, String> reports() {
        return reports;
    }

    /** What the statements of its current client may have left. */
    public Traces traces() {
        return traces;
    }

    /** Starts with empty traces, as after a reset. */
    public void forgetTraces() {
        traces = new Traces();
    }

    /** The prepared statements that PostgreSQL has. The caller keeps the map up to date. */
    public Map<String, Prepared> statements() {
        return statements;
    }

    /** The settings that differ from those at the start of the session. */
    public Map<String, String> settings() {
        return settings;
    }

    /** Notes the changed settings that PostgreSQL now has, also in the traces. */
    public void setSettings(Map<String, String> changed) {
        settings = changed;
        traces.add(changed);
    }

    /** What its session may claim at the next primary after it has ended; null for nothing. */
    public @Nullable Claim claim(boolean listens) {
        // While the node does not read, the leader may not have seen the end of the backend either.
        return server instanceof Server.OfTerm primary
                        && loss != null
                        && loss.fatal == null
                        && (!isHeldUp || loss.parting != Control.Parting.NOTHING)
                ? evidence.claim(primary.term(), processId(), loss.parting, listens)
                : null;
    }

    /** The session is outside a transaction, and the node knows its state. Tells the leader, if that waits for it or must learn of a listener. */
    public void surveyed(boolean listens) {
        if (evidence.isNews(listens)) {
            send(new Control.Surveyed(listens).encode());
        }
    }

    /** Sends messages whose answers go to the owner. */
    public void write(Buffer messages) {
        showsOwnStatement = call != null;
        evidence.sent(server.servers().replication().appliedIndex());
        send(messages);
    }

    private void send(Buffer messages) {
        if (showing != null) {
            hold(showing, messages);
        } else if (link != null && loss == null) {
            link.write(messages);
        }
    }

    @SuppressWarnings("ReferenceEquality") // An equal one may be a later one.
    private void hold(Showing earlier, Buffer messages) {
        if (earlier.waiting.size() == 0) {
            Runnable _ = afterSilence(earlier.limit, () -> {
                if (showing == earlier) {
                    owner.handle(() -> lose(new Loss(true, true, null, null)));
                }
            });
        }
        earlier.waiting.add(messages);
    }

    /** The leader will run a statement of its own after the messages that were just written. */
    public void endsWithOwnStatement() {
        showsOwnStatement = true;
    }

    /** Whether pg_stat_activity shows a statement of the node in place of the client's. */
    public boolean showsOwnStatement() {
        return showsOwnStatement && call == null;
    }

    /**
     * Sends an idle target messages with one Sync whose answer nobody needs. The target can be used meanwhile. It is given up only if that
     * makes other messages wait longer than the limit.
     */
    public void showStatement(Buffer messages, Duration limit) {
        if (showing == null) {
            showing = new Showing(new Outbox(), limit);
            showsOwnStatement = false;
            Objects.requireNonNull(link).write(messages);
        }
    }

    private void shown(Showing ended) {
        showing = null;
        ended.waiting.flush(Objects.requireNonNull(link)::write);
    }

    /**
     * Like {@link #write}, for one request. If its answer arrives in one piece and has nothing but results, the taker is offered it,
     * up to and with ReadyForQuery. The owner gets the frames of any answer that is not taken.
     */
    public void pass(Buffer messages, Predicate<Buffer> taker) {
        answerTaker = taker;
        write(messages);
    }

    /** Sends messages that PostgreSQL answers with one ReadyForQuery, and collects the answer. Fails only if the target is lost. */
    public Future<Answer> call(Buffer messages) {
        Future<Answer> answer = expect(1);
        write(messages);
        return answer;
    }

    /** A call with one Sync and no time limit whose answer is cut only at this size. */
    public Future<Answer> callForBytes(Buffer messages, int bytesMax) {
        return cutAt(bytesMax, call(messages));
    }

    /** Sends messages with any number of Syncs, and collects the answer. The target is given up if that takes longer than the limit. */
    public Future<Answer> call(Buffer messages, int syncs, Duration limit) {
        Future<Answer> answer = limited(expect(syncs), limit);
        write(messages);
        return answer;
    }

    /** A call with one Sync whose answer is cut only at this size. */
    public Future<Answer> callForBytes(Buffer messages, int bytesMax, Duration limit) {
        return cutAt(bytesMax, call(messages, 1, limit));
    }

    private Future<Answer> cutAt(int bytesMax, Future<Answer> answer) {
        if (call != null) {
            call.bytesMax = bytesMax;
        }
        return answer;
    }

    /** Whether the client should wait before it sends more. */
    public boolean isFull() {
        return showing != null || (link != null && link.isFull());
    }

    /** About the memory of its link, and of the answers that it has not passed on. */
    public long heldBytes() {
        long collected = call == null ? 0 : Math.min(call.bytes, call.bytesMax);
        return loss != null || link == null ? 0 : link.heldBytes() + answers.unread() + collected;
    }

    /** Stops or resumes reading from the server. */
    public void setPaused(boolean isPaused) {
        isHeldUp = isPaused;
        if (link != null && loss == null) {
            link.setPaused(isPaused);
        }
    }

    /** Cancels the running statement. Completes when PostgreSQL has handled the request. */
    public Future<Void> cancel() {
        traces.keepPrivate(); // The signal may arrive at any time.
        return key == null || loss != null ? Future.succeededFuture() : server.cancel(key);
    }

    /** Ends the session at once. A backend that waits for a lock would notice the end of its connection only afterwards. */
    public void abort() {
        if (key != null) {
            var _ = server.cancel(key);
        }
        lose(Loss.UNEXPLAINED);
    }

    /** Ends the session as if its connection had failed. */
    public void lose(Loss how) {
        if (loss != null) {
            return;
        }
        end(how);
        owner.lost(this, how);
        failCall();
    }

    private void failCall() {
        Call interrupted = call;
        call = null;
        if (interrupted != null) {
            interrupted.answer.fail("The PostgreSQL session was lost");
        }
    }

    /** Ends the session without telling the owner. Only an idle one gets Terminate, which could continue an incomplete message. */
    public void close(boolean isIdle) {
        if (loss == null) {
            if (isIdle && call == null && showing == null) {
                write(FrontendMessage.TERMINATE);
            }
            end(Loss.UNEXPLAINED);
            failCall(); // Other sessions may be waiting for its result.
        }
    }

    private void end(Loss how) {
        loss = how;
        if (link != null) {
            link.close();
        }
        if (observer != null) {
            observer.ended();
        }
    }

    private Future<Answer> expect(int syncs) {
        if (loss != null) {
            return Future.failedFuture("The PostgreSQL session was lost");
        }
        if (call != null) {
            throw new IllegalStateException("Another call is open");
        }
        showsOwnStatement = true;
        call = new Call();
        call.syncs = syncs;
        return call.answer.future();
    }

    private Future<Answer> limited(Future<Answer> answer, Duration limit) {
        Runnable stop = afterSilence(limit, () -> owner.handle(() -> lose(Loss.STALLED)));
        return answer.andThen(_ -> stop.run());
    }

    /**
     * Runs the task after the limit, and returns what cancels that. PostgreSQL sends all notifications before it reads on, at the pace of the
     * client, so the limit begins again while they flow or wait.
     */
    private Runnable afterSilence(Duration limit, Runnable task) {
        var seen = new AtomicLong(notifications);
        long timer = loop.owner().setPeriodic(Math.max(1, limit.toMillis()), id -> {
            if (loss != null || (seen.getAndSet(notifications) == notifications && !isHeldUp)) {
                loop.owner().cancelTimer(id);
                task.run();
            }
        });
        return () -> loop.owner().cancelTimer(timer);
    }

    /** Returns whether the taker of {@link #pass} has taken these bytes. */
    private boolean offer(Buffer bytes) {
        if (showing != null) {
            return false;
        }
        Predicate<Buffer> taker = answerTaker;
        answerTaker = null;
        if (taker == null || answers.unread() > 0 || !answers.isLast()) {
            return false;
        }
        Buffer answer;
        try {
            answer = wholeResult(Frames.of(bytes));
        } catch (RuntimeException malformed) {
            return false; // The owner gets the same failure, and ends the session.
        }
        return answer != null && taker.test(answer);
    }

    /** The frames without the leader's control message; null unless they are results and a final ReadyForQuery. */
    private @Nullable Buffer wholeResult(Frames frames) {
        var answer = new Outbox();
        while (frames.next(Integer.MAX_VALUE)) {
            if (RESULT_TYPES.indexOf(frames.type()) >= 0) {
                frames.passTo(answer);
            } else if (frames.type() == Control.TYPE && Control.decode(frames) instanceof Control.Applied applied) {
                control(applied);
            } else {
                frames.passTo(answer);
                return frames.type() == 'Z' && frames.unread() == 0 ? answer.take() : null;
            }
        }
        return null;
    }

    private void take() {
        char type = answers.type();
        notifications += type == 'A' ? 1 : 0;
        if (type == 'S' && answers.isFirst()) {
            noteReport(answers.bytes());
        }
        if (type == Control.TYPE) {
            control(Control.decode(answers));
        } else if (BackendMessage.isFatal(answers)) {
            Buffer fatal =
                    answers.isLast() ? answers.bytes() : BackendMessage.fatal(BackendMessage.toError(answers.bytes()));
            lose(new Loss(false, false, fatal, null));
        } else if (type == 'N' && answers.isFirst() && announcesShutdown(BackendMessage.sqlState(answers.bytes()))) {
            lose(Loss.UNEXPLAINED);
        } else if (showing != null && type != 'A') {
            if (type == 'Z') {
                shown(showing);
            }
        } else if (call != null && type != 'A') {
            collect(call);
        } else {
            owner.received(this, answers);
        }
    }

    private void noteReport(Buffer message) {
        String name = Messages.text(message, Frames.HEADER_BYTES);
        reports.put(name, Messages.text(message, Frames.HEADER_BYTES + name.length() + 1));
    }

    /** A backend sends a warning, and no error, when its server stops in immediate mode or after a crash. */
    private boolean announcesShutdown(String sqlState) {
        boolean isShutdown = sqlState.equals(SqlState.CRASH_SHUTDOWN) || sqlState.equals(SqlState.ADMIN_SHUTDOWN);
        return isShutdown && BackendMessage.field(answers.bytes(), 'R').equals("quickdie");
    }

    private void control(Control message) {
        if (message instanceof Control.Applied applied) {
            catalogVersion = applied.catalogVersion();
            appliedIndex = applied.index();
            evidence.answered(applied);
        } else if (message instanceof Control.Heard(long index)) {
            evidence.heard(index);
        } else if (message instanceof Control.Replayed(long index, long version)
                && server instanceof Server.MemberStandby member) {
            catalogVersion = version;
            member.standby().answered(index);
        } else if (message
                instanceof
                Control.Lost(boolean hadNoEffect, boolean isStalled, Control.Parting parting, Buffer answer)) {
            lose(new Loss(hadNoEffect, isStalled, null, answer.length() == 0 ? null : answer, parting));
        } else if (message instanceof Control.Admitted place) {
            admitted = place;
        } else if (message instanceof Control.Full) {
            foundNoPlace = true;
            lose(Loss.UNEXPLAINED);
        } else if (message instanceof Control.PlaceWanted(Duration waited) && observer != null) {
            observer.claimed(waited);
        }
    }

    private void collect(Call open) {
        Buffer message = answers.bytes();
        if (answers.type() == 'K') {
            key = CancelKey.at(message, Frames.HEADER_BYTES);
        } else if (answers.type() != 'Z') {
            open.bytes += answers.isLast() ? message.length() + MESSAGE_OVERHEAD_BYTES : open.bytesMax + 1;
            if (open.bytes <= open.bytesMax) {
                open.messages.add(message);
            }
        } else if (--open.syncs == 0) {
            call = null;
            open.answer.complete(new Answer(open.messages, open.bytes > open.bytesMax));
        }
    }

    private final class FromServer implements Link.Listener {
        @Override
        public void received(Buffer bytes) {
            if (offer(bytes)) {
                return;
            }
            owner.handle(() -> {
                answers.add(bytes);
                while (loss == null && answers.next(call == null ? Frames.WHOLE_BYTES_MAX : call.bytesMax)) {
                    take();
                }
            });
        }

        @Override
        public void drained() {
            owner.handle(() -> {});
        }

        @Override
        public void closed() {
            owner.handle(() -> lose(Loss.UNEXPLAINED));
        }
    }
}
