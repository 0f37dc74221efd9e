package io.omnisql.node.apply;

import io.omnisql.node.sql.CommandCodec;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The log's decision about a command that takes too long: it may take effect, or it has no effect on any node. If a slot has several
 * resolutions, the first valid one counts.
 *
 * @param slot the slot of the command
 */
record Resolution(long slot, Decision decision) {
    private static final int BYTES = 1 + Long.BYTES + 1;

    /** The decision. */
    enum Decision {
        /** It is executed to its end. */
        CONTINUE(0),
        /**
         * It has no effect. Void if the members changed between the command's slot and the resolution: the members that voted are then not
         * those that may have reported the effect to a client.
         */
        CANCEL(1),
        /**
         * Like {@link #CANCEL}, but valid even if the members changed. An administrator orders it, and must be sure that no former member
         * has reported the effect.
         */
        CANCEL_ANYWAY(2);

        private final byte code;

        Decision(int code) {
            this.code = (byte) code;
        }

        private static @Nullable Decision of(byte code) {
            for (Decision decision : values()) {
                if (decision.code == code) {
                    return decision;
                }
            }
            return null;
        }
    }

    /** Encodes a log entry. Its first byte distinguishes it from a command. */
    byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .put(CommandCodec.RESOLUTION)
                .putLong(slot)
                .put(decision.code)
                .array();
    }

    /** Decodes a log entry; null if it is a command or unknown to this node. */
    static @Nullable Resolution of(byte[] entry) {
        if (entry.length != BYTES || entry[0] != CommandCodec.RESOLUTION) {
            return null;
        }
        var in = ByteBuffer.wrap(entry, 1, BYTES - 1);
        long slot = in.getLong();
        Decision decision = Decision.of(in.get());
        return decision == null ? null : new Resolution(slot, decision);
    }
}
