package io.omnisql.node.replication.role;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * How well a member would serve as the leader.
 *
 * @param links the number of other members that answer its heartbeats
 * @param flush the median of its log's latest flushes; zero if it has had too few
 * @param hasResigned whether it has lately handed the leadership over because of its disk
 */
public record Fitness(int links, Duration flush, boolean hasResigned) {
    /** The length of its encoding. */
    public static final int BYTES = 2 + Integer.BYTES;

    /** Writes {@link #BYTES} bytes. */
    public void encode(ByteBuffer out) {
        long micros = Math.min(TimeUnit.MICROSECONDS.convert(flush), Integer.MAX_VALUE);
        out.put((byte) links).put((byte) (hasResigned ? 1 : 0)).putInt((int) micros);
    }

    /** Reads what {@link #encode} has written. */
    public static Fitness decode(ByteBuffer in) {
        int links = Byte.toUnsignedInt(in.get());
        boolean hasResigned = in.get() != 0;
        return new Fitness(links, Duration.ofNanos(TimeUnit.MICROSECONDS.toNanos(in.getInt())), hasResigned);
    }
}
