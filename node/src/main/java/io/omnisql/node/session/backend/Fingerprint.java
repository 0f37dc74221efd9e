package io.omnisql.node.session.backend;

import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.Messages;
import io.vertx.core.buffer.Buffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Identifies the request that has used an idempotency key. */
record Fingerprint(Digests content, RequestSettings settings) {
    private static final int DIGEST_BYTES = 32;

    /**
     * Two digests of the statements and their values, because each misses some honest retries: a driver may change the format of a value,
     * and PostgreSQL reads a text such as 'now' differently each time.
     *
     * @param asSent with the parameters as the client has sent them
     * @param converted with the parameters in PostgreSQL's binary format
     */
    @SuppressWarnings("ArrayRecordComponent") // Only matches() compares.
    record Digests(byte[] asSent, byte[] converted) {
        private boolean matches(Digests other) {
            return Arrays.equals(asSent, other.asSent) || Arrays.equals(converted, other.converted);
        }
    }

    /** The one at the end of a stored result; null if an earlier release has stored that. */
    static @Nullable Fingerprint in(byte[] stored) {
        Frames frames = Frames.of(Buffer.buffer(stored));
        Buffer last = null;
        while (frames.next(Integer.MAX_VALUE)) {
            last = frames.type() == 'D' ? Messages.body(frames.bytes()) : null;
        }
        if (last == null || last.length() < 2 * DIGEST_BYTES) {
            return null;
        }
        var content = new Digests(last.getBytes(0, DIGEST_BYTES), last.getBytes(DIGEST_BYTES, 2 * DIGEST_BYTES));
        RequestSettings settings = RequestSettings.decode(last.getBuffer(2 * DIGEST_BYTES, last.length()));
        return settings == null ? null : new Fingerprint(content, settings);
    }

    /** The end of a stored result. It has the type of a row that no statement completes, so earlier releases skip it. */
    Buffer encode() {
        return Messages.message(
                'D',
                Buffer.buffer(content.asSent).appendBytes(content.converted).appendBuffer(settings.encode()));
    }

    /** Whether both have the same content, and no known setting differs. */
    boolean matches(Fingerprint other) {
        return content.matches(other.content) && settings.matches(other.settings);
    }
}
