package io.omnisql.node.session.backend;

import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.Messages;
import io.vertx.core.buffer.Buffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the request that has used an idempotency key. It has two digests, because each misses some honest retries: a driver may change
 * the format of a value, and PostgreSQL reads a text such as 'now' differently each time.
 *
 * @param asSent with the parameters as the client has sent them
 * @param converted with the parameters in PostgreSQL's binary format
 */
@SuppressWarnings("ArrayRecordComponent") // Only matches() compares.
record Fingerprint(byte[] asSent, byte[] converted) {
    private static final int DIGEST_BYTES = 32;

    /** The one at the end of a stored result; null if an earlier release has stored that. */
    static @Nullable Fingerprint in(byte[] stored) {
        Frames frames = Frames.of(Buffer.buffer(stored));
        Buffer last = null;
        while (frames.next(Integer.MAX_VALUE)) {
            last = frames.type() == 'D' ? Messages.body(frames.bytes()) : null;
        }
        return last == null || last.length() != 2 * DIGEST_BYTES
                ? null
                : new Fingerprint(last.getBytes(0, DIGEST_BYTES), last.getBytes(DIGEST_BYTES, last.length()));
    }

    /** The end of a stored result. It has the type of a row that no statement completes, so earlier releases skip it. */
    Buffer encode() {
        return Messages.message('D', Buffer.buffer(asSent).appendBytes(converted));
    }

    /** Whether both are known to be of the same request. */
    boolean matches(Fingerprint other) {
        return Arrays.equals(asSent, other.asSent) || Arrays.equals(converted, other.converted);
    }
}
