package io.omnisql.session.leader;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.Outbox;
import io.omnisql.postgres.server.CrashReport;
import io.omnisql.session.cluster.Replication;
import io.omnisql.session.cluster.Standby;
import io.omnisql.session.request.Errors;
import io.omnisql.session.wire.Link;
import io.omnisql.session.wire.Stages;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A gateway's session at this node's standby. It adds what only this node knows: {@link Control.Replayed}, and the causes of failures.
 * Nothing passes after the standby's run, because the same processes may then be a primary. Event loop only.
 */
final class StandbyLink implements Link {
    /** PostgreSQL logs the crash of a backend a moment after its socket has closed. */
    private static final Duration REPORT_INTERVAL = Duration.ofMillis(10);

    private static final int REPORT_CHECKS_MAX = 50;

    private final Context loop;
    private final StandbySessions sessions;
    private final Replication replication;
    private final Standby standby;
    private final Link postgres;
    private final Frames answers = new Frames();
    private final Outbox toGateway = new Outbox();
    private @Nullable Listener listener;
    private int processId;
    private boolean isEnding;
    private boolean isWithinAnswer;

    /** When the request has arrived whose ReadyForQuery is due. */
    private @Nullable Long requestNanos;

    private boolean hasBegunAnswer;

    /** Completes at the end of the open transaction; null between transactions. */
    private volatile @Nullable CompletableFuture<Void> transaction;

    StandbyLink(Context loop, StandbySessions sessions, Standby standby, Link postgres) {
        this.loop = loop;
        this.sessions = sessions;
        this.replication = sessions.replication();
        this.standby = standby;
        this.postgres = postgres;
        postgres.listen(new FromPostgres());
    }

    @Override
    public void listen(Listener next) {
        listener = next;
    }

    @Override
    public void write(Buffer bytes) {
        if (isEnding || !sessions.isCurrent(standby)) {
            return;
        }
        if (requestNanos == null) {
            requestNanos = System.nanoTime();
            hasBegunAnswer = false;
        }
        if (transaction == null) {
            transaction = new CompletableFuture<>();
        }
        postgres.write(bytes);
    }

    @Override
    public boolean isFull() {
        return postgres.isFull();
    }

    @Override
    public long heldBytes() {
        return postgres.heldBytes() + answers.unread();
    }

    @Override
    public void setPaused(boolean isPaused) {
        postgres.setPaused(isPaused);
    }

    @Override
    public void close() {
        isEnding = true;
        listener = null;
        postgres.close();
        endTransaction();
        sessions.closed(this);
    }

    /** Any thread. */
    void clusterChanged() {
        if (!sessions.isCurrent(standby)) {
            loop.runOnContext(_ -> lose(false));
        }
    }

    /** Completes when the transaction that is open now, if any, has ended. Any thread. */
    CompletableFuture<Void> transactionEnded() {
        return Objects.requireNonNullElseGet(transaction, () -> CompletableFuture.completedFuture(null));
    }

    private void endTransaction() {
        CompletableFuture<Void> open = transaction;
        transaction = null;
        if (open != null) {
            open.complete(null);
        }
    }

    private void take(Frames frame) {
        if (frame.type() == 'K') {
            processId = frame.bytes().getInt(Frames.HEADER_BYTES);
        } else if (frame.type() == 'Z') {
            toGateway.add(new Control.Replayed(replication.decidedIndex(), replication.catalogVersion()).encode());
            requestNanos = null;
            if (frame.firstByte() == 'I') {
                endTransaction();
            }
        } else if (BackendMessage.isFatal(frame)) {
            requestNanos = null; // The backend has said why it ends.
        }
        BackendErrors.explained(frame, processId, replication.failureCauses()).passTo(toGateway);
        isWithinAnswer = !frame.isLast();
    }

    /** A backend sends this warning when its server stops in immediate mode or after a crash. The gateway would repeat the request at once. */
    private static boolean announcesShutdown(Frames frame) {
        return frame.type() == 'N'
                && frame.isFirst()
                && frame.isLast()
                && BackendMessage.field(frame.bytes(), 'R').equals("quickdie");
    }

    private void lose(boolean hasVanished) {
        if (!isEnding) {
            isEnding = true;
            Long since = requestNanos;
            if (since == null) {
                end(false);
            } else {
                judge(Duration.ofNanos(System.nanoTime() - since), hasVanished, REPORT_CHECKS_MAX);
            }
        }
    }

    private void judge(Duration runningTime, boolean hasVanished, int checksLeft) {
        CrashReport report = replication.failureCauses().crashReport();
        if (report.isKnown() || checksLeft == 0 || !sessions.isCurrent(standby)) {
            end(report.suspects(processId, runningTime, hasVanished));
        } else {
            long _ = Stages.schedule(loop, REPORT_INTERVAL, () -> judge(runningTime, hasVanished, checksLeft - 1));
        }
    }

    private void end(boolean isSuspected) {
        Listener last = listener;
        close();
        if (last != null) {
            if (isSuspected && !isWithinAnswer) {
                last.received(BackendMessage.fatal(Errors.SUSPECTED));
            }
            last.closed();
        }
    }

    private final class FromPostgres implements Listener {
        @Override
        public void received(Buffer bytes) {
            boolean isOver = isEnding || !sessions.isCurrent(standby);
            answers.add(bytes);
            while (!isOver && answers.next()) {
                isOver = announcesShutdown(answers);
                if (!isOver) {
                    take(answers);
                }
            }
            if (listener != null) {
                hasBegunAnswer |= toGateway.size() > 0;
                toGateway.flush(listener::received);
            }
            if (isOver) {
                lose(false);
            } else if (answers.unread() > 0) {
                drained();
            }
        }

        @Override
        public void drained() {
            if (listener != null) {
                listener.drained();
            }
        }

        /** The node itself ends a backend whose client has stopped reading, also without a message. */
        @Override
        public void closed() {
            lose(sessions.isCurrent(standby) && !hasBegunAnswer);
        }
    }
}
