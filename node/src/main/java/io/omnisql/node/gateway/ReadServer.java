package io.omnisql.node.gateway;

import io.omnisql.node.gateway.GatewayMessages.Await;
import io.omnisql.node.gateway.GatewayMessages.Shown;
import io.omnisql.node.replication.Replication;
import io.omnisql.omnipaxos.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** One run of a member's PostgreSQL, as the primary or a standby, and what a gateway knows about its data. Thread-safe. */
public final class ReadServer {
    /** After a call without the wanted answer, reads prefer other servers for this time. */
    static final Duration FAILURE_PAUSE = Duration.ofSeconds(2);

    private final Id id;
    private final Function<Await, CompletionStage<Shown>> member;
    private final LongSupplier clock;
    private final SharedCall confirmations = new SharedCall(_ -> ask(true, 0));
    private final SharedCall waits = new SharedCall(index -> ask(false, index));
    private final AtomicLong shownIndex = new AtomicLong();
    private final AtomicLong catalogVersion = new AtomicLong();
    private final AtomicLong readIndexMax = new AtomicLong();
    private volatile long pausedUntilNanos;
    private volatile boolean isOffered;
    private volatile boolean isCurrent = true;

    /**
     * @param log tells the logs before and after a major upgrade apart
     * @param term that of the primary; 0 for a standby
     * @param standby the run of the standby; null for the primary
     */
    record Id(Object log, NodeId node, long term, @Nullable UUID standby) {}

    ReadServer(Id id, Function<Await, CompletionStage<Shown>> member, LongSupplier clock) {
        this.id = id;
        this.member = member;
        this.clock = clock;
        this.pausedUntilNanos = clock.getAsLong();
    }

    /** The member. */
    public NodeId node() {
        return id.node;
    }

    /** The run of the standby; null for the primary. */
    public @Nullable UUID standby() {
        return id.standby;
    }

    /** False for good when it has stopped, has changed its role, or its member is no longer connected. */
    public boolean isCurrent() {
        return isCurrent;
    }

    /** No catalog of the standby has changed between this index and any that a read has waited for. It only grows. */
    public long catalogVersion() {
        return catalogVersion.get();
    }

    /** An index that covers all that this gateway's clients have read at the standby. */
    public long readIndexMax() {
        return readIndexMax.get();
    }

    /** Whether it is known to show the entries before this index. */
    public boolean shows(long index) {
        return index <= shownIndex.get();
    }

    /** The standby has answered a request, which has seen at most the entries before this index. */
    public void answered(long decidedIndex) {
        raise(readIndexMax, decidedIndex);
    }

    boolean isPaused() {
        return clock.getAsLong() - pausedUntilNanos < 0;
    }

    boolean isOffered() {
        return isOffered && isCurrent;
    }

    void setOffered(boolean takesReads) {
        isOffered = takesReads;
    }

    /** An unknown version counts as a change in the last entry. The index comes second, because reads go by it. */
    void learn(Shown shown) {
        boolean isChanging = shown.catalogVersion() == Replication.CATALOG_CHANGING;
        raise(catalogVersion, isChanging ? shown.index() : shown.catalogVersion());
        raise(shownIndex, shown.index());
    }

    /** An index that covers all writes which were acknowledged before now. Only the primary is asked for it. */
    CompletableFuture<Long> confirm() {
        return confirmations.join(0);
    }

    /** Completes when the server is known to show this decided index. Fails if it does not soon. */
    CompletableFuture<Long> reach(long index) {
        long shown = shownIndex.get();
        return index <= shown ? CompletableFuture.completedFuture(shown) : refresh(index);
    }

    /** Like {@link #reach}, but always asks, so that the {@link #catalogVersion} is not older than now. */
    CompletableFuture<Long> refresh(long index) {
        return waits.join(index)
                .thenApply(shown -> {
                    if (shown < index) {
                        throw new CompletionException(new IOException("The server lags"));
                    }
                    return shown;
                })
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        pausedUntilNanos = clock.getAsLong() + FAILURE_PAUSE.toNanos();
                    }
                });
    }

    void close() {
        isCurrent = false;
        confirmations.close();
        waits.close();
    }

    private CompletionStage<Long> ask(boolean confirms, long index) {
        return member.apply(new Await(id.term, id.standby, confirms, index)).thenApply(shown -> {
            learn(shown);
            return shown.index();
        });
    }

    private static void raise(AtomicLong value, long atLeast) {
        if (value.get() < atLeast) {
            value.accumulateAndGet(atLeast, Math::max);
        }
    }
}
