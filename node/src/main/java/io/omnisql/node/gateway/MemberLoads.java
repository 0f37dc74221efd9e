package io.omnisql.node.gateway;

import io.omnisql.omnipaxos.NodeId;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * How busy each member is: the mean number of this gateway's requests that wait for it. Writes count too. So does the work of other clients,
 * because it delays the answers. Thread-safe.
 */
final class MemberLoads {
    /** A move costs a backend, so a gateway makes few. */
    static final Duration MOVE_PAUSE = Duration.ofMillis(250);

    /** The pause if the other member has less than half of the load, as after its restart. */
    static final Duration URGENT_MOVE_PAUSE = Duration.ofMillis(20);

    private static final long SAMPLE_NANOS = Duration.ofMillis(2).toNanos();

    /** The time constant of the mean. */
    private static final double MEMORY_NANOS = 1e9;

    /** A move of one busy session changes a difference by 2. */
    private static final double DIFFERENCE_MIN = 1.5;

    private static final double SHARE_MAX = 0.7;

    private final LongSupplier clock;
    private final Map<NodeId, Load> loads = new ConcurrentHashMap<>();
    private volatile long sampleNanos;
    private long moveNanos; // Guarded by this, like the means.

    private static final class Load {
        private final AtomicInteger running = new AtomicInteger();
        private double mean;
    }

    MemberLoads(LongSupplier clock) {
        this.clock = clock;
        this.sampleNanos = clock.getAsLong();
        this.moveNanos = sampleNanos;
    }

    AtomicInteger running(NodeId member) {
        return load(member).running;
    }

    synchronized double of(NodeId member) {
        return load(member).mean;
    }

    /** Updates the means, unless that was done a moment ago. Reads call it, so an idle gateway needs no timer. */
    boolean sample() {
        long now = clock.getAsLong();
        if (now - sampleNanos < SAMPLE_NANOS) {
            return false;
        }
        synchronized (this) {
            double kept = Math.exp(-Math.max(0, now - sampleNanos) / MEMORY_NANOS);
            sampleNanos = now;
            loads.values().forEach(load -> load.mean = kept * load.mean + (1 - kept) * load.running.get());
        }
        return true;
    }

    /** Counts a session as busy until the mean knows better. So sessions that begin together go to different members. */
    synchronized void assign(NodeId member) {
        load(member).mean++;
    }

    /** Returns whether a session should move now, and then counts it at the other member. */
    synchronized boolean move(NodeId from, NodeId to) {
        double here = of(from);
        double there = of(to);
        Duration pause = there < here / 2 ? URGENT_MOVE_PAUSE : MOVE_PAUSE;
        if (here - there < DIFFERENCE_MIN || there > SHARE_MAX * here || sampleNanos - moveNanos < pause.toNanos()) {
            return false;
        }
        moveNanos = sampleNanos;
        load(from).mean--;
        assign(to);
        return true;
    }

    private Load load(NodeId member) {
        return loads.computeIfAbsent(member, _ -> new Load());
    }
}
