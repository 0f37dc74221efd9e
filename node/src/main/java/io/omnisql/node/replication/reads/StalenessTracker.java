package io.omnisql.node.replication.reads;

import io.omnisql.node.log.replica.AppliedIndex;
import io.omnisql.omnipaxos.Output.ReadOutcome;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Knows as of which time this node is up to date, for local reads with a bound on their staleness ({@code omnisql.max_staleness}). It
 * relies only on read indexes, because a majority confirms them; heartbeats, silence and the clocks of other machines prove nothing. A
 * read index counts from the time before it was requested, not from the time of the answer.
 *
 * <p>A round is one request for a read index, which several reads share. When half of a read's bound has passed, a round starts in the
 * background, so that later reads need not wait. Without reads there are no rounds. Thread-safe.
 */
final class StalenessTracker {
    private static final long RETRY_NANOS = Duration.ofMillis(20).toNanos();

    private final ReadIndexRequests readIndexRequests;
    private final LongSupplier clock;
    private final AppliedIndex applied;
    private final ReportedReadIndexes reported = new ReportedReadIndexes(); // Guarded by this.
    private final ConcurrentMap<Long, Round> open = new ConcurrentHashMap<>();
    private final LongAdder rounds = new LongAdder();
    private @Nullable Round latest; // Guarded by this.

    /** How to request read indexes: {@code ask} sends a request under one of the unused ids, or returns false. */
    record ReadIndexRequests(LongSupplier ids, LongPredicate ask) {}

    private record Round(long askedNanos, CompletableFuture<OptionalLong> readIndex) {
        boolean hasFailed() {
            return readIndex.isDone() && readIndex.join().isEmpty();
        }
    }

    /** @param clock in nanoseconds, see {@link SteadyClock} */
    StalenessTracker(ReadIndexRequests readIndexRequests, LongSupplier clock, AppliedIndex applied) {
        this.readIndexRequests = readIndexRequests;
        this.clock = clock;
        this.applied = applied;
    }

    /** The current time in nanoseconds, on the clock of all times in this class. */
    long now() {
        return clock.getAsLong();
    }

    /**
     * Whether a node with this applied index shows everything that was decided until {@code bound} ago. A bound of zero means no bound.
     * When half of the bound has passed, a round starts in the background.
     */
    boolean isWithin(Duration bound, long appliedIndex) {
        if (bound.isZero()) {
            return true;
        }
        long now = now();
        OptionalLong asOf = upToDateAsOf(appliedIndex);
        if (asOf.isEmpty() || now - asOf.getAsLong() > bound.toNanos()) {
            return false;
        }
        if (now - asOf.getAsLong() > bound.toNanos() / 2) {
            renew(now, bound.toNanos() / 2);
        }
        return true;
    }

    private synchronized OptionalLong upToDateAsOf(long appliedIndex) {
        return reported.upToDateAsOf(appliedIndex);
    }

    private synchronized void renew(long now, long ageMax) {
        Round last = latest;
        long allowed = last != null && last.hasFailed() ? Math.min(RETRY_NANOS, ageMax) : ageMax;
        if (last == null || now - last.askedNanos > allowed) {
            begin(now);
        }
    }

    /**
     * Returns a read index that lies above every entry decided until {@code oldestNanos}. It comes from the latest round if that began
     * later, else from a new one. Empty when the round fails; the caller may try again.
     */
    synchronized CompletableFuture<OptionalLong> readIndexSince(long oldestNanos) {
        Round last = latest;
        if (last != null && last.askedNanos - oldestNanos >= 0 && !last.hasFailed()) {
            return last.readIndex;
        }
        return begin(now()).readIndex;
    }

    private Round begin(long now) {
        var round = new Round(now, new CompletableFuture<>());
        long id = readIndexRequests.ids.getAsLong();
        latest = round;
        open.put(id, round);
        rounds.increment();
        if (!readIndexRequests.ask.test(id)) {
            ended(new ReadOutcome.Failed(id));
        }
        return round;
    }

    /** Handles an answer. Returns false when it does not belong to a round. */
    boolean ended(ReadOutcome outcome) {
        Round round = open.remove(outcome.readId());
        if (round == null) {
            return false;
        }
        switch (outcome) {
            case ReadOutcome.Ready(long id, long readIndex) -> {
                learned(readIndex, round.askedNanos);
                round.readIndex.complete(OptionalLong.of(readIndex));
            }
            case ReadOutcome.Failed(long id) -> round.readIndex.complete(OptionalLong.empty());
        }
        return true;
    }

    /** Adds a read index that was requested at {@code askedNanos} or later. */
    synchronized void learned(long readIndex, long askedNanos) {
        reported.add(readIndex, askedNanos, applied.get());
    }

    /** Number of rounds since the start. */
    long rounds() {
        return rounds.sum();
    }
}
