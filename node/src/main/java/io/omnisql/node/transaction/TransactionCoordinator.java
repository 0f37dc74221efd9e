package io.omnisql.node.transaction;

import io.omnisql.node.changes.Change;
import io.omnisql.node.changes.StoredChanges;
import io.omnisql.node.changes.TransactionChanges;
import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.gateway.StatementResult;
import io.omnisql.node.gateway.WriteOutcome;
import io.omnisql.node.sql.ReplicatedCommand;
import io.omnisql.node.sql.RequestId;
import io.omnisql.node.sql.RolePasswords;
import io.omnisql.node.transaction.TransactionEntry.Parts;
import io.omnisql.node.transaction.TransactionSession.Prepared;
import io.omnisql.omnipaxos.NodeId;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Runs clients' transactions on this node. Admits them while the log names this node as the executor, and proposes an entry for each
 * transaction that wrote, before it commits. Thread-safe. Does not block except where noted.
 */
public final class TransactionCoordinator implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(TransactionCoordinator.class);
    private static final long SWEEP_MILLIS = 20;

    /** SQLSTATE of a transaction that the client may retry. */
    public static final String SERIALIZATION_FAILURE = "40001";

    static final SqlError EXECUTOR_CHANGED = SqlError.withHint(
            SERIALIZATION_FAILURE,
            "the transaction was rolled back: another node runs transactions now",
            "Try the transaction again.");

    private static final SqlError CAPTURE_LOST = SqlError.withHint(
            SERIALIZATION_FAILURE,
            "the transaction was rolled back: the connection that collects its changes was lost",
            "Try the transaction again.");

    private final ChangeCapture capture;
    private final PreparedTransactions preparedTransactions;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("transactions").daemon().factory());
    private final EntryEncoder encoder;
    private final UnaryOperator<String> passwordVerifier;
    private final ExecutorRole role;
    private final PartProposer parts;
    private final OpenTransactions open = new OpenTransactions();
    private volatile EntryProposer proposer = (requestId, entry, deadline) -> CompletableFuture.completedFuture(
            new WriteOutcome.NotDone(SqlError.of("57P03", "the node is starting up")));
    private volatile SequenceLog sequences = backendPid -> CompletableFuture.completedFuture(false);
    private final NodeId self;
    private final AtomicLong othersEpochs = new AtomicLong();
    private final AtomicLong fences = new AtomicLong(new SecureRandom().nextLong() >>> 1);

    /** Encodes entries. Fails with {@link IllegalArgumentException} if an entry would be too large. */
    public interface EntryEncoder {
        /** The entry's bytes for the log. */
        byte[] encode(TransactionEntry entry);
    }

    /**
     * Creates a coordinator that runs no transactions before {@link #start}.
     *
     * @param passwordVerifier returns the SCRAM verifier of a password in plain text
     */
    public TransactionCoordinator(
            NodeId self,
            ChangeCapture capture,
            PreparedTransactions preparedTransactions,
            EntryEncoder encoder,
            UnaryOperator<String> passwordVerifier) {
        this(self, capture, preparedTransactions, encoder, passwordVerifier, System::nanoTime);
    }

    TransactionCoordinator(
            NodeId self,
            ChangeCapture capture,
            PreparedTransactions preparedTransactions,
            EntryEncoder encoder,
            UnaryOperator<String> passwordVerifier,
            LongSupplier roleClock) {
        this.self = self;
        this.preparedTransactions = preparedTransactions;
        this.passwordVerifier = passwordVerifier;
        this.capture = capture;
        this.encoder = encoder;
        this.role = new ExecutorRole(self, open, change -> propose(change), pid -> sequences.record(pid), roleClock);
        this.parts =
                new PartProposer(encoder, (requestId, entry, deadline) -> proposer.propose(requestId, entry, deadline));
    }

    /** From now on transactions may begin. Once only. */
    public void start(EntryProposer toLog, SequenceLog sequenceLog) {
        connect(toLog, sequenceLog);
        var _ = timer.scheduleWithFixedDelay(this::sweep, SWEEP_MILLIS, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Like {@link #start}, but without a thread: the caller must call {@link #sweep} regularly. */
    void connect(EntryProposer toLog, SequenceLog sequenceLog) {
        proposer = toLog;
        sequences = sequenceLog;
    }

    void sweep() {
        try {
            role.sweep();
        } catch (RuntimeException | Error e) {
            LOG.error("The sweep over waiting transactions failed", e); // The timer must go on.
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }

    private CompletionStage<WriteOutcome> propose(TransactionEntry.EpochChange change) {
        long deadline = System.nanoTime() + ExecutorRole.CHANGE_MAX.toNanos();
        return proposer.propose(change.requestId(), encoder.encode(change), deadline);
    }

    /** A DDL statement as it may stand in the log: passwords are replaced by their verifiers. */
    public String loggable(String sql) {
        return RolePasswords.hashed(sql, passwordVerifier);
    }

    /** The secret by which the node announces a DDL statement in a client's session. */
    public byte[] captureToken() {
        return capture.token();
    }

    // ---- clients' side

    /**
     * Admits a transaction: from now on it may write or take locks. Fails with {@link TransactionRefused} if this node cannot run
     * transactions in time.
     *
     * @param isNeeded false if every node may be able to execute the statements while no node runs transactions. If none does, the
     *     transaction is then refused with {@link ReplicatedCommand#NO_TRANSACTIONS_RUN}
     * @param deadlineNanos on {@link System#nanoTime}'s clock
     */
    public CompletionStage<OpenTransaction> admit(TransactionSession session, boolean isNeeded, long deadlineNanos) {
        return role.admit(session, isNeeded, deadlineNanos);
    }

    /** The transaction ended without an entry: it was rolled back, or it had written nothing. */
    public void ended(OpenTransaction transaction) {
        open.remove(transaction);
        role.ended(transaction);
    }

    /** Admits a transaction of the node itself without a change of the epoch. Returns null if this node does not run transactions now. */
    public @Nullable OpenTransaction admitIfExecutor(TransactionSession session) {
        return role.admitIfExecutor(session);
    }

    /** Writes the sequences that an open transaction has used to the log. False if that fails or takes longer than the timeout. */
    public CompletionStage<Boolean> recordSequences(OpenTransaction transaction, Duration timeout) {
        return sequences
                .record(transaction.session().backendPid())
                .thenApply(isRecorded -> isRecorded && open.contains(transaction))
                .toCompletableFuture()
                .completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Commits the transaction on all nodes, or on none. May block while {@link TransactionSession#prepare} does. */
    public CompletionStage<TransactionOutcome> commit(OpenTransaction transaction, CommitRequest request) {
        long deadline = System.nanoTime() + request.timeout().toNanos();
        long fence = fences.incrementAndGet();
        return transaction
                .session()
                .prepare(capture.token(), fence)
                .thenCompose(prepared -> switch (prepared) {
                    case Prepared.Unchanged ignored -> {
                        ended(transaction);
                        yield done(new TransactionOutcome.Unchanged());
                    }
                    case Prepared.Failed(SqlError error) -> {
                        ended(transaction);
                        yield done(new TransactionOutcome.Aborted(error));
                    }
                    case Prepared.Written written -> written(transaction, request, fence, written, deadline);
                })
                .exceptionallyCompose(lost -> abort(transaction, reason(lost)));
    }

    private CompletionStage<TransactionOutcome> written(
            OpenTransaction begun, CommitRequest request, long fence, Prepared.Written written, long deadline) {
        OpenTransaction transaction = begun;
        if (written.name() != null) {
            transaction = begun.in(preparedTransactions.get(written.name()));
            if (!open.replace(begun, transaction)) {
                return abort(transaction, EXECUTOR_CHANGED);
            }
        }
        return captured(transaction, request, fence, written, deadline);
    }

    private CompletionStage<TransactionOutcome> captured(
            OpenTransaction transaction, CommitRequest request, long fence, Prepared.Written written, long deadline) {
        open.prepared(transaction, written.xid());
        return capture.await(fence)
                .thenCompose(captured -> {
                    var stored = captured.stored();
                    var inMemory = withSequences(captured.inMemory(), written);
                    return stored == null
                            ? propose(transaction, request, Parts.NONE, inMemory, deadline)
                            : proposeInParts(transaction, request, stored, inMemory);
                })
                .exceptionallyCompose(failure -> abort(transaction, reason(failure)));
    }

    /** Each part, and then the transaction's own entry, may take as long as the whole commit of a small transaction. */
    private CompletionStage<TransactionOutcome> proposeInParts(
            OpenTransaction transaction, CommitRequest request, StoredChanges stored, TransactionChanges inMemory) {
        var owner = new PartProposer.Owner(
                request.requestId(), transaction.epoch(), () -> open.contains(transaction), request.timeout());
        return parts.propose(stored, owner)
                .thenCompose(proposed -> propose(
                        transaction,
                        request,
                        proposed,
                        inMemory,
                        System.nanoTime() + request.timeout().toNanos()))
                .whenComplete((outcome, failure) -> {
                    if (failure != null || outcome instanceof TransactionOutcome.Aborted) {
                        parts.abandon(request.requestId(), transaction.epoch());
                    }
                });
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

    private static TransactionChanges withSequences(TransactionChanges changes, Prepared.Written written) {
        if (written.sequences().isEmpty()) {
            return changes;
        }
        List<Change> all = new ArrayList<>(changes.changes());
        all.addAll(written.sequences());
        return new TransactionChanges(changes.tables(), all);
    }

    private CompletionStage<TransactionOutcome> propose(
            OpenTransaction transaction,
            CommitRequest request,
            Parts earlier,
            TransactionChanges changes,
            long deadline) {
        byte[] entry;
        try {
            entry = encoder.encode(new TransactionEntry.Transaction(
                    request.requestId(),
                    transaction.epoch(),
                    request.sessionUser(),
                    ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()),
                    request.isKeyed(),
                    request.results(),
                    earlier,
                    changes));
        } catch (IllegalArgumentException tooLarge) {
            return abort(
                    transaction,
                    SqlError.withHint(
                            "54000",
                            String.valueOf(tooLarge.getMessage()),
                            "Split the transaction into smaller ones."));
        }
        if (!open.propose(transaction, request.requestId())) {
            return abort(transaction, EXECUTOR_CHANGED);
        }
        return proposer.propose(request.requestId(), entry, deadline)
                .thenCompose(outcome -> settled(transaction, outcome));
    }

    private CompletionStage<TransactionOutcome> settled(OpenTransaction transaction, WriteOutcome outcome) {
        return switch (outcome) {
            case WriteOutcome.Applied applied
            when applied.result().results().stream().noneMatch(StatementResult::isError) -> {
                ended(transaction);
                yield done(new TransactionOutcome.Committed(applied.result().appliedIndex()));
            }
            case WriteOutcome.Applied ignored -> refused(transaction, EXECUTOR_CHANGED);
            case WriteOutcome.NotDone(SqlError error) -> refused(transaction, error);
            case WriteOutcome.Unknown(SqlError error) -> {
                role.inDoubt(transaction);
                yield done(new TransactionOutcome.Unknown(error));
            }
        };
    }

    private CompletionStage<TransactionOutcome> refused(OpenTransaction transaction, SqlError error) {
        open.refused(transaction);
        return abort(transaction, error);
    }

    private CompletionStage<TransactionOutcome> abort(OpenTransaction transaction, SqlError error) {
        return transaction.session().abort(error).handle((ended, lost) -> {
            ended(transaction);
            return new TransactionOutcome.Aborted(error);
        });
    }

    private static CompletionStage<TransactionOutcome> done(TransactionOutcome outcome) {
        return CompletableFuture.completedFuture(outcome);
    }

    // ---- what happens to sessions and in PostgreSQL

    /**
     * The session of a transaction is lost. If the log may still commit the transaction, PostgreSQL released its locks too early:
     * transactions that have read the old rows since then must not reach the log.
     */
    public void sessionLost(OpenTransaction transaction) {
        if (open.lost(transaction)) {
            role.mustRenew();
        }
        role.ended(transaction);
    }

    /** The stream of changes reports, in its order, that a transaction was rolled back. */
    public void rolledBack(long xid) {
        if (open.rolledBack(xid)) {
            role.mustRenew();
        }
    }

    /** The stream of changes broke. The changes of open transactions cannot be collected any more. */
    public void captureLost() {
        open.abortUnproposed(CAPTURE_LOST);
    }

    /** The stream of changes waits for a lock of the transaction with this session or id. */
    public void blocksCapture(int pid, long xid) {
        open.abortBlocker(pid, xid);
    }

    // ---- the applier's side

    /** The applier starts in the epoch that the ledger names. */
    public void begin(TransactionEpoch epoch) {
        role.begin(epoch);
    }

    /** The epoch in force at the applied index. */
    public TransactionEpoch epoch() {
        return role.epoch();
    }

    /** The transaction of a decided entry, if it is still open on this node. */
    public @Nullable OpenTransaction openOf(RequestId requestId) {
        return open.of(requestId);
    }

    /**
     * Ends all transactions on this node, because the epoch ends at the applier's slot or the applier starts again. Returns the process
     * ids of sessions that did not end in time. Blocks; the applier's thread only.
     */
    public List<Integer> endAll(Duration timeout) throws InterruptedException {
        role.stop();
        return open.abortAll(EXECUTOR_CHANGED, timeout);
    }

    /** Another epoch is in force. */
    public void changed(TransactionEntry.EpochChange change) {
        if (change.executor() != null && !self.equals(change.executor())) {
            othersEpochs.incrementAndGet();
        }
        role.changed(change);
    }

    /**
     * How often another node began to run transactions. Afterwards the locks and subscriptions of sessions on this node have no effect on
     * clients of the cluster any more.
     */
    public long othersEpochs() {
        return othersEpochs.get();
    }
}
