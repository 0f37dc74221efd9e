package io.omnisql.node.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.gateway.AppliedResult;
import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.gateway.WriteOutcome;
import io.omnisql.node.sql.ReplicatedCommand;
import io.omnisql.node.sql.RequestId;
import io.omnisql.node.transaction.TransactionEntry.EpochChange;
import io.omnisql.omnipaxos.NodeId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ExecutorRoleTest {
    private static final NodeId SELF = new NodeId(1);
    private static final long IDLE = Duration.ofSeconds(3).toNanos();
    private static final long DRAIN = Duration.ofMillis(300).toNanos();

    private long now;
    private final Deque<Proposal> proposals = new ArrayDeque<>();
    private final OpenTransactions open = new OpenTransactions();
    private CompletableFuture<Boolean> recording = CompletableFuture.completedFuture(true);
    private final ExecutorRole role =
            new ExecutorRole(SELF, open, new PreparedLocks(() -> now), this::propose, pid -> recording, () -> now);

    private record Proposal(EpochChange change, CompletableFuture<WriteOutcome> outcome) {}

    private void apply(EpochChange change) {
        role.claim(change);
        role.changed(change);
    }

    private CompletionStage<WriteOutcome> propose(EpochChange change) {
        var proposal = new Proposal(change, new CompletableFuture<>());
        proposals.add(proposal);
        return proposal.outcome;
    }

    /** The log decides the only entry that is proposed. */
    private void decide() {
        assertThat(proposals).hasSize(1);
        Proposal proposal = proposals.remove();
        apply(proposal.change);
        proposal.outcome.complete(new WriteOutcome.Applied(new AppliedResult(1, 2, List.of())));
    }

    private CompletableFuture<OpenTransaction> admit(boolean isNeeded) {
        return role.admit(new Session(), isNeeded, Long.MAX_VALUE / 2).toCompletableFuture();
    }

    private void sweepAfter(long nanos) {
        now += nanos;
        role.sweep();
    }

    private void end(OpenTransaction transaction) {
        open.remove(transaction);
        role.ended(transaction);
    }

    @BeforeEach
    void applierStarts() {
        role.begin(TransactionEpoch.FIRST);
    }

    /** Takes the role by a transaction that then ends. */
    private void lead() {
        CompletableFuture<OpenTransaction> transaction = admit(true);
        assertThat(transaction).isNotDone();
        decide();
        end(transaction.join());
    }

    private static void assertNotRunning(CompletableFuture<OpenTransaction> transaction) {
        assertThat(transaction.handle((admitted, failure) -> failure))
                .isCompletedWithValueMatching(failure -> failure instanceof TransactionRefused refused
                        && refused.error().sqlState().equals(ReplicatedCommand.NO_TRANSACTIONS_RUN));
    }

    @Test
    void unneededTransactionDoesNotTakeTheRole() {
        assertNotRunning(admit(false));
        assertThat(proposals).isEmpty();
    }

    @Test
    void roleEndsAlthoughUnneededTransactionsNeverPause() {
        lead();
        now += IDLE;
        OpenTransaction running = admit(false).join();
        role.sweep();
        assertThat(proposals).isEmpty();
        CompletableFuture<OpenTransaction> next = admit(false);
        assertThat(next).isNotDone();
        end(running);

        role.sweep();
        assertThat(proposals.element().change.executor()).isNull();
        assertThat(next).isNotDone();
        decide();

        assertNotRunning(next);
        assertThat(proposals).isEmpty();
    }

    @Test
    void roleEndsAfterARollbackOnlyWhenTheSequencesAreInTheLog() {
        lead();
        recording = CompletableFuture.completedFuture(false);
        sweepAfter(IDLE);
        recording = new CompletableFuture<>();
        sweepAfter(IDLE);
        sweepAfter(IDLE);
        assertThat(proposals).isEmpty();

        recording.complete(true);
        role.sweep();

        assertThat(proposals.element().change.executor()).isNull();
    }

    @Test
    void transactionWhoseEntryMayBeLostEndsWithANewEpoch() {
        lead();
        OpenTransaction transaction = admit(true).join();
        open.propose(transaction, new RequestId(1, 1, 1));

        role.inDoubt(transaction);

        sweepAfter(IDLE);
        assertThat(proposals).isEmpty();
        sweepAfter(IDLE);
        assertThat(proposals)
                .extracting(proposal -> proposal.change.next())
                .containsExactly(new TransactionEpoch(2, SELF));
    }

    @Test
    void neededTransactionKeepsTheRole() {
        lead();
        OpenTransaction needed = admit(true).join();

        sweepAfter(IDLE);

        assertThat(admit(false)).isCompleted();
        end(needed);
    }

    @Test
    void longStatementDoesNotKeepOthersWaiting() {
        lead();
        now += IDLE;
        OpenTransaction running = admit(false).join();
        role.sweep();
        CompletableFuture<OpenTransaction> next = admit(false);

        sweepAfter(DRAIN);

        assertThat(next).isCompleted();
        sweepAfter(IDLE); // The statement is known to be long now.
        assertThat(admit(false)).isCompleted();
        end(running);
    }

    @Test
    void roleCanBeTakenAgainAfterAFailureToLeaveIt() {
        lead();
        sweepAfter(IDLE);
        proposals.remove().outcome.complete(new WriteOutcome.NotDone(SqlError.of("57P03", "no leader")));

        CompletableFuture<OpenTransaction> next = admit(false);
        assertThat(next).isNotDone();
        decide();

        assertThat(next).isCompleted();
    }

    @Test
    void epochThatTheNodeBeganBeforeItsRestartIsNotUsed() {
        CompletableFuture<OpenTransaction> transaction = admit(true);
        proposals.remove();

        apply(new EpochChange(new RequestId(1, 2, 1), 1, SELF));

        assertThat(transaction).isNotDone();
        decide();
        assertThat(transaction.join().epoch()).isEqualTo(2);
    }

    @Test
    void epochThatIsAppliedAgainAfterACrashOfPostgresIsNotUsed() {
        CompletableFuture<OpenTransaction> before = admit(true);
        EpochChange first = proposals.element().change;
        decide();
        end(before.join());
        role.stop();
        role.begin(TransactionEpoch.FIRST);
        CompletableFuture<OpenTransaction> after = admit(true);

        apply(first);

        assertThat(after).isNotDone();
        decide();
        assertThat(after.join().epoch()).isEqualTo(2);
    }

    private static final class Session implements TransactionSession {
        @Override
        public CompletionStage<Prepared> prepare(byte[] token, long fence) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Void> commit(LedgerStatement record) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Void> abort(SqlError reason) {
            throw new UnsupportedOperationException();
        }

        @Override
        public int backendPid() {
            return 0;
        }
    }
}
