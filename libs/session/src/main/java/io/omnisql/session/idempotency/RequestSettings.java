package io.omnisql.session.idempotency;

import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The role, the search path and the custom settings with which a keyed request begins. They decide whose rows it writes.
 *
 * @param values by the digests of their names. Two sessions may know different names, because PostgreSQL has no list of custom settings
 * @param isComplete false if the session may have settings whose names the node does not know
 */
record RequestSettings(Map<Buffer, Value> values, boolean isComplete) {
    /** The length of the digest of a name or a value. */
    static final int DIGEST_BYTES = 16;

    private static final int ENTRY_BYTES = 2 * DIGEST_BYTES + 1;

    /** How a value compares with another session's. The order is stored. */
    enum Kind {
        /** The other session must have it too. */
        OWN,
        /** A session that does not know the name has this value. */
        DEFAULT,
        /** It equals any value. */
        IGNORED
    }

    /** The digest of one setting's value. */
    record Value(Kind kind, Buffer digest) {
        static final Value IGNORED = new Value(Kind.IGNORED, Buffer.buffer(new byte[DIGEST_BYTES]));
    }

    /** Reads what {@link #encode} has made; null if these are other bytes. */
    static @Nullable RequestSettings decode(Buffer bytes) {
        if (bytes.length() % ENTRY_BYTES != 1) {
            return null;
        }
        Map<Buffer, Value> values = new HashMap<>();
        for (int at = 1; at < bytes.length(); at += ENTRY_BYTES) {
            int kind = bytes.getUnsignedByte(at + DIGEST_BYTES);
            if (kind >= Kind.values().length) {
                return null;
            }
            values.put(
                    bytes.getBuffer(at, at + DIGEST_BYTES),
                    new Value(Kind.values()[kind], bytes.getBuffer(at + DIGEST_BYTES + 1, at + ENTRY_BYTES)));
        }
        return new RequestSettings(values, bytes.getByte(0) != 0);
    }

    @SuppressWarnings("EnumOrdinal")
    Buffer encode() {
        Buffer bytes = Buffer.buffer().appendByte((byte) (isComplete ? 1 : 0));
        values.forEach((name, value) ->
                bytes.appendBuffer(name).appendByte((byte) value.kind.ordinal()).appendBuffer(value.digest));
        return bytes;
    }

    /** Whether no known setting differs. */
    boolean matches(RequestSettings other) {
        return Stream.concat(values.keySet().stream(), other.values.keySet().stream())
                .allMatch(name -> matches(values.get(name), other.values.get(name)));
    }

    private static boolean matches(@Nullable Value one, @Nullable Value other) {
        if (one == null || other == null) {
            return Stream.of(one, other).noneMatch(known -> known != null && known.kind == Kind.OWN);
        }
        return one.kind == Kind.IGNORED || other.kind == Kind.IGNORED || one.digest.equals(other.digest);
    }
}
