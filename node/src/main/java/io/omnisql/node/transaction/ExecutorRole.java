package io.omnisql.node.transaction;

import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.gateway.WriteOutcome;
import io.omnisql.node.sql.ReplicatedCommand;
import io.omnisql.node.sql.RequestId;
import io.omnisql.node.transaction.TransactionEntry.EpochChange;
import io.omnisql.omnipaxos.NodeId;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this node runs transactions. Only the process that proposed an epoch uses it, and only when it applies the epoch's first
 * entry for the first time. After a restart of the node or its PostgreSQL, the log may contain further transactions of that epoch, whose
 * locks are gone. Thread-safe.
 */
final class ExecutorRole {
    /** Maximum time to propose an entry that changes the epoch. */
    static final Duration CHANGE_MAX = Duration.ofSeconds(5);

    /**
     * How long a node stays the executor while nobody needs a transaction. To leave the role and to take it again costs two entries, but
     * simple writes are much faster while no node runs transactions.
     */
    private static final Duration IDLE_MAX = Duration.ofSeconds(2);

    /** Before it leaves the role, the node waits for the end of open transactions. New ones wait meanwhile, so this must be short. */
    private static final Duration DRAIN_MAX = Duration.ofMillis(200);

    /**
     * How long this node waits before it takes the role from another one. Transactions end with their epoch: if epochs were shorter,
     * transactions might never complete.
     */
    private static final Duration ROLE_DURATION_MIN = Duration.ofMillis(400);

    /** How long a transaction may keep its locks after its proposal has ended with an unknown outcome. */
    private static final Duration IN_DOUBT_MAX = Duration.ofSeconds(5);

    private static final int WAITING_MAX = 10_000;
    private static final SqlError NOT_RUNNING =
            SqlError.of(ReplicatedCommand.NO_TRANSACTIONS_RUN, "no node runs transactions now");
    private static final SqlError LATE = SqlError.withHint(
            "57P03",
            "no node could begin to run transactions in time; nothing was done",
            "Check that a majority of nodes is up.");
    private static final SqlError COMMIT_INTERRUPTED = SqlError.withHint(
            TransactionCoordinator.SERIALIZATION_FAILURE,
            "the transaction was rolled back: the commit of another session was interrupted",
            "Try the transaction again.");
    private static final SqlError TOO_MANY =
            SqlError.of("53400", "more than " + WAITING_MAX + " transactions of this node wait to begin");

    private final NodeId self;
    private final OpenTransactions open;
    private final PreparedLocks preparedLocks;
    private final Function<EpochChange, CompletionStage<WriteOutcome>> proposer;
    private final SequenceLog sequences;
    private final LongSupplier clock;
    private final SecureRandom random = new SecureRandom();
    /** Part of the request id of each entry that this process proposes. */
    private final long processId = random.nextLong();

    private final Deque<Waiter> waiting = new ArrayDeque<>();
    private final Map<OpenTransaction, Long> inDoubtSinceNanos = new HashMap<>();
    private TransactionEpoch epoch = TransactionEpoch.FIRST;
    /** The epoch that this process began, and may use; -1 for none. */
    private long own = -1;

    /** The highest epoch that this process has been in. A crash of PostgreSQL can move the applier back to an earlier one. */
    private long highestNumber;

    private long proposedNumber = -1;
    private long claimedNumber = -1;
    private boolean isApplying;
    /** When a transaction that was needed began or ended last. */
    private long usedNanos;

    private boolean isDraining;
    private long drainingNanos;
    private long changedNanos;
    /** The log contains the positions of all sequences after this many {@linkplain OpenTransactions#rollbacks rollbacks}. */
    private long recordedRollbacks;

    private boolean isRecording;

    private record Waiter(
            TransactionSession session,
            boolean isNeeded,
            long deadlineNanos,
            CompletableFuture<OpenTransaction> admitted) {}

    /** @param clock returns nanoseconds since any point in time */
    ExecutorRole(
            NodeId self,
            OpenTransactions open,
            PreparedLocks preparedLocks,
            Function<EpochChange, CompletionStage<WriteOutcome>> proposer,
            SequenceLog sequences,
            LongSupplier clock) {
        this.self = self;
        this.open = open;
        this.preparedLocks = preparedLocks;
        this.proposer = proposer;
        this.sequences = sequences;
        this.clock = clock;
        this.usedNanos = clock.getAsLong();
        this.changedNanos = usedNanos;
    }

