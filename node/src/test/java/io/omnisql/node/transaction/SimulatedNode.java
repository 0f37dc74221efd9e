package io.omnisql.node.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.gateway.AppliedResult;
import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.gateway.StatementResult;
import io.omnisql.node.gateway.WriteOutcome;
import io.omnisql.node.sql.RequestId;
import io.omnisql.node.transaction.SimulatedHistory.Command;
import io.omnisql.node.transaction.SimulatedHistory.Increment;
import io.omnisql.node.transaction.SimulatedHistory.Transactional;
import io.omnisql.node.transaction.SimulatedHistory.Update;
import io.omnisql.node.transaction.TransactionEntry.EpochChange;
import io.omnisql.node.transaction.TransactionEntry.Transaction;
import io.omnisql.node.transaction.TransactionSimulationTest.Rule;
import io.omnisql.omnipaxos.simulation.SimulatedLog;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One process of a node in virtual time: the real {@link TransactionCoordinator} between models of the gateway, the applier, the change
 * stream and PostgreSQL's row locks.
 */
final class SimulatedNode implements ChangeCapture {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final SqlError LATE = SqlError.of("57P03", "no quorum answered in time");
    /** PostgreSQL commits without waiting for the disk, so a crash loses its latest entries. */
    private static final int LOST_ENTRIES_MAX = 20;

    private final SimulatedLog<Command> log;
    private final SimulatedLog<Command>.NodeProcess process;
    private final SimulatedHistory history;
    private final SplittableRandom random;
    private final TransactionCoordinator coordinator;
    private final IdentityHashMap<byte[], TransactionEntry> encoded = new IdentityHashMap<>();
    private final Map<RequestId, CompletableFuture<WriteOutcome>> proposals = new HashMap<>();
    private final Map<Integer, Session> rowLocks = new TreeMap<>();
    private final Map<Long, Update> fences = new HashMap<>();
    private final Deque<Runnable> changeStream = new ArrayDeque<>();
    private int appliedIndex;

    SimulatedNode(
            SimulatedLog<Command> log,
            SimulatedLog<Command>.NodeProcess process,
            SimulatedHistory history,
            SplittableRandom random) {
        this.log = log;
        this.process = process;
        this.history = history;
        this.random = random;
        IndexBuilds none = pid -> {
            throw new AssertionError("No session builds an index");
        };
        coordinator = new TransactionCoordinator(
                process.id(),
                this,
                new NoPreparedTransactions(),
                none,
                this::encode,
                UnaryOperator.identity(),
                log::nanoTime);
        coordinator.connect(
                (id, bytes, _) -> propose(new Transactional(id, Objects.requireNonNull(encoded.remove(bytes)))),
                _ -> CompletableFuture.completedFuture(true)); // The model has no sequences.
        appliedIndex = (int) process.decidedIndex();
        crashPostgres();
        work();
    }

    SimulatedLog<Command>.NodeProcess process() {
        return process;
    }

    private byte[] encode(TransactionEntry entry) {
        byte[] reference = new byte[0];
        encoded.put(reference, entry);
        return reference;
    }

    /** Runs the action after a random delay, unless the process has crashed by then. */
    private void within(int millis, Runnable action) {
        log.after(Duration.ofMillis(1L + random.nextInt(millis)), () -> {
            if (process.isRunning()) {
                action.run();
            }
        });
    }

    private void work() {
        coordinator.sweep();
        for (int count = random.nextInt(4); count > 0 && !changeStream.isEmpty(); count--) {
            changeStream.remove().run();
        }
        for (int count = random.nextInt(6); count > 0 && appliedIndex < process.decidedIndex(); count--) {
            applyNext();
        }
        within(random.nextInt(30) == 0 ? 1_000 : 60, this::work);
    }

    // ---- clients

    void beginTransaction(boolean isNeeded) {
        var session = new Session();
        var _ = coordinator
                .admit(session, isNeeded, log.nanoTime() + TIMEOUT.toNanos())
                .thenAccept(session::admitted);
    }

    void proposeStatement() {
        var _ = propose(new Increment(history.nextRequestId(), random.nextInt(SimulatedHistory.ROWS)));
    }

    // ---- faults

    void crashPostgres() {
        appliedIndex = Math.max(0, appliedIndex - random.nextInt(LOST_ENTRIES_MAX));
        restartApplier();
    }

    /** Terminates the session that locks a row. The change stream reports that before the changes of the row's next writer. */
    void terminateSession() {
        Session session = rowLocks.get(random.nextInt(SimulatedHistory.ROWS));
        if (session != null) {
            session.end();
            if (history.follows(Rule.R1)) {
                changeStream.add(() -> coordinator.rolledBack(session.id.sequence()));
            }
            within(1_000, () -> coordinator.sessionLost(session.transaction()));
        }
    }

    // ---- gateway

    private CompletionStage<WriteOutcome> propose(Command command) {
        var outcome = new CompletableFuture<WriteOutcome>();
        proposals.put(command.requestId(), outcome);
        long deadline = log.nanoTime() + TIMEOUT.toNanos();
        within(10, () -> attempt(command, deadline, false));
        return outcome;
    }

