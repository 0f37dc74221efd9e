package io.omnisql.node.transaction;

import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.gateway.WriteOutcome;
import io.omnisql.node.sql.ReplicatedCommand;
import io.omnisql.node.sql.RequestId;
import io.omnisql.node.sql.RolePasswords;
import io.omnisql.node.transaction.TransactionEntry.Finish;
import io.omnisql.node.transaction.TransactionEntry.Prepare;
import io.omnisql.omnipaxos.NodeId;
import java.time.Duration;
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
    private final PreparedLocks preparedLocks;
    private final IndexBuilds indexBuilds;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("transactions").daemon().factory());
    private final EntryEncoder encoder;
    private final UnaryOperator<String> passwordVerifier;
    private final ExecutorRole role;
    private final Committer committer;
    private final OpenTransactions open = new OpenTransactions();
    private volatile EntryProposer proposer = (requestId, entry, deadline) -> CompletableFuture.completedFuture(
            new WriteOutcome.NotDone(SqlError.of("57P03", "the node is starting up")));
    private volatile SequenceLog sequences = backendPid -> CompletableFuture.completedFuture(false);
    private final NodeId self;
    private final AtomicLong othersEpochs = new AtomicLong();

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
            IndexBuilds indexBuilds,
            EntryEncoder encoder,
            UnaryOperator<String> passwordVerifier) {
        this(self, capture, preparedTransactions, indexBuilds, encoder, passwordVerifier, System::nanoTime);
    }

    TransactionCoordinator(
            NodeId self,
            ChangeCapture capture,
            PreparedTransactions preparedTransactions,
            IndexBuilds indexBuilds,
            EntryEncoder encoder,
            UnaryOperator<String> passwordVerifier,
            LongSupplier roleClock) {
        this.self = self;
        this.preparedTransactions = preparedTransactions;
        this.passwordVerifier = passwordVerifier;
        this.capture = capture;
        this.encoder = encoder;
        this.indexBuilds = indexBuilds;
        this.preparedLocks = new PreparedLocks(roleClock);
        this.role = new ExecutorRole(
                self, open, preparedLocks, change -> propose(change), pid -> sequences.record(pid), roleClock);
        this.committer = new Committer(
                capture,
                preparedTransactions,
                preparedLocks,
                open,
                role,
                encoder,
                (requestId, entry, deadline) -> proposer.propose(requestId, entry, deadline),
                pid -> sequences.record(pid));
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
            if (!preparedLocks.isEmpty() && !capture.isReady()) {
                role.mustRenew(); // The stream can start between two epochs.
            }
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
        committer.ended(transaction);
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

    /** Like {@link ChangeCapture#catchUp}, but completes at the latest after the timeout. */
    public CompletionStage<Void> awaitCapture(Duration timeout) {
        return capture.catchUp().toCompletableFuture().completeOnTimeout(null, timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Commits or prepares the transaction on all nodes, or on none. May block while {@link TransactionSession#prepare} does. */
    public CompletionStage<TransactionOutcome> commit(OpenTransaction transaction, CommitRequest request) {
        return committer.commit(transaction, request);
    }

    /**
     * Executes COMMIT PREPARED or ROLLBACK PREPARED on all nodes. First this node becomes the executor: it then knows whether the transaction can
     * still commit. Fails as {@link #admit} does.
     */
    public CompletionStage<WriteOutcome> finish(Finish entry, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        TransactionSession placeholder = preparedTransactions.get(TransactionSession.PREPARED_PREFIX);
        return admit(placeholder, true, deadline).thenCompose(admitted -> {
            ended(admitted);
            return proposeFinish(entry, deadline);
        });
    }

    private CompletionStage<WriteOutcome> proposeFinish(Finish entry, long deadline) {
        String obstacle = entry.commits() ? preparedLocks.obstacle(entry.gid()) : null;
        return obstacle == null
                ? proposer.propose(entry.requestId(), encoder.encode(entry), deadline)
                : CompletableFuture.completedFuture(new WriteOutcome.NotDone(new SqlError(
                        "55000",
                        "the changes of prepared transaction \"" + entry.gid() + "\" cannot be applied any more",
                        obstacle,
                        "Use ROLLBACK PREPARED. Or remove the cause, and move the leadership to another node.")));
    }

    /** The unfinished indexes of this node's sessions. */
    public IndexBuilds indexBuilds() {
        return indexBuilds;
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
        preparedLocks.clear();
        return open.abortAll(EXECUTOR_CHANGED, timeout);
    }

    /** Whether this process will run the transactions of the epoch that begins with the entry. Must precede {@link #changed}. */
    public boolean claim(TransactionEntry.EpochChange change) {
        return role.claim(change);
    }

    /** See {@link ChangeCapture#isReady}. */
    public boolean isCapturing() {
        return capture.isReady();
    }

    /** The locks of clients' prepared transactions in this epoch. */
    public PreparedLocks preparedLocks() {
        return preparedLocks;
    }

    /** The access to a transaction that is prepared in this node's PostgreSQL. */
    public TransactionSession sessionOf(Prepare entry) {
        return preparedTransactions.get(entry.state().name());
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
