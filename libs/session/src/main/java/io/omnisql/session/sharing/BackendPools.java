package io.omnisql.session.sharing;

import io.omnisql.session.plan.Site;
import io.omnisql.session.server.Server;
import io.vertx.core.Context;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/** The pools of a node: one for each event loop and server. Thread-safe. */
public final class BackendPools {
    /** A new node assumes for this many transactions that its clients call currval or lastval. */
    private static final int TRIAL_TRANSACTIONS = 100;

    /** Linux has no more. */
    private static final int PROCESS_IDS = 1 << 22;

    /**
     * The figures of all pools.
     *
     * @param backends those that this node's clients have now, at any server
     * @param waiting the requests and logins that wait for a backend now
     * @param started the backends that were started for clients
     * @param reused the times that a backend has passed to another client
     * @param timedOut the requests and logins that have got none in time
     * @param waited the sum of all waits for a backend, with its start or reset
     */
    public record Totals(int backends, int waiting, long started, long reused, long timedOut, Duration waited) {}

    private final ThreadLocal<Map<Object, BackendPool>> ofLoop = ThreadLocal.withInitial(HashMap::new);
    private final AtomicInteger backends = new AtomicInteger();
    private final AtomicInteger waiting = new AtomicInteger();
    private final LongAdder started = new LongAdder();
    private final LongAdder reused = new LongAdder();
    private final LongAdder timedOut = new LongAdder();
    private final LongAdder waitedNanos = new LongAdder();
    private final AtomicInteger trials = new AtomicInteger();
    private final int frequentLogins;
    private volatile boolean readsSequences;

    /** @param frequentLogins from this many equal logins a second on, each leaves its backend to the next */
    public BackendPools(int frequentLogins) {
        this.frequentLogins = frequentLogins;
    }

    int frequentLogins() {
        return frequentLogins;
    }

    /** Call it on the event loop. The pool of a former server ends with its backends. */
    BackendPool at(Context loop, Server server) {
        return ofLoop.get()
                .compute(
                        server.site() == Site.STANDBY ? server.node() : Site.LEADER,
                        (_, pool) -> pool != null && pool.server().equals(server)
                                ? pool
                                : new BackendPool(loop, server, this));
    }

    /** The figures now. */
    public Totals totals() {
        return new Totals(
                backends.get(),
                waiting.get(),
                started.sum(),
                reused.sum(),
                timedOut.sum(),
                Duration.ofNanos(waitedNanos.sum()));
    }

    /** A number that is no process id, and that rarely recurs. */
    int nextUnusedId() {
        return PROCESS_IDS + ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE - PROCESS_IDS);
    }

    /** A client has called currval or lastval. */
    void sequenceWasRead() {
        if (!readsSequences) {
            readsSequences = true;
        }
    }

    /** Whether the client of a transaction that may have drawn from a sequence is likely to ask for the value later. */
    boolean expectsReadOfSequence() {
        return readsSequences || (trials.get() < TRIAL_TRANSACTIONS && trials.incrementAndGet() > 0);
    }

    void countBackends(int change) {
        backends.addAndGet(change);
    }

    void beginWait() {
        waiting.incrementAndGet();
    }

    void endWait(long nanos) {
        waiting.decrementAndGet();
        waitedNanos.add(nanos);
    }

    void countStart() {
        started.increment();
    }

    void countReuse() {
        reused.increment();
    }

    void countTimeout() {
        timedOut.increment();
    }
}
