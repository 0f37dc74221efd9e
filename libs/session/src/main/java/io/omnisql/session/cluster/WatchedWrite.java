package io.omnisql.session.cluster;

import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * Tells the outcome of a write whose answer was lost with the primary. The write's own transaction must call {@code
 * pg_logical_emit_message(true, PREFIX, content)}. The content has the ASCII bytes of {@link #id}, and then a result, or {@link
 * #TOP_LEVEL}, which a subtransaction must use. Thread-safe.
 */
public interface WatchedWrite extends AutoCloseable {
    /** The prefix of the node's messages in the WAL. */
    String PREFIX = "omnisql";

    /** The length of an id. */
    int ID_CHARS = 32;

    /** Precedes the decimal id of the top-level transaction, which the commit record has. No result begins with it. */
    String TOP_LEVEL = "#";

    /** Maximum size of a message's content; the node ignores larger messages. */
    int CONTENT_BYTES_MAX = 64 << 10;

    /** A value for {@link #id}. */
    static String newId() {
        return UUID.randomUUID().toString().replace("-", "");
    }

    /** Random hexadecimal digits. They are a secret: a client that knows them can forge the outcome. */
    String id();

    /** Completes when the log shows the outcome. It may never complete, so the caller sets the deadline. */
    CompletionStage<Outcome> outcome();

    /** Stops watching. Must be called for every write. */
    @Override
    void close();

    /** What the log says about a write. */
    sealed interface Outcome {
        /** The commit is decided, and shown at this applied index. The result is the content of its last message, after the id. */
        record Committed(ByteBuffer result, long index) implements Outcome {}

        /** A later term has begun without the commit, so the write certainly had no effect. */
        record RolledBack() implements Outcome {}

        /** This node has skipped entries of the log, or stops. */
        record Unknown() implements Outcome {}
    }
}
