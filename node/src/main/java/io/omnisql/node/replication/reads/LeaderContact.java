package io.omnisql.node.replication.reads;

import io.omnisql.omnipaxos.Status;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Knows whether this member reaches a leader with a majority. A read index proves that, and so does a newly decided entry while the leader
 * answers heartbeats. A replaced leader answers them too, and entries also arrive at a member that cannot send. One thread calls {@link
 * #tick}; any thread may call the other methods.
 */
public final class LeaderContact {
    /** An idle member asks for a read index after this time without a proof. */
    private static final long QUIET_NANOS = Duration.ofSeconds(1).toNanos();

    private static final long RETRY_NANOS = Duration.ofMillis(400).toNanos();

    /** A longer time between two ticks is a pause of this process, which says nothing about the leader. */
    private static final long TICK_NANOS_MAX = Duration.ofSeconds(1).toNanos();

    private static final Duration PATIENCE_MIN = Duration.ofSeconds(8);

    /** Twice as many as the replacement of a silent leader takes, unless the timeout has adapted. */
    private static final int ELECTION_TIMEOUTS = 6;

    private final long patienceNanos;
    private final Runnable askForReadIndex;
    private final AtomicBoolean hasReadIndex = new AtomicBoolean();
    private volatile boolean isLost;
    private long decidedIndex;
    private long tickNanos;
    private long askedNanos;
    private long unprovenNanos;

    /** {@code askForReadIndex} must not block. */
    public LeaderContact(Duration electionTimeout, Runnable askForReadIndex, long nowNanos) {
        this.patienceNanos = patience(electionTimeout).toNanos();
        this.askForReadIndex = askForReadIndex;
        this.tickNanos = nowNanos;
        this.askedNanos = nowNanos;
    }

    /** How long a leader may be missing, so that an ordinary failover goes unnoticed. */
    public static Duration patience(Duration electionTimeout) {
        Duration elections = electionTimeout.multipliedBy(ELECTION_TIMEOUTS);
        return elections.compareTo(PATIENCE_MIN) > 0 ? elections : PATIENCE_MIN;
    }

    /** A request of this node has got its read index. */
    public void confirmed() {
        hasReadIndex.set(true);
    }

    /** Whether the member has been without a proof for longer than its {@link #patience}. */
    public boolean isLost() {
        return isLost;
    }

    /** Must run at least once a second. Returns whether {@link #isLost} has changed. A node that is no member needs no proof. */
    public boolean tick(Status status, long nowNanos) {
        boolean isProven = hasReadIndex.getAndSet(false)
                || (status.decidedIndex() > decidedIndex && reachesLeader(status))
                || status.role() == Status.Role.LEARNER;
        unprovenNanos = isProven ? 0 : unprovenNanos + Math.min(nowNanos - tickNanos, TICK_NANOS_MAX);
        decidedIndex = status.decidedIndex();
        tickNanos = nowNanos;
        if (unprovenNanos >= QUIET_NANOS && nowNanos - askedNanos >= RETRY_NANOS) {
            askedNanos = nowNanos;
            askForReadIndex.run();
        }
        boolean wasLost = isLost;
        isLost = unprovenNanos >= QUIET_NANOS + patienceNanos;
        return isLost != wasLost;
    }

    private static boolean reachesLeader(Status status) {
        return status.role() == Status.Role.LEADER
                || status.peers().stream()
                        .anyMatch(peer -> peer.connected() && peer.node().equals(status.leader()));
    }
}
