package io.omnisql.node.cluster.membership;

import io.omnisql.node.log.replica.ReplicaLoop;
import io.omnisql.omnipaxos.Status;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/** Reads the status of a replica that has started, and waits until it meets a condition. Thread-safe. */
public final class StatusWatch {
    /** Polls as well, because no event reports that a follower has learned of another leader. */
    private static final long CHECK_MILLIS = 10;

    private final ReplicaLoop loop;

    /** Watches this replica. */
    public StatusWatch(ReplicaLoop loop) {
        this.loop = loop;
    }

    /** The status after the last protocol step. */
    public Status current() {
        return Objects.requireNonNull(loop.status(), "The replica has not started");
    }

    /** Reports a change of role, ballot or configuration, and wakes the waiting threads. */
    public synchronized void changed() {
        notifyAll();
    }

    /** Returns the first status that meets the condition; empty after the timeout. */
    public synchronized Optional<Status> await(Predicate<Status> condition, Duration timeout)
            throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (System.nanoTime() - deadline < 0) {
            Status status = current();
            if (condition.test(status)) {
                return Optional.of(status);
            }
            wait(CHECK_MILLIS);
        }
        return Optional.empty();
    }
}
