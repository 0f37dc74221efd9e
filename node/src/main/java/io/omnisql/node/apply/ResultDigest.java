package io.omnisql.node.apply;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * 64-bit hashes of the results of statements. They are equal on all replicas whose data agree. The order of rows, object ids and the texts
 * of messages do not count.
 */
public final class ResultDigest {
    /** The digest of a command that is not executed because it was executed before. */
    static final long DUPLICATE = 0x64_75_70_6C_69_63_61_74L;

    /** The digest of every failed command. If several rows are wrong, each replica may report another one. */
    static final long FAILED = 0x66_61_69_6C_65_64_21_21L;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long START = 0x9E3779B97F4A7C15L;
    private static final long FACTOR = 0xD6E8FEB86659FD93L;

    private ResultDigest() {}

    /** Hash of a range of bytes; {@code until} is exclusive. */
    public static long hash(byte[] bytes, int from, int until) {
        long hash = START + (until - from);
        int at = from;
        for (; at + Long.BYTES <= until; at += Long.BYTES) {
            hash = mix(hash, (long) LONGS.get(bytes, at));
        }
        long tail = 0;
        for (; at < until; at++) {
            tail = (tail << Byte.SIZE) | (bytes[at] & 0xFF);
        }
        return mix(hash, tail);
    }

    /** Hash of a text. */
    public static long hash(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return hash(bytes, 0, bytes.length);
    }

    /** Combines a hash with the next value. */
    static long mix(long hash, long next) {
        long mixed = (hash ^ next) * FACTOR;
        mixed ^= mixed >>> 32;
        mixed *= FACTOR;
        return mixed ^ (mixed >>> 29);
    }

    /** The rolling digest after these commands. */
    static long roll(long rolling, List<CommandOutcome> executed) {
        long digest = rolling;
        for (CommandOutcome outcome : executed) {
            digest = roll(digest, outcome.slot(), outcome.digest());
        }
        return digest;
    }

    /** The rolling digest after one more entry. */
    static long roll(long rolling, long slot, long entry) {
        return mix(mix(rolling, slot), entry);
    }
}
