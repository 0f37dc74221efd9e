package io.omnisql.node.cluster.transport;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/**
 * Logs each reason for refusing a peer once, not at each attempt. Logs at most {@link #REASONS_MAX} warnings a minute, so an
 * unknown client can neither fill the log nor suppress other warnings for long. Thread-safe.
 */
final class OnceLog {
    private static final Logger LOG = Logger.getLogger(OnceLog.class);
    private static final int REASONS_MAX = 1_000;
    private static final long FULL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Set<Refusal> logged = ConcurrentHashMap.newKeySet();
    private volatile long clearedNanos = System.nanoTime();

    private record Refusal(String peer, String reason) {}

    /** Returns true when the warning was logged now. */
    boolean warn(String peer, String reason) {
        if (logged.size() >= REASONS_MAX && System.nanoTime() - clearedNanos > FULL_NANOS) {
            clearedNanos = System.nanoTime();
            logged.clear();
        }
        if (logged.size() >= REASONS_MAX || !logged.add(new Refusal(peer, reason))) {
            return false;
        }
        LOG.warnf("Peer link refused: peer=%s reason=%s", peer, reason);
        return true;
    }

    /** Forgets the refusals of a peer that has connected successfully: its next refusal is logged again. */
    void forget(String peer) {
        logged.removeIf(refusal -> refusal.peer().equals(peer));
    }
}
