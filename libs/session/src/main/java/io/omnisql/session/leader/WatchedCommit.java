package io.omnisql.session.leader;

import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.Outbox;
import io.omnisql.postgres.server.Internals;
import io.omnisql.session.cluster.WatchedWrite;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Runs one write so that its own transaction logs its id and its answer. The client's statements and the answer that it gets are
 * unchanged.
 *
 * <p>The transaction stays open until the answer is known: a Flush takes the place of the Sync, and a Query runs inside a block. A
 * FunctionCall then logs the message. It needs no plan and no prepared statement, so a client can neither see nor replace it. Outside a
 * block it also commits, like the Sync that it replaces. From PostgreSQL 18 on it does not, and a Sync follows.
 *
 * <p>A client of this node is lost with this node, so its answer can stay in memory. The FunctionCall then logs only the id, and follows
 * the Flush at once, which saves a round trip. PostgreSQL still sends the answer before it commits.
 */
final class WatchedCommit {
    /** The fixed object id of pg_logical_emit_message(boolean, text, bytea, boolean). */
    private static final int EMIT_MESSAGE = 3578;

    private static final byte[] TRANSACTIONAL = {1};
    private static final byte[] PREFIX = WatchedWrite.PREFIX.getBytes(StandardCharsets.US_ASCII);
    private static final byte[] NO_FLUSH = {0};

    private static final int RESULT_BYTES_MAX = WatchedWrite.CONTENT_BYTES_MAX - WatchedWrite.ID_CHARS - (1 << 10);

    /** Tells the node's statements from the client's, in the log and in pg_stat_activity. */
    private static final String OWN = " /* omnisql:node */";

    /** If this fails, PostgreSQL skips the Query that follows. As a Query of its own, it would not. */
    private static final Buffer BEGIN = FrontendMessage.parse("", "BEGIN" + OWN, List.of())
            .appendBuffer(FrontendMessage.bind("", List.of(), List.of(), List.of()))
            .appendBuffer(FrontendMessage.execute(""));

    /** The answer to the Close marks the end of the client's answers. */
    private static final Buffer END_MARK =
            FrontendMessage.close('P', "omnisql:none").appendBuffer(FrontendMessage.FLUSH);

    private static final String UNUSED_STATEMENT = "omnisql:commit";

    /**
     * Commits the implicit block of a pipeline. Directly after a FunctionCall, a Sync would report an idle session <b>without
     * committing</b>, because no command has begun. The Parse begins one; its text only shows in pg_stat_activity.
     */
    private static final Buffer END_OF_PIPELINE = FrontendMessage.close('S', UNUSED_STATEMENT)
            .appendBuffer(FrontendMessage.parse(UNUSED_STATEMENT, "COMMIT", List.of()))
            .appendBuffer(FrontendMessage.close('S', UNUSED_STATEMENT))
            .appendBuffer(FrontendMessage.SYNC);

    private static final Buffer NONE = Buffer.buffer(0);
    private static final Buffer COMMIT = FrontendMessage.query("COMMIT" + OWN);
    private static final Buffer ROLLBACK = FrontendMessage.query("ROLLBACK" + OWN);

    private enum Phase {
        /** The node's BEGIN runs. */
        BEGINNING,
        /** The client's statements run. */
        RUNNING,
        /** The FunctionCall runs inside a block, and the commit follows. */
        LOGGING,
        COMMITTING,
        ABORTING
    }

    private final String id;
    private final boolean pipelineOpensBlock;
    private final boolean isRelayed;
    private final Outbox toPostgres;
    private final Outbox toClient;
    private final Outbox result = new Outbox();
    /** The last ParameterStatus of each setting. The client must not see the values that only held within the node's block. */
    private final Map<String, Buffer> reports = new LinkedHashMap<>();

    private Phase phase = Phase.RUNNING;
    private boolean isQuery;
    private boolean hasSync;
    private int closes;
    private boolean hasCompleted;
    private boolean isStreaming;
    /** PostgreSQL completes the last statement of a Query only after the commit has succeeded. */
    private @Nullable Buffer lastCompletion;

    /** The answer before the commit; empty until it is complete, and if it is too large. */
    private Buffer answer = NONE;

    /** @param isRelayed whether the client is connected to another node */
    WatchedCommit(String id, PostgresVersion version, boolean isRelayed, Outbox toPostgres, Outbox toClient) {
        this.id = id;
        this.pipelineOpensBlock = Internals.of(version).pipelineOpensBlock();
        this.isRelayed = isRelayed;
        this.toPostgres = toPostgres;
        this.toClient = toClient;
    }

    /** Whether PostgreSQL has been asked to commit. */
    boolean mayHaveCommitted() {
        return isCommitting() || awaitsAnswer();
    }

    /** Whether PostgreSQL has been asked to commit, but its answer to the client's statements is still incomplete. */
    boolean awaitsAnswer() {
        return phase == Phase.RUNNING && hasSync && !isRelayed;
    }

    /** The answer for the client if the write turns out to be committed and the log does not have the answer; may be empty. */
    Buffer unloggedAnswer() {
        return hasSync && !isRelayed ? answer : NONE;
    }

