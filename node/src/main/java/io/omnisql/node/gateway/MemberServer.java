package io.omnisql.node.gateway;

import io.omnisql.node.gateway.GatewayMessages.Await;
import io.omnisql.node.gateway.GatewayMessages.Shown;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.session.cluster.ReadGrant;
import io.omnisql.session.cluster.ReadRequest;
import io.omnisql.session.cluster.ReadServer;
import io.omnisql.session.cluster.Replication;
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
final class MemberServer implements ReadServer {
    /** After a call without the wanted answer, reads prefer other servers for this time. */
    static final Duration FAILURE_PAUSE = Duration.ofSeconds(2);

    private final Id id;
    private final MemberServers all;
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

    MemberServer(Id id, MemberServers all, Function<Await, CompletionStage<Shown>> member, LongSupplier clock) {
        this.id = id;
        this.all = all;
        this.member = member;
        this.clock = clock;
        this.pausedUntilNanos = clock.getAsLong();
    }

    @Override
    public NodeId node() {
        return id.node;
    }

    @Override
    public @Nullable UUID standby() {
        return id.standby;
    }

    @Override
    public boolean isCurrent() {
        return isCurrent;
    }

    @Override
    public long catalogVersion() {
        return catalogVersion.get();
    }

    @Override
    public long readIndexMax() {
        return readIndexMax.get();
    }

    @Override
    public boolean shows(long index) {
        return index <= shownIndex.get();
    }

    @Override
    public void answered(long decidedIndex) {
        raise(readIndexMax, decidedIndex);
    }

    @Override
    public boolean takesReads() {
        return all.takesReads(this);
    }

    @Override
    public @Nullable MemberServer lessBusy() {
        return all.lessBusyThan(this);
    }

    @Override
    public CompletionStage<ReadGrant> await(ReadRequest read) {
        return all.await(this, read);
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
