package io.omnisql.session.idempotency;

import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.Messages;
import io.vertx.core.buffer.Buffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the request that has used an idempotency key.
 *
 * @param content see {@link RequestContent#digest}
 */
@SuppressWarnings("ArrayRecordComponent") // Only matches() compares.
record Fingerprint(byte[] content, RequestSettings settings) {
    private static final int DIGEST_BYTES = 32;

    /** The stored format has two digests before the settings. Only the first one is read. */
    private static final int SETTINGS_OFFSET = 2 * DIGEST_BYTES;

    /** The one at the end of a stored result; null if an earlier release has stored that. */
    static @Nullable Fingerprint in(byte[] stored) {
        Frames frames = Frames.of(Buffer.buffer(stored));
        Buffer last = null;
        while (frames.next(Integer.MAX_VALUE)) {
            last = frames.type() == 'D' ? Messages.body(frames.bytes()) : null;
        }
        if (last == null || last.length() < SETTINGS_OFFSET) {
            return null;
        }
        RequestSettings settings = RequestSettings.decode(last.getBuffer(SETTINGS_OFFSET, last.length()));
        return settings == null ? null : new Fingerprint(last.getBytes(0, DIGEST_BYTES), settings);
    }

    /** The end of a stored result. It has the type of a row that no statement completes. */
    Buffer encode() {
        return Messages.message('D', Buffer.buffer(content).appendBytes(content).appendBuffer(settings.encode()));
    }

    /** Whether both have the same content, and no known setting differs. */
    boolean matches(Fingerprint other) {
        return Arrays.equals(content, other.content) && settings.matches(other.settings);
    }
}