    private void attempt(Command command, long deadlineNanos, boolean wasAccepted) {
        if (log.nanoTime() > deadlineNanos) {
            boolean isInDoubt = wasAccepted && history.follows(Rule.R14);
            answer(command, isInDoubt ? new WriteOutcome.Unknown(LATE) : new WriteOutcome.NotDone(LATE));
        } else if (proposals.containsKey(command.requestId())) {
            boolean isAccepted = process.propose(command) || wasAccepted;
            within(3_000, () -> attempt(command, deadlineNanos, isAccepted));
        }
    }

    private void answer(Command command, WriteOutcome outcome) {
        CompletableFuture<WriteOutcome> waiting = proposals.remove(command.requestId());
        if (waiting != null) {
            waiting.complete(outcome);
        }
    }

    // ---- applier

    private void applyNext() {
        Command command = log.command(appliedIndex);
        boolean counts = history.at(appliedIndex + 1).isChanged();
        if (command != null && counts && !apply(command)) {
            restartApplier();
            return;
        }
        appliedIndex++;
        if (command != null) {
            var result = new StatementResult(new byte[0], counts ? null : TransactionCoordinator.SERIALIZATION_FAILURE);
            answer(
                    command,
                    new WriteOutcome.Applied(new AppliedResult(appliedIndex - 1, appliedIndex, List.of(result))));
        }
    }

    /** Returns false if the session of the entry's transaction is lost. */
    private boolean apply(Command command) {
        switch (command) {
            case Increment(var _, int row) -> checkUnlocked(row);
            case Transactional(var id, Transaction entry) -> {
                OpenTransaction own = coordinator.openOf(id);
                if (own == null) {
                    checkUnlocked(Update.of(entry).row());
                } else if (own.session()
                        .commit(new LedgerStatement("", List.of(), List.of()))
                        .toCompletableFuture()
                        .isCompletedExceptionally()) {
                    return false;
                } else {
                    coordinator.ended(own);
                }
            }
            case Transactional(var _, var change) -> {
                if (history.follows(Rule.R15)) {
                    endTransactions();
                }
                coordinator.claim((EpochChange) change);
                coordinator.changed((EpochChange) change);
            }
        }
        return true;
    }

    private void checkUnlocked(int row) {
        assertThat(rowLocks)
                .as("T5 a client of node %s has locked the row of slot %d", process.id(), appliedIndex)
                .doesNotContainKey(row);
    }

    private void restartApplier() {
        endTransactions();
        coordinator.begin(history.at(appliedIndex).epoch());
    }

    private void endTransactions() {
        try {
            coordinator.endAll(Duration.ZERO);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    // ---- PostgreSQL

    @Override
    public byte[] token() {
        return new byte[0];
    }

    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public CompletionStage<Void> catchUp() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<CollectedChanges> await(long fence) {
        Update update = Objects.requireNonNull(fences.remove(fence));
        var changes = new CompletableFuture<CollectedChanges>();
        changeStream.add(() -> changes.complete(new CollectedChanges(update.changes(), null)));
        return changes;
    }

    /** A client's session that locks a row, adds 1 to it and commits. */
    private final class Session implements TransactionSession {
        private final RequestId id = history.nextRequestId();
        private final int row = random.nextInt(SimulatedHistory.ROWS);
        private @Nullable OpenTransaction transaction;
        private int value;
        private boolean isEnded;

        OpenTransaction transaction() {
            return Objects.requireNonNull(transaction);
        }

        void admitted(OpenTransaction admitted) {
            transaction = admitted;
            within(50, this::update);
        }

        private void update() {
            if (isEnded) {
                return;
            }
            if (rowLocks.putIfAbsent(row, this) == null) {
                value = history.at(appliedIndex).rows().get(row) + 1;
                within(100, this::sendCommit);
            } else {
                within(200, this::update);
            }
        }

        private void sendCommit() {
            var request = new CommitRequest(id, false, "app", List.of(), TIMEOUT);
            var _ = coordinator.commit(transaction(), request).thenAccept(outcome -> history.answered(id, outcome));
        }

        void end() {
            isEnded = true;
            rowLocks.remove(row, this);
        }

        @Override
        public CompletionStage<Prepared> prepare(byte[] token, long fence) {
            fences.put(fence, new Update(row, value));
            return isEnded
                    ? lost()
                    : CompletableFuture.completedFuture(new Prepared.Written(id.sequence(), List.of(), null));
        }

        @Override
        public CompletionStage<Void> commit(LedgerStatement record) {
            CompletionStage<Void> answer = isEnded ? lost() : CompletableFuture.allOf();
            end();
            return answer;
        }

        @Override
        public CompletionStage<Void> abort(SqlError reason) {
            end();
            return CompletableFuture.allOf();
        }

        @Override
        public int backendPid() {
            return (int) id.sequence();
        }

        private static <T> CompletionStage<T> lost() {
            return CompletableFuture.failedFuture(new IllegalStateException("The transaction has ended"));
        }
    }
}
