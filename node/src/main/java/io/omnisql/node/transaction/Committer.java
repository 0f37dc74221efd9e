package io.omnisql.node.transaction;

import static io.omnisql.node.transaction.TransactionCoordinator.EXECUTOR_CHANGED;
import static io.omnisql.node.transaction.TransactionCoordinator.SERIALIZATION_FAILURE;

import io.omnisql.node.changes.Change.SequencePosition;
import io.omnisql.node.changes.StoredChanges;
import io.omnisql.node.changes.TransactionChanges;
import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.gateway.StatementResult;
import io.omnisql.node.gateway.WriteOutcome;
import io.omnisql.node.transaction.TransactionCoordinator.EntryEncoder;
import io.omnisql.node.transaction.TransactionEntry.Parts;
import io.omnisql.node.transaction.TransactionEntry.Prepare;
import io.omnisql.node.transaction.TransactionEntry.Transaction;
import io.omnisql.node.transaction.TransactionSession.Prepared;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/** Takes a transaction from its COMMIT or PREPARE TRANSACTION to its outcome: writes the fence, collects the changes, and proposes them. Thread-safe. */
final class Committer {
    private static final TransactionChanges NO_CHANGES = new TransactionChanges(List.of(), List.of());

    private final ChangeCapture capture;
    private final PreparedTransactions preparedTransactions;
    private final PreparedLocks preparedLocks;
    private final OpenTransactions open;
    private final ExecutorRole role;
    private final EntryEncoder encoder;
    private final EntryProposer proposer;
    private final SequenceLog sequences;
    private final PartProposer parts;
    private final AtomicLong fences = new AtomicLong(new SecureRandom().nextLong() >>> 1);

    Committer(
            ChangeCapture capture,
            PreparedTransactions preparedTransactions,
            PreparedLocks preparedLocks,
            OpenTransactions open,
            ExecutorRole role,
            EntryEncoder encoder,
            EntryProposer proposer,
            SequenceLog sequences) {
        this.capture = capture;
        this.preparedTransactions = preparedTransactions;
        this.preparedLocks = preparedLocks;
        this.open = open;
        this.role = role;
        this.encoder = encoder;
        this.proposer = proposer;
        this.sequences = sequences;
        this.parts = new PartProposer(encoder, proposer);
    }

    CompletionStage<TransactionOutcome> commit(OpenTransaction transaction, CommitRequest request) {
        return new Commit(transaction, request).run();
    }

    void ended(OpenTransaction transaction) {
        open.remove(transaction);
        role.ended(transaction);
    }

    /** The steps of one commit. They run one after the other, on changing threads. */
    private final class Commit {
        private final CommitRequest request;
        private final long fence = fences.incrementAndGet();
        private OpenTransaction transaction;
        private long deadlineNanos;

        Commit(OpenTransaction transaction, CommitRequest request) {
            this.transaction = transaction;
            this.request = request;
            this.deadlineNanos = System.nanoTime() + request.timeout().toNanos();
        }

        CompletionStage<TransactionOutcome> run() {
            return transaction
                    .session()
                    .prepare(capture.token(), fence)
                    .thenCompose(this::prepared)
                    .exceptionallyCompose(failure -> abort(reason(failure)));
        }

        private CompletionStage<TransactionOutcome> prepared(Prepared prepared) {
            return switch (prepared) {
                case Prepared.Unchanged() -> end(new TransactionOutcome.Unchanged());
                case Prepared.Failed(SqlError error) -> end(new TransactionOutcome.Aborted(error));
                case Prepared.LocksOnly(String name) ->
                    detach(name) ? propose(Parts.NONE, NO_CHANGES) : abort(EXECUTOR_CHANGED);
                case Prepared.Written written ->
                    written.name() == null || detach(written.name()) ? collect(written) : abort(EXECUTOR_CHANGED);
            };
        }

        /** Continues with the prepared transaction instead of the client's session. Returns false if the epoch has ended. */
        private boolean detach(String name) {
            OpenTransaction before = transaction;
            transaction = before.in(preparedTransactions.get(name));
            return open.replace(before, transaction);
        }

        private CompletionStage<TransactionOutcome> collect(Prepared.Written written) {
            open.prepared(transaction, written.xid());
            return capture.await(fence).thenCompose(captured -> {
                var stored = captured.stored();
                var inMemory = captured.inMemory().withSequences(written.sequences());
                return stored == null ? propose(Parts.NONE, inMemory) : proposeInParts(stored, inMemory);
            });
        }