    synchronized TransactionEpoch epoch() {
        return epoch;
    }

    CompletionStage<OpenTransaction> admit(TransactionSession session, boolean isNeeded, long deadlineNanos) {
        var waiter = new Waiter(session, isNeeded, deadlineNanos, new CompletableFuture<>());
        EpochChange change;
        synchronized (this) {
            if (isNeeded) {
                usedNanos = clock.getAsLong();
            } else if (!epoch.isTransactional()) {
                return CompletableFuture.failedFuture(new TransactionRefused(NOT_RUNNING));
            }
            if (isReady() && (isNeeded || !isDraining)) {
                OpenTransaction transaction = transaction(waiter);
                if (open.add(transaction)) {
                    return CompletableFuture.completedFuture(transaction);
                }
            }
            if (waiting.size() >= WAITING_MAX) {
                return CompletableFuture.failedFuture(new TransactionRefused(TOO_MANY));
            }
            waiting.add(waiter);
            change = nextIfNeeded();
        }
        propose(change);
        return waiter.admitted;
    }

    synchronized @Nullable OpenTransaction admitIfExecutor(TransactionSession session) {
        var transaction = new OpenTransaction(session, epoch.number(), false, clock.getAsLong());
        return isReady() && open.add(transaction) ? transaction : null;
    }

    private OpenTransaction transaction(Waiter waiter) {
        return new OpenTransaction(waiter.session, epoch.number(), waiter.isNeeded, clock.getAsLong());
    }

    private boolean isReady() {
        return isApplying && own == epoch.number() && proposedNumber <= own;
    }

    /** The entry that makes this node the executor; null if one is already proposed or none is needed. */
    private @Nullable EpochChange nextIfNeeded() {
        boolean isUnneeded = waiting.isEmpty() || !isApplying || isReady() || proposedNumber > epoch.number();
        return isUnneeded || isElsewhereForNow() ? null : change(self);
    }

    private boolean isElsewhereForNow() {
        return epoch.executor() != null
                && !self.equals(epoch.executor())
                && clock.getAsLong() - changedNanos < ROLE_DURATION_MIN.toNanos();
    }

    private EpochChange change(@Nullable NodeId executor) {
        proposedNumber = epoch.number() + 1;
        return new EpochChange(new RequestId(processId, random.nextLong(), proposedNumber), proposedNumber, executor);
    }

    private void propose(@Nullable EpochChange change) {
        if (change == null) {
            return;
        }
        var _ = proposer.apply(change).whenComplete((outcome, failure) -> {
            EpochChange again = null;
            synchronized (this) {
                boolean isApplied = failure == null && outcome instanceof WriteOutcome.Applied;
                if (!isApplied && proposedNumber == change.number() && epoch.number() < change.number()) {
                    // The old entry may still be decided. The new one is then void, and a third follows.
                    proposedNumber = -1;
                    own = -1;
                    again = nextIfNeeded();
                }
            }
            propose(again);
        });
    }

    // ---- the applier's side

    synchronized void begin(TransactionEpoch known) {
        if (known.number() != epoch.number()) {
            own = -1;
        }
        epoch = known;
        highestNumber = Math.max(highestNumber, known.number());
        isApplying = true;
        open.accept(own == known.number());
    }

    /** Ends the use of this epoch: nothing more is admitted or proposed in it. */
    synchronized void stop() {
        open.accept(false);
        own = -1;
    }

    /**
     * Proposes a new epoch, because a transaction that may still be committed has lost its locks or its entry. Aborts the transactions that
     * are not proposed: the changes of the lost one may need their locks.
     */
    void mustRenew() {
        EpochChange change;
        synchronized (this) {
            if (own != epoch.number()) {
                return;
            }
            stop();
            change = proposedNumber > epoch.number() ? null : change(self);
        }
        open.abortUnproposed(COMMIT_INTERRUPTED);
        propose(change);
    }

    /** Decides whether this process uses the epoch. That remains so if restoring its locks takes longer than {@link #CHANGE_MAX}. */
    synchronized boolean claim(EpochChange change) {
        boolean isOwn = self.equals(change.executor())
                && change.requestId().sessionHigh() == processId
                && proposedNumber == change.number()
                && change.number() > highestNumber;
        claimedNumber = isOwn ? change.number() : -1;
        return isOwn;
    }

