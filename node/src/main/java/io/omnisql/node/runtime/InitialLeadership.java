package io.omnisql.node.runtime;

import io.omnisql.node.replica.ReplicaLoop;
import io.omnisql.omnipaxos.Status;
import io.vertx.core.Vertx;
import java.time.Duration;

/**
 * Makes the node that {@code omnisql.cluster.initial-leader} names the leader of a new cluster. Priorities alone do not ensure this:
 * they only decide between nodes that start an election at the same moment, so the node that starts first could win.
 */
final class InitialLeadership {
    private static final long CHECK_MILLIS = 1_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int ATTEMPTS_MAX = 3;

    /**
     * After it has led for this many checks, the node no longer claims the leadership: a later loss has a reason. Before that, nodes
     * that start at different moments often replace each other as leader within a second.
     */
    private static final int SETTLED_CHECKS = 5;

    private final Vertx vertx;
    private final ReplicaLoop loop;
    private final long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
    private int attempts;
    private int checksAsLeader;

    private InitialLeadership(Vertx vertx, ReplicaLoop loop) {
        this.vertx = vertx;
        this.loop = loop;
    }

    /** The next action of this node. */
    enum Step {
        WAIT,
        CLAIM,
        LEADING
    }

    /**
     * Checks every second, for at most one minute, which node leads, and takes over the leadership at most three times. Ends when this
     * node has led for five checks.
     */
    static void claim(Vertx vertx, ReplicaLoop loop) {
        var claim = new InitialLeadership(vertx, loop);
        vertx.setPeriodic(CHECK_MILLIS, claim::check);
    }

    private void check(long timer) {
        Status status = loop.status();
        if (loop.hasEnded() || System.nanoTime() - deadlineNanos >= 0 || attempts >= ATTEMPTS_MAX) {
            vertx.cancelTimer(timer);
            return;
        }
        switch (status == null ? Step.WAIT : step(status)) {
            case WAIT -> {}
            case CLAIM -> attempts += loop.tryBecomeLeader() ? 1 : 0;
            case LEADING -> led(timer);
        }
    }

    private void led(long timer) {
        checksAsLeader++;
        if (checksAsLeader >= SETTLED_CHECKS) {
            vertx.cancelTimer(timer);
        }
    }

    /**
     * Takes over only from a leader in the accept phase: before that phase no quorum follows the leader. A node that is not connected
     * to a quorum must not try: it would depose a working leader and could not lead itself. In a partial partition that would stop all
     * writes.
     */
    static Step step(Status status) {
        if (status.isLeading()) {
            return Step.LEADING;
        }
        boolean isOtherNodeLeader = status.leader() != null
                && !status.node().equals(status.leader())
                && status.phase() == Status.Phase.ACCEPT;
        long connected =
                1 + status.peers().stream().filter(Status.Peer::connected).count();
        return isOtherNodeLeader && connected >= status.configuration().quorum().prepare() ? Step.CLAIM : Step.WAIT;
    }
}
