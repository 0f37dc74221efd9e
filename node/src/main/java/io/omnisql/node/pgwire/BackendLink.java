package io.omnisql.node.pgwire;

import io.omnisql.node.pgprotocol.BackendDecoder;
import io.omnisql.node.pgprotocol.BackendMessage.ParameterStatus;
import io.omnisql.node.pgprotocol.FrameSplitter;
import io.omnisql.node.pgprotocol.FrontendEncoder;
import io.omnisql.node.pgprotocol.FrontendMessage;
import io.omnisql.node.pgprotocol.FrontendMessage.Terminate;
import io.omnisql.node.pgprotocol.Piece;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A connection to a PostgreSQL session, on this node or on the leader. Sends messages and passes each answer to the {@link Reply} that
 * waits for it. Follows the protocol rule that PostgreSQL skips all messages between an error and the next Sync. Event loop only.
 */
final class BackendLink {
    /** Messages with rows and COPY data are passed on in parts. All other messages of PostgreSQL are small. */
    private static final String PASSING_TYPES = "Dd";

    private static final int MESSAGE_BYTES_MAX = 64 << 20;
    private static final byte[] COPY_FAIL = FrontendEncoder.encode(new FrontendMessage.CopyFail(
            "COPY FROM STDIN is not possible in this context: send it as a statement of its own"));
    private static final byte[] FLUSH = FrontendEncoder.encode(new FrontendMessage.Flush());

    private final NetSocket socket;
    private final ChunkedOutput output;
    private final Listener listener;
    private final boolean isReader;
    private final FrameSplitter splitter = FrameSplitter.ofBackend(MESSAGE_BYTES_MAX, PASSING_TYPES);
    private final ArrayDeque<Reply> owed = new ArrayDeque<>();
    private final List<Promise<Void>> drained = new ArrayList<>();
    private final Map<String, ByteBuffer> heldSettings = new LinkedHashMap<>();
    private boolean holdsSettings;
    private boolean skipsUntilSync;
    private boolean isUnitOpen;
    private boolean isClosed;
    private boolean hasBackslashEscapes;
    private long unnamedReplacements;

    /** Receives the messages that do not answer a request. */
    interface Listener {
        /** A notification, a changed setting, or a notice or error that answers no request. It goes to the client at once. */
        void unasked(ByteBuffer message);

        /** A reported setting has changed. {@link #unasked} has already got the message, unless it is held back. */
        void parameterStatus(String name, String value);

        /** All bytes that have arrived are handled. */
        void chunkEnded();
    }

    /** @param isReader whether this node is a read replica and must report itself to the client as one */
    BackendLink(NetSocket socket, Listener listener, boolean isReader) {
        this.isReader = isReader;
        this.socket = socket;
        this.output = new ChunkedOutput(socket);
        this.listener = listener;
    }

    /** Sends bytes that need no {@link Reply}, for example COPY data. */
    void sendPlain(ByteBuffer bytes) {
        output.add(bytes);
    }

    /** Sends one message; {@code reply} gets its answer. After an error, messages before the next Sync are skipped instead of sent. */
    void send(ByteBuffer message, Reply reply) {
        if (isClosed) {
            reply.lost();
            return;
        }
        if (skipsUntilSync && reply.kind() != Reply.Kind.SYNC) {
            reply.skipped();
            return;
        }
        skipsUntilSync = false;
        switch (reply.kind()) {
            case SYNC -> isUnitOpen = false;
            case QUERY -> unnamedReplaced();
            case PARSE, BIND, CLOSE, DESCRIBE, EXECUTE -> isUnitOpen = true;
            case UNSENT -> throw new IllegalArgumentException("This reply belongs to no message");
        }
        output.add(message);
        owed.add(reply);
    }

    /**
     * Runs {@code answer}, which answers a message in PostgreSQL's place, when PostgreSQL has answered all earlier messages. Does not run it
     * if one of them fails before the next Sync.
     */
    void answerInOrder(Runnable answer) {
        if (skipsUntilSync) {
            return;
        }
        if (owed.isEmpty()) {
            answer.run();
        } else {
            owed.add(new HiddenReply(Reply.Kind.UNSENT) {
                @Override
                void completed() {
                    answer.run();
                }
            });
        }
    }

    void send(FrontendMessage message, Reply reply) {
        send(ByteBuffer.wrap(FrontendEncoder.encode(message)), reply);
    }

    /** Prepares an empty statement, so that a following DEALLOCATE finds the name. */
    void prepareEmpty(String name) {
        sendHidden(new FrontendMessage.Parse(name, "", List.of()), Reply.Kind.PARSE);
    }

    void closeStatement(String name) {
        sendHidden(new FrontendMessage.Close(FrontendMessage.Target.STATEMENT, name), Reply.Kind.CLOSE);
    }

    private void sendHidden(FrontendMessage message, Reply.Kind kind) {
        boolean needsSync = !isUnitOpen && !skipsUntilSync;
        send(message, new HiddenReply(kind));
        if (needsSync) {
            send(new FrontendMessage.Sync(), new HiddenReply(Reply.Kind.SYNC));
        }
        flush();
    }

    /**
     * Holds back the reports of changed settings until {@link #reportSettings}. PostgreSQL reports them before each ReadyForQuery, also before
     * those that only the node gets. The client must not see values that have ended by the time of its own.
     */
    void holdSettings() {
        holdsSettings = true;
    }

    /** Reports the last value of each setting that has changed since {@link #holdSettings}. */
    void reportSettings() {
        holdsSettings = false;
        heldSettings.values().forEach(listener::unasked);
        heldSettings.clear();
    }