    void changed(EpochChange applied) {
        TransactionEpoch next = applied.next();
        List<Runnable> answers = List.of();
        EpochChange change;
        synchronized (this) {
            boolean isOurs = claimedNumber == next.number();
            epoch = next;
            highestNumber = Math.max(highestNumber, next.number());
            changedNanos = clock.getAsLong();
            own = isOurs ? next.number() : -1;
            open.accept(isOurs);
            isDraining = false;
            usedNanos = clock.getAsLong();
            if (isOurs) {
                answers = admitWaiting();
            } else if (!next.isTransactional()) {
                answers = refuseWaiting(waiter -> !waiter.isNeeded, NOT_RUNNING);
            }
            change = nextIfNeeded();
        }
        propose(change);
        answers.forEach(Runnable::run);
    }

    /** Takes the waiting transactions that the condition selects. The caller must run the result without the lock: it answers them. */
    private List<Runnable> refuseWaiting(Predicate<Waiter> which, SqlError reason) {
        List<Runnable> answers = new ArrayList<>();
        waiting.removeIf(waiter -> which.test(waiter)
                && answers.add(() -> waiter.admitted.completeExceptionally(new TransactionRefused(reason))));
        return answers;
    }

    /** Admits all waiting transactions. The caller must run the result without the lock: it answers them. */
    private List<Runnable> admitWaiting() {
        List<Runnable> answers = new ArrayList<>();
        for (Waiter waiter : waiting) {
            OpenTransaction transaction = transaction(waiter);
            open.add(transaction);
            answers.add(() -> waiter.admitted.complete(transaction));
        }
        waiting.clear();
        return answers;
    }

    /** A transaction ended. */
    synchronized void ended(OpenTransaction transaction) {
        if (transaction.isNeeded()) {
            usedNanos = clock.getAsLong();
        }
    }

    /** The entry of a transaction is not proposed any more. If it was lost, only the end of the epoch can release the locks (rule R14). */
    synchronized void inDoubt(OpenTransaction transaction) {
        inDoubtSinceNanos.put(transaction, clock.getAsLong());
    }

    private synchronized boolean isInDoubtTooLong(long nowNanos) {
        inDoubtSinceNanos.keySet().removeIf(transaction -> !open.contains(transaction));
        return inDoubtSinceNanos.values().stream().anyMatch(since -> nowNanos - since > IN_DOUBT_MAX.toNanos());
    }

    void sweep() {
        long nowNanos = clock.getAsLong();
        if (isInDoubtTooLong(nowNanos)) {
            mustRenew();
        }
        List<Runnable> answers;
        EpochChange change;
        synchronized (this) {
            answers = refuseWaiting(waiter -> nowNanos - waiter.deadlineNanos > 0, LATE);
            change = nextIfNeeded();
            if (isReady()) {
                drainIfIdle(nowNanos);
                if (isDraining && open.isEmpty() && preparedLocks.isEmpty() && recordSequences()) {
                    open.accept(false);
                    change = change(null);
                } else if (!isDraining) {
                    answers.addAll(admitWaiting());
                }
            }
        }
        propose(change);
        answers.forEach(Runnable::run);
    }

    /** Returns whether the log contains the values that rolled-back transactions took from sequences. If not, starts to record them. */
    private boolean recordSequences() {
        long rollbacks = open.rollbacks();
        if (recordedRollbacks < rollbacks && !isRecording) {
            isRecording = true;
            var _ = sequences
                    .record(SequenceLog.ALL_SESSIONS)
                    .thenAccept(isRecorded -> recorded(isRecorded, rollbacks));
        }
        return recordedRollbacks == rollbacks;
    }

    private synchronized void recorded(boolean isRecorded, long rollbacks) {
        isRecording = false;
        if (isRecorded) {
            recordedRollbacks = rollbacks;
        } else {
            usedNanos = clock.getAsLong(); // The next attempt follows after IDLE_MAX.
        }
    }

    /** Admits no more unneeded transactions if there was no other one for some time. Gives this up if open ones last too long. */
    private void drainIfIdle(long nowNanos) {
        if (nowNanos - usedNanos <= IDLE_MAX.toNanos() || !preparedLocks.isEmpty()) {
            isDraining = false;
        } else if (!isDraining) {
            isDraining = open.areBrief(nowNanos - DRAIN_MAX.toNanos());
            drainingNanos = nowNanos;
        } else if (nowNanos - drainingNanos > DRAIN_MAX.toNanos()) {
            isDraining = false;
            usedNanos = nowNanos;
        }
    }
}