        /** Each part, and then the transaction's own entry, may take as long as the whole commit of a small transaction. */
        private CompletionStage<TransactionOutcome> proposeInParts(StoredChanges stored, TransactionChanges inMemory) {
            var owner = new PartProposer.Owner(
                    request.requestId(), transaction.epoch(), () -> open.contains(transaction), request.timeout());
            return parts.propose(stored, owner)
                    .thenCompose(proposed -> {
                        deadlineNanos = System.nanoTime() + request.timeout().toNanos();
                        return propose(proposed, inMemory);
                    })
                    .whenComplete((outcome, failure) -> {
                        if (failure != null || outcome instanceof TransactionOutcome.Aborted) {
                            parts.abandon(request.requestId(), transaction.epoch());
                        }
                    });
        }

        private CompletionStage<TransactionOutcome> propose(Parts earlier, TransactionChanges changes) {
            var entry = new Transaction(
                    request.requestId(),
                    transaction.epoch(),
                    request.sessionUser(),
                    ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()),
                    request.isKeyed(),
                    request.results(),
                    earlier,
                    changes);
            SqlError conflict = preparedLocks.conflict(transaction, entry);
            if (conflict != null) {
                return abort(conflict);
            }
            String gid = request.gid();
            return gid == null
                    ? append(entry)
                    : preparedTransactions
                            .describe(TransactionSession.preparedName(fence))
                            .thenCompose(state -> proposePrepare(entry, gid, state));
        }

        /** Sequences that others can use go to the log first: a new executor must not return the transaction's values again. */
        private CompletionStage<TransactionOutcome> proposePrepare(Transaction entry, String gid, PreparedState state) {
            List<SequencePosition> own = entry.sequences().stream()
                    .filter(sequence -> !state.shares(sequence))
                    .toList();
            var prepare = new Prepare(entry.withSequences(own), gid, state);
            return own.size() == entry.sequences().size()
                    ? append(prepare)
                    : sequences
                            .record(transaction.session().backendPid())
                            .thenCompose(isRecorded -> isRecorded ? append(prepare) : abort(EXECUTOR_CHANGED));
        }

        private CompletionStage<TransactionOutcome> append(TransactionEntry entry) {
            byte[] bytes;
            try {
                bytes = encoder.encode(entry);
            } catch (IllegalArgumentException tooLarge) {
                return abort(SqlError.withHint(
                        "54000", String.valueOf(tooLarge.getMessage()), "Split the transaction into smaller ones."));
            }
            return open.propose(transaction, request.requestId())
                    ? proposer.propose(request.requestId(), bytes, deadlineNanos)
                            .thenCompose(this::settled)
                    : abort(EXECUTOR_CHANGED);
        }

        private CompletionStage<TransactionOutcome> settled(WriteOutcome outcome) {
            return switch (outcome) {
                case WriteOutcome.Applied applied ->
                    applied.result().results().stream()
                            .filter(StatementResult::isError)
                            .findFirst()
                            .map(error ->
                                    refused(PreparedRefusal.of(error.sqlState(), request.gid(), EXECUTOR_CHANGED)))
                            .orElseGet(() -> end(new TransactionOutcome.Committed(
                                    applied.result().appliedIndex())));
                case WriteOutcome.NotDone(SqlError error) -> refused(error);
                case WriteOutcome.Unknown(SqlError error) -> {
                    role.inDoubt(transaction);
                    yield CompletableFuture.completedFuture(new TransactionOutcome.Unknown(error));
                }
            };
        }

        private CompletionStage<TransactionOutcome> refused(SqlError error) {
            open.refused(transaction);
            return abort(error);
        }

        private CompletionStage<TransactionOutcome> abort(SqlError error) {
            return transaction
                    .session()
                    .abort(error)
                    .handle((ended, lost) -> new TransactionOutcome.Aborted(error))
                    .thenCompose(this::end);
        }

        private CompletionStage<TransactionOutcome> end(TransactionOutcome outcome) {
            ended(transaction);
            return CompletableFuture.completedFuture(outcome);
        }
    }

    private static SqlError reason(Throwable failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        return cause instanceof TransactionRefused refused
                ? refused.error()
                : SqlError.withHint(
                        SERIALIZATION_FAILURE,
                        "the transaction was rolled back: its changes could not be collected: " + cause.getMessage(),
                        "Try the transaction again.");
    }
}
