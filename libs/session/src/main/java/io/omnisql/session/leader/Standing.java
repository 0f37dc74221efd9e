package io.omnisql.session.leader;

import io.omnisql.session.grace.Claim;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Where the session of one {@link PrimaryLink} stands in its term, from the grace period to the {@link Dismissal}. Event loop only. */
final class Standing {
    private enum Phase {
        /** It takes up what it had in the former term, and so passes during the grace period. */
        RECLAIMING,
        ORDINARY,
        /** The backend gets no more messages. */
        FROZEN,
        /** The client gets no more answers either. */
        MUTED
    }

    /** A transaction that a handover counts. It lasts until the client's node has surveyed the session, if that is due. */
    record OpenTransaction(int processId, long beginNanos, CompletableFuture<Void> ended) {
        Duration age() {
            return Duration.ofNanos(System.nanoTime() - beginNanos);
        }
    }

    private final PrimarySessions.Tenure tenure;
    private Phase phase = Phase.ORDINARY;

    /** That of the backend while its session may make a claim; otherwise 0. */
    private int processId;

    private boolean isInBlock;

    /** Completes when the log shows that the backend has lost its locks; null while the session may claim them. */
    private @Nullable CompletableFuture<Void> drop;

    private volatile @Nullable OpenTransaction transaction;

    /** The index of the last {@link Control.Heard}; {@link Claim#END} if the session does not listen. */
    private volatile long heardIndex = Claim.END;

    Standing(PrimarySessions.Tenure tenure) {
        this.tenure = tenure;
    }

    /** The backend has this id. */
    void opened(int id) {
        processId = id;
    }

    /** The client's node has ended the session, and so claims nothing. */
    void terminated() {
        processId = 0;
    }

    /** Returns whether the grace period admits the claim. */
    boolean reclaim(Claim claim) {
        phase = Phase.RECLAIMING;
        return tenure.grace().admits(claim);
    }

    /** Returns whether the session has taken all up in time. */
    boolean reclaimed() {
        boolean isInTime = isReclaiming() && tenure.grace().confirms();
        phase = isInTime ? Phase.ORDINARY : phase;
        return isInTime;
    }

    boolean isReclaiming() {
        return phase == Phase.RECLAIMING;
    }

    /** A request begins. Returns what it must wait for first: the grace period, or outside a transaction a pause. Usually null. */
    @Nullable
    CompletionStage<Void> enterTransaction() {
        if (!isReclaiming() && !tenure.grace().over().isDone()) {
            return tenure.grace().over();
        }
        if (transaction == null && tenure.handover().enter()) {
            transaction = new OpenTransaction(processId, System.nanoTime(), new CompletableFuture<>());
        }
        return transaction == null ? tenure.handover().resumed() : null;
    }

    /** An answer leaves, with the status of its ReadyForQuery or 0. The caller must run the result afterwards. */
    Runnable answered(char status, boolean awaitsSurvey) {
        isInBlock = status == 0 ? isInBlock : status != 'I';
        return status == 'I' && !awaitsSurvey ? takeTransaction() : () -> {};
    }

    /** See {@link Control.Surveyed}. */
    void surveyed(boolean listens, boolean isBetweenRequests) {
        heardIndex = !listens ? Claim.END : heardIndex == Claim.END ? -1 : heardIndex;
        if (listens) {
            tenure.listeners().watch(tenure);
        }
        if (isBetweenRequests && !isInBlock) {
            takeTransaction().run();
        }
    }

    /** The next transaction may begin. The result tells a handover that this one has ended. */
    Runnable takeTransaction() {
        OpenTransaction open = transaction;
        transaction = null;
        return () -> {
            if (open != null) {
                tenure.handover().leave();
                open.ended.complete(null);
            }
        };
    }

    /** The one that is open now. Any thread. */
    Optional<OpenTransaction> openTransaction() {
        return Optional.ofNullable(transaction);
    }

    /** Whether it listens, and is not known to have heard the commit with this index. Any thread. */
    boolean mayMiss(long commitIndex) {
        return heardIndex < commitIndex;
    }

    /** Whether it is a listener that can take its notifications now. It then counts as having heard up to this index. */
    boolean mayHear(long index) {
        boolean mayHear = heardIndex != Claim.END && transaction == null && drop == null;
        heardIndex = mayHear ? Math.min(index, Claim.END - 1) : heardIndex;
        return mayHear;
    }

    /** The backend has lost its locks, or is about to. */
    void drop() {
        if (drop == null && processId != 0) {
            drop = tenure.drops().add(processId);
        }
    }

    /** The link closes. The result completes when others may get the locks of its backend. */
    CompletableFuture<Void> leave() {
        CompletableFuture<Void> dismissal = tenure.handover().dismissal();
        if (isMuted() && dismissal != null) {
            return dismissal;
        }
        drop();
        return drop == null ? CompletableFuture.completedFuture(null) : drop;
    }

    void freeze() {
        phase = Phase.FROZEN;
    }

    boolean isFrozen() {
        return phase == Phase.FROZEN || isMuted();
    }

    /** Its request is about to be cancelled, which also releases the locks of an open block. */
    void cancel() {
        phase = Phase.MUTED;
        if (isInBlock) {
            drop();
        }
    }

    boolean isMuted() {
        return phase == Phase.MUTED;
    }

    /** Returns what the leader can vouch for at the end of the term. */
    Control.Parting dismiss(boolean hasFirstStatementFailed) {
        boolean isCancelled = isMuted() && hasFirstStatementFailed;
        phase = Phase.MUTED;
        if (drop != null) {
            return Control.Parting.NOTHING;
        }
        return transaction == null
                ? Control.Parting.KEPT_IDLE
                : isCancelled ? Control.Parting.KEPT_CANCELLED : Control.Parting.KEPT;
    }
}
