package io.omnisql.node.api.admin;

import io.omnisql.omnipaxos.Status;
import java.time.Duration;

/**
 * Whether a node has had contact with its cluster since its start. A restarted pod has a new address, which its peers find only when
 * their DNS forgets the old one. If it were ready before that, Kubernetes could evict the next member and so stop the writes.
 */
final class FirstContact {
    /** The DNS of Kubernetes keeps an answer for 30 seconds. */
    static final Duration WAIT_MAX = Duration.ofSeconds(40);

    private final long startNanos;
    private boolean isMade;

    FirstContact(long startNanos) {
        this.startNanos = startNanos;
    }

    /**
     * Once true, this stays true. The node waits neither for peers that it cannot reach, nor for a leader without a majority.
     *
     * @param reached the number of other members to which this node has connected
     * @param reachedBack how many of them have connected to this node
     */
    synchronized boolean isMade(int members, int reached, int reachedBack, Status.Phase phase, long nowNanos) {
        boolean expectsLeader = reached + 1 > members / 2;
        isMade |= reachedBack == reached && (phase == Status.Phase.ACCEPT || !expectsLeader);
        return isSettled(nowNanos);
    }

    /** Whether contact was made earlier, or the time is over. Only this counts until the node knows which peers it can reach. */
    synchronized boolean isSettled(long nowNanos) {
        return isMade || nowNanos - startNanos >= WAIT_MAX.toNanos();
    }
}
