package io.omnisql.node.api.client;

import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.protocol.ErrorFields;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.session.LocalSession;
import io.omnisql.session.PgServer;
import io.omnisql.session.wire.Link;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One session of the node's SQL front end, which routes its requests like those of any other client. Methods block, so callers use virtual
 * threads, one at a time; any thread may close the client. Deadlines are values of {@link System#nanoTime}.
 */
public final class LocalClient implements AutoCloseable {
    /** Time after a deadline in which the session may report its own timeout, whose error is more precise than that of a cancel. */
    private static final Duration CANCEL_DELAY = Duration.ofMillis(250);
    /** Time after a cancel in which the session must report the outcome. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    private static final Duration CANCEL_CHECK_INTERVAL = Duration.ofMillis(100);

    /** Limit for a message that is not a row, and for the results of the node's own statements. */
    private static final int BYTES_MAX = 16 << 20;

    private final LocalSession session;
    private final Inbox inbox;
    /** A cancel may arrive late and hit the next request. */
    private volatile boolean wasCancelled;

    private LocalClient(LocalSession session, Inbox inbox) {
        this.session = session;
        this.inbox = inbox;
    }

    /**
     * Opens a session for a role that the caller has authenticated. Texts are UTF-8 and string literals follow the SQL standard, whatever
     * the role's settings are.
     *
     * @param startup see {@link PgServer#open}
     * @throws PostgresError if the session is refused; 57P03 if it does not open in time
     */
    public static LocalClient open(PgServer sessions, Map<String, String> startup, long deadlineNanos)
            throws PostgresError {
        Map<String, String> parameters = new HashMap<>(startup);
        parameters.put("client_encoding", "UTF8");
        parameters.put("standard_conforming_strings", "on");
        var inbox = new Inbox();
        var opening = sessions.open(parameters, inbox).toCompletableFuture();
        try {
            return new LocalClient(await(opening, deadlineNanos + CANCEL_DELAY.toNanos()), inbox);
        } catch (TimeoutException late) {
            var _ = opening.thenAccept(LocalSession::close);
            throw new PostgresError(SqlState.CANNOT_CONNECT_NOW, "no session could be opened in time");
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof PostgresError refusal
                    ? refusal
                    : new PostgresError(
                            SqlState.CANNOT_CONNECT_NOW, "no session could be opened: " + failed.getCause());
        }
    }

    /** Executes statements whose results are small; see {@link #execute(List, long, ResultSpace)}. */
    public TransactionEnd execute(List<SqlWithParameters> statements, long deadlineNanos) {
        return execute(statements, deadlineNanos, ownMemory());
    }

    /**
     * Executes statements as one pipeline with one Sync, and cancels them at the deadline. Returns a few seconds later at most.
     */
    public TransactionEnd execute(List<SqlWithParameters> statements, long deadlineNanos, ResultSpace memory) {
        Buffer messages = Buffer.buffer();
        statements.forEach(
                statement -> messages.appendBuffer(FrontendMessage.run(statement.sql(), statement.parameters())));
        return awaitAnswer(send(messages.appendBuffer(FrontendMessage.SYNC), memory), deadlineNanos);
    }

    /**
     * Executes one statement and keeps the rows that fit the limit. It runs to its end, because any row may have an effect.
     *
     * @param isUnwanted asked regularly; once it is true, the statement is cancelled
     */
    public TransactionEnd execute(String sql, RowLimit limit, BooleanSupplier isUnwanted) {
        Buffer messages = FrontendMessage.run(sql, List.of()).appendBuffer(FrontendMessage.SYNC);
        Future<TransactionEnd> answer = send(messages, new AnswerReader(limit));
        awaitUnless(answer, isUnwanted);
        // PostgreSQL ignores a cancel that arrives before the statement, so it is repeated.
        long graceEnd = System.nanoTime() + GRACE.toNanos();
        awaitUnless(answer, () -> {
            cancel();
            return System.nanoTime() - graceEnd > 0;
        });
        return answer.isDone() ? answer.resultNow() : abandon();
    }

    private static void awaitUnless(Future<TransactionEnd> answer, BooleanSupplier condition) {
        while (!answer.isDone() && !Thread.currentThread().isInterrupted() && !condition.getAsBoolean()) {
            try {
                TransactionEnd _ = await(answer, System.nanoTime() + CANCEL_CHECK_INTERVAL.toNanos());
            } catch (TimeoutException | ExecutionException _) {
                // The condition is checked again.
            }
        }
    }

    /** The node whose PostgreSQL gave the latest answer; null if there is none. */
    public @Nullable NodeId answeredBy() {
        return session.answeredBy();
    }

    /** Whether a transaction block was open, or had failed, after the latest answer. */
    public boolean isInBlock() {
        return inbox.isInBlock;
    }

    /** Executes a text by the simple protocol, and cancels it at the deadline. */
    public TransactionEnd query(String sql, long deadlineNanos) {
        return awaitAnswer(start(sql), deadlineNanos);
    }

    /** Sends a text by the simple protocol without waiting. The future never fails; no other request may be sent until it completes. */
    public CompletableFuture<TransactionEnd> start(String sql) {
        return send(FrontendMessage.query(Messages.raw(sql)), ownMemory());
    }

    /** Whether the session is open and no cancel request can disturb it. */
    public boolean isReusable() {
        return !wasCancelled && !inbox.isClosed;
    }

    @Override
    public void close() {
        inbox.isClosed = true;
        session.close();
    }

    private CompletableFuture<TransactionEnd> send(Buffer messages, ResultSpace memory) {
        return send(messages, new AnswerReader(memory, this::cancel));
    }

    private CompletableFuture<TransactionEnd> send(Buffer messages, AnswerReader reader) {
        inbox.reader = reader;
        if (inbox.isClosed) { // Checked after the reader is set, so that a concurrent end of the session is not missed.
            return CompletableFuture.completedFuture(new TransactionEnd.Failed(
                    ErrorFields.error(SqlState.CANNOT_CONNECT_NOW, "the session ended before the request was sent"),
                    0));
        }
        session.send(messages);
        return reader.answer();
    }

    private TransactionEnd awaitAnswer(Future<TransactionEnd> answer, long deadlineNanos) {
        try {
            try {
                return await(answer, deadlineNanos + CANCEL_DELAY.toNanos());
            } catch (TimeoutException late) {
                cancel();
                return await(answer, System.nanoTime() + GRACE.toNanos());
            }
        } catch (TimeoutException | ExecutionException e) {
            return abandon();
        }
    }

    private TransactionEnd abandon() {
        close();
        return new TransactionEnd.Unknown("the request did not end in time");
    }

    private void cancel() {
        wasCancelled = true;
        session.cancel();
    }

    /** An interrupt ends the wait like the deadline. */
    private static <T> T await(Future<T> future, long deadlineNanos) throws ExecutionException, TimeoutException {
        try {
            return future.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new TimeoutException("interrupted");
        }
    }

    private static ResultSpace ownMemory() {
        var used = new AtomicInteger();
        return bytes -> used.addAndGet(bytes) <= BYTES_MAX;
    }

    /** Passes the session's messages to the reader of the current request. */
    private static final class Inbox implements Link.Listener {
        private final Frames frames = new Frames();
        private volatile @Nullable AnswerReader reader;
        private volatile boolean isClosed;
        private volatile boolean isInBlock;
        private boolean isNextReserved;

        @Override
        public void received(Buffer bytes) {
            if (!isClosed) {
                frames.add(bytes);
            }
            while (!isClosed && frames.next(wholeBytesMax())) {
                AnswerReader current = reader;
                isNextReserved = false;
                if (frames.type() == 'Z') {
                    isInBlock = frames.firstByte() != 'I';
                }
                if (!frames.isLast() && frames.type() != 'D') {
                    if (current != null) {
                        current.overflowed();
                    }
                    closed(); // The owner closes the session when it has the answer.
                } else if (current != null && !current.answer().isDone()) {
                    current.take(frames);
                }
            }
        }

        /** Rows pass in pieces. Any other large message is collected only when its memory is reserved. */
        private int wholeBytesMax() {
            int size = frames.nextSize();
            if (size == 0 || frames.nextType() == 'D') {
                return 0;
            }
            AnswerReader current = reader;
            if (size > Frames.WHOLE_BYTES_MAX && !isNextReserved && current != null) {
                isNextReserved = size <= BYTES_MAX && current.expectLarge(size);
            }
            return isNextReserved ? size : Frames.WHOLE_BYTES_MAX;
        }

        @Override
        public void closed() {
            isClosed = true;
            AnswerReader current = reader;
            if (current != null) {
                current.closed();
            }
        }
    }
}