    /** Asks PostgreSQL to send the answers that it has buffered. */
    void requestFlush() {
        output.add(FLUSH);
    }

    /** Completes when PostgreSQL has answered all messages. Sends a Flush to make it answer now. */
    Future<Void> drain() {
        if (owed.isEmpty()) {
            return Future.succeededFuture();
        }
        requestFlush();
        output.flush();
        Promise<Void> promise = Promise.promise();
        drained.add(promise);
        return promise.future();
    }

    boolean owesNothing() {
        return owed.isEmpty();
    }

    /** Whether PostgreSQL has got messages of the extended query protocol without a following Sync. */
    boolean isUnitOpen() {
        return isUnitOpen;
    }

    /**
     * Whether {@code standard_conforming_strings} is off. PostgreSQL reports a change before ReadyForQuery, so the answer is certain only while
     * no unit is open.
     */
    boolean hasBackslashEscapes() {
        return hasBackslashEscapes;
    }

    /** A simple query has dropped the unnamed statement, or the node has prepared one of its own. */
    void unnamedReplaced() {
        unnamedReplacements++;
    }

    /** How often that has happened. The client does not know of the node's own statements. */
    long unnamedReplacements() {
        return unnamedReplacements;
    }

    boolean skipsUntilSync() {
        return skipsUntilSync;
    }

    void flush() {
        output.flush();
    }

    NetSocket socket() {
        return socket;
    }

    /** Handles bytes from PostgreSQL. */
    void received(Buffer chunk) {
        splitter.push(chunk.getBytes());
        for (Piece piece = splitter.next(); piece != null; piece = splitter.next()) {
            switch (piece) {
                case Piece.Frame frame -> frame(frame);
                case Piece.Passing passing -> rows(passing.bytes());
                case Piece.Oversized ignored -> throw new IllegalStateException("Only clients' messages are skipped");
            }
        }
        if (owed.isEmpty() && !drained.isEmpty()) {
            List<Promise<Void>> waiting = List.copyOf(drained);
            drained.clear();
            waiting.forEach(Promise::complete);
        }
        listener.chunkEnded();
    }

    /** Ends PostgreSQL's session and closes the connection. */
    void terminate() {
        sendPlain(ByteBuffer.wrap(FrontendEncoder.encode(new Terminate())));
        flush();
        socket.close();
    }

    boolean isClosed() {
        return isClosed;
    }

    /** The connection is closed: all outstanding and future replies are lost. */
    void closed() {
        isClosed = true;
        List<Reply> unanswered = List.copyOf(owed);
        owed.clear();
        unanswered.forEach(Reply::lost);
    }

    private void rows(ByteBuffer bytes) {
        Reply head = owed.peek();
        if (head != null) {
            head.passing(bytes);
        }
    }

    private void frame(Piece.Frame frame) {
        Reply head = owed.peek();
        switch (frame.type()) {
            case 'S' -> parameterStatus(frame);
            case 'A' -> listener.unasked(frame.bytes());
            case 'G' -> copyIn(frame, head);
            case 'E' -> error(frame, head);
            default -> {
                if (head == null) {
                    listener.unasked(frame.bytes());
                } else {
                    answer(frame, head);
                }
            }
        }
    }

    /** PostgreSQL ignores a Sync that arrives before the COPY data. The client sends another Sync after the data. */
    @SuppressWarnings("ReferenceEquality") // Identity is meant, not equality.
    private void copyIn(Piece.Frame frame, @Nullable Reply head) {
        if (head != null && head.takesCopyData(frame)) {
            owed.removeIf(reply -> reply != head && reply.kind() == Reply.Kind.SYNC);
        } else {
            output.add(COPY_FAIL); // Its error comes back as the statement's result.
        }
    }

    private void parameterStatus(Piece.Frame frame) {
        var status = (ParameterStatus) BackendDecoder.UTF_8.decode(frame.type(), frame.body());
        if (status.name().equals("standard_conforming_strings")) {
            hasBackslashEscapes = status.value().equals("off");
        }
        ByteBuffer report = ReportedSettings.forClient(status, frame.bytes(), isReader);
        if (holdsSettings) {
            heldSettings.put(status.name(), report);
        } else {
            listener.unasked(report);
        }
        listener.parameterStatus(status.name(), status.value());
    }

    private void answer(Piece.Frame frame, Reply head) {
        boolean isLast = head.kind().isLast(frame.type());
        if (isLast) {
            owed.remove();
        }
        head.frame(frame);
        if (isLast) {
            head.completed();
            completeUnsent();
        }
    }

    private void completeUnsent() {
        while (!owed.isEmpty() && owed.element().kind() == Reply.Kind.UNSENT) {
            owed.remove().completed();
        }
    }

    private void error(Piece.Frame frame, @Nullable Reply head) {
        if (head == null) {
            listener.unasked(frame.bytes());
            return;
        }
        if (head.kind().outlivesErrors()) {
            head.failed(frame);
            return;
        }
        owed.remove();
        skipsUntilSync = true;
        List<Reply> skipped = new ArrayList<>();
        while (!owed.isEmpty() && !owed.element().kind().outlivesErrors()) {
            skipped.add(Objects.requireNonNull(owed.poll()));
        }
        if (!owed.isEmpty()) {
            skipsUntilSync = false; // The next Sync is already sent.
        }
        // In reverse order, because each reply may undo a change that was made when its message was sent.
        skipped.reversed().forEach(Reply::skipped);
        head.failed(frame);
    }
}