    /** The memory of the answer that it keeps back. */
    long heldBytes() {
        return (long) result.size() + answer.length();
    }

    private boolean isCommitting() {
        return phase == Phase.LOGGING || phase == Phase.COMMITTING;
    }

    /** Passes on a frame of the request. */
    void request(Frames frame) {
        if (frame.type() == 'S' && phase == Phase.RUNNING) {
            hasSync = true;
            closes++;
            toPostgres.add(END_MARK);
            if (!isRelayed) {
                commitPipeline(NONE);
            }
            return;
        }
        if (frame.isFirst() && frame.type() == 'Q') {
            isQuery = true;
            phase = Phase.BEGINNING;
            toPostgres.add(BEGIN);
        }
        closes += frame.isFirst() && frame.type() == 'C' ? 1 : 0;
        frame.passTo(toPostgres);
    }

    /** Takes a frame of the answer. Returns true for the ReadyForQuery that ends the write, which the caller passes on. */
    boolean answer(Frames frame) {
        char type = frame.type();
        if (type == 'N' && !hasCompleted && phase == Phase.RUNNING) {
            frame.passTo(toClient); // A notice may report the progress of a long statement.
            return false;
        }
        if (type == 'A' && phase != Phase.COMMITTING && phase != Phase.ABORTING && result.size() == 0) {
            frame.passTo(toClient); // It has come before the transaction, and is no part of its answer.
            return false;
        }
        if (type == 'A') {
            keepLastCompletion();
        }
        if (type == 'Z') {
            return ready(frame.firstByte());
        }
        if (type == 'S' && frame.isFirst() && frame.isLast()) {
            reports.put(Messages.text(frame.bytes(), Frames.HEADER_BYTES), frame.bytes());
            return false;
        }
        if (type == 'E' && frame.isFirst()) {
            failed();
        }
        if (phase == Phase.RUNNING) {
            running(frame);
        } else if (phase == Phase.BEGINNING && type == 'C') {
            phase = Phase.RUNNING;
        } else if ("123CV".indexOf(type) < 0) {
            keep(frame);
        }
        return false;
    }

    private void running(Frames frame) {
        char type = frame.type();
        if (type == '3' && --closes == 0 && hasSync) {
            completeAnswer();
            if (isRelayed) {
                commitPipeline(answer);
            }
            phase = pipelineOpensBlock ? Phase.LOGGING : Phase.COMMITTING;
            return;
        }
        hasCompleted |= type == 'C' || type == 'I' || type == 's';
        keepLastCompletion();
        if (type == 'C' && isQuery) {
            lastCompletion = frame.bytes();
        } else {
            keep(frame);
        }
    }

    private void failed() {
        if (isCommitting()) {
            lastCompletion = null;
        } else if (phase == Phase.BEGINNING || (phase == Phase.RUNNING && !isQuery)) {
            boolean hasSentSync = pipelineOpensBlock && awaitsAnswer();
            if ((hasSync || isQuery) && !hasSentSync) {
                toPostgres.add(FrontendMessage.SYNC);
            }
            phase = Phase.ABORTING;
        }
    }

    private boolean ready(char status) {
        if (phase == Phase.LOGGING) {
            phase = Phase.COMMITTING;
        } else if (status == 'T') {
            completeAnswer();
            log(answer);
            toPostgres.add(COMMIT);
            phase = Phase.LOGGING;
        } else if (status == 'E') {
            toPostgres.add(ROLLBACK);
            phase = Phase.ABORTING;
        } else {
            keepLastCompletion();
            toClient.add(result.take());
            reports.values().forEach(toClient::add);
            return true;
        }
        return false;
    }

    private void completeAnswer() {
        if (!isStreaming) {
            Buffer kept = result.take();
            answer = kept.copy();
            result.add(kept);
            if (lastCompletion != null) {
                answer.appendBuffer(lastCompletion);
            }
        }
    }

    private void commitPipeline(Buffer logged) {
        log(logged);
        if (pipelineOpensBlock) {
            toPostgres.add(END_OF_PIPELINE);
        }
    }

    private void log(Buffer logged) {
        toPostgres.add(message(id, logged));
    }

    /** The FunctionCall that logs an id and these bytes. */
    static Buffer message(String id, Buffer logged) {
        byte[] content = Arrays.copyOf(id.getBytes(StandardCharsets.US_ASCII), id.length() + logged.length());
        logged.getBytes(content, id.length());
        return FrontendMessage.functionCall(EMIT_MESSAGE, TRANSACTIONAL, PREFIX, content, NO_FLUSH);
    }

    private void keep(Frames frame) {
        frame.passTo(result);
        streamIfLarge(!frame.isLast());
    }

    private void keepLastCompletion() {
        if (lastCompletion != null) {
            result.add(lastCompletion);
            lastCompletion = null;
            streamIfLarge(false);
        }
    }

    private void streamIfLarge(boolean isLarge) {
        isStreaming |= isLarge || result.size() > RESULT_BYTES_MAX;
        if (isStreaming) {
            toClient.add(result.take());
        }
    }
}
