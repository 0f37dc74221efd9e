package io.omnisql.node.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.node.apply.CommitBarrier.Answer;
import io.omnisql.node.apply.Resolution.Decision;
import io.omnisql.node.sql.RequestId;
import io.omnisql.omnipaxos.Configuration;
import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommitBarrierTest {
    private static final Entry COMMAND =
            Commands.id(1).sql("INSERT INTO t VALUES (1)").entry();
    private static final RequestId ID = Commands.id(1).requestId();
    private static final Entry STOP_SIGN =
            new Entry.StopSign(Configuration.ofMajorities(2, List.of(new NodeId(1), new NodeId(2))));

    @TempDir
    Path folder;

    private final AtomicLong nanos = new AtomicLong();
    private final ListedLog log = new ListedLog();
    private Resolutions resolutions = new Resolutions(log);

    private CommitBarrier barrier(long undecidedBelow) throws IOException {
        return new CommitBarrier(new CommitBarrierFile(file()), resolutions, undecidedBelow, nanos::get);
    }

    private Path file() {
        return folder.resolve("held-slot");
    }

    private void decide(Entry... entries) {
        for (Entry entry : entries) {
            resolutions.decided(log.add(entry), List.of(entry));
        }
    }

    private static Entry resolution(long slot, Decision decision) {
        return new Entry.Command(new Resolution(slot, decision).encode());
    }

    /** Simulates an applier that executes a command for that time. */
    private void simulateExecution(CommitBarrier barrier, long slot, Duration time) throws IOException {
        barrier.reach(slot, ID);
        barrier.alone(true);
        nanos.addAndGet(time.toNanos());
        barrier.mark();
    }

    @Test
    void votesOnlyToCancelALongRunningCommand() throws Exception {
        CommitBarrier barrier = barrier(0);

        assertThat(barrier.hold(0)).isEqualTo(Answer.NOT_YET);
        simulateExecution(barrier, 0, CommitBarrier.LONG.dividedBy(2));
        assertThat(barrier.hold(0)).isEqualTo(Answer.NOT_YET);
        assertThat(barrier.pass(0, 1)).isTrue();
        assertThat(barrier.hold(0)).isEqualTo(Answer.PASSED);
        assertThat(barrier.hold(1)).isEqualTo(Answer.NOT_YET);
        assertThat(file()).doesNotExist();
    }

    @Test
    void votesOnlyToCancelACommandInItsOwnTransaction() throws Exception {
        CommitBarrier barrier = barrier(0);
        barrier.reach(0, ID);
        barrier.alone(false);
        nanos.addAndGet(CommitBarrier.LONG.toNanos());
        barrier.mark();

        assertThat(barrier.hold(0)).isEqualTo(Answer.NOT_YET);
        assertThat(barrier.isTooLongTogether()).isTrue();
        assertThat(barrier.demandsAlone(0)).isTrue();
    }

    @Test
    void votedCommandWaitsForTheResolution() throws Exception {
        decide(COMMAND);
        CommitBarrier barrier = barrier(0);
        simulateExecution(barrier, 0, CommitBarrier.LONG);
        assertThat(barrier.hold(0)).isEqualTo(Answer.HELD);

        CompletableFuture<Boolean> passing = CompletableFuture.supplyAsync(() -> passed(barrier, 0));
        while (barrier.waitsAt() == null) {
            Thread.onSpinWait();
        }
        assertThat(passing).isNotDone();
        decide(resolution(0, Decision.CONTINUE));
        barrier.check();

        assertThat(passing).succeedsWithin(Duration.ofSeconds(10)).isEqualTo(true);
        assertThat(file()).doesNotExist();
        assertThat(barrier.hold(0)).isEqualTo(Answer.PASSED);
    }

    private static boolean passed(CommitBarrier barrier, long slot) {
        try {
            return barrier.pass(slot, slot + 1);
        } catch (IOException | LocalFailureException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void cancelledCommandDoesNotCommit() throws Exception {
        decide(COMMAND, COMMAND, resolution(1, Decision.CANCEL));
        CommitBarrier barrier = barrier(0);
        barrier.begin(0);

        assertThat(barrier.firstCancelled(0, 2)).isEqualTo(1);
        assertThat(barrier.pass(0, 1)).isTrue();
        assertThat(barrier.isCancelled(1)).isTrue();
        assertThat(barrier.pass(1, 2)).isFalse();
        assertThat(barrier.pass(0, 2)).isFalse();
    }

    @Test
    void cancellationVoteIsDurable() throws Exception {
        decide(COMMAND);
        CommitBarrier before = barrier(0);
        simulateExecution(before, 0, CommitBarrier.LONG);
        assertThat(before.hold(0)).isEqualTo(Answer.HELD);

        CommitBarrier after = barrier(1);

        assertThat(after.demandsAlone(0)).isTrue();
        after.reach(0, ID);
        CompletableFuture<Boolean> passing = CompletableFuture.supplyAsync(() -> passed(after, 0));
        while (after.waitsAt() == null) {
            Thread.onSpinWait();
        }
        decide(resolution(0, Decision.CANCEL));
        after.check();
        assertThat(passing).succeedsWithin(Duration.ofSeconds(10)).isEqualTo(false);
    }

    @Test
    void commitOfAnotherSlotKeepsTheVote() throws Exception {
        decide(COMMAND, COMMAND);
        CommitBarrier before = barrier(0);
        simulateExecution(before, 1, CommitBarrier.LONG);
        assertThat(before.hold(1)).isEqualTo(Answer.HELD);

        CommitBarrier after = barrier(0); // PostgreSQL lost its last commits.
        simulateExecution(after, 0, CommitBarrier.LONG);

        assertThat(after.hold(0)).isEqualTo(Answer.NOT_YET);
        assertThat(after.pass(0, 1)).isTrue();
        assertThat(new CommitBarrierFile(file()).read()).contains(new CommitBarrierFile.Mark(1, true));
    }

    @Test
    void outcomePossiblyReportedBeforeARestartIsNotCancelled() throws Exception {
        CommitBarrier barrier = barrier(5);
        simulateExecution(barrier, 4, CommitBarrier.LONG);

        assertThat(barrier.hold(4)).isEqualTo(Answer.PASSED);
    }

    @Test
    void outcomeNotReportedBeforeARestartCanBeCancelled() throws Exception {
        simulateExecution(barrier(0), 4, CommitBarrier.LONG);
        CommitBarrier barrier = barrier(5);
        simulateExecution(barrier, 4, Duration.ZERO);

        assertThat(barrier.hold(4)).isEqualTo(Answer.HELD);
    }

    @Test
    void lostCommitOfThisProcessIsNotCancelled() throws Exception {
        CommitBarrier barrier = barrier(0);
        barrier.reach(0, ID);
        assertThat(barrier.pass(0, 1)).isTrue();
        simulateExecution(barrier, 0, CommitBarrier.LONG);

        assertThat(barrier.hold(0)).isEqualTo(Answer.PASSED);
    }

    @Test
    void firstResolutionIsFinal() throws Exception {
        decide(COMMAND, resolution(0, Decision.CONTINUE), resolution(0, Decision.CANCEL));
        resolutions.complete(0);

        assertThat(resolutions.cancels(0)).isFalse();
    }

    @Test
    void resolutionIsVoidAfterAMembershipChangeUnlessForced() throws Exception {
        decide(COMMAND, STOP_SIGN, resolution(0, Decision.CANCEL));
        resolutions.complete(0);
        assertThat(resolutions.cancels(0)).isNull();

        decide(resolution(0, Decision.CANCEL_ANYWAY));
        assertThat(resolutions.cancels(0)).isTrue();
    }

    @Test
    void resolutionsBeforeARestartAreReadFromTheLog() throws Exception {
        decide(COMMAND, COMMAND, resolution(1, Decision.CONTINUE), COMMAND);
        resolutions = new Resolutions(log);
        resolutions.decided(log.add(COMMAND), List.of(COMMAND));
        decide(resolution(1, Decision.CANCEL), resolution(3, Decision.CANCEL));

        resolutions.complete(1);

        assertThat(resolutions.cancels(1)).isFalse();
        assertThat(resolutions.firstCancelled(1, 5)).isEqualTo(3);
        resolutions.applied(4);
        assertThat(resolutions.cancels(4)).isNull();
    }

    @Test
    void damagedFileIsRefused() throws Exception {
        Files.writeString(file(), "slot 4 hel");

        assertThatThrownBy(() -> barrier(0)).isInstanceOf(IOException.class).hasMessageContaining("is damaged");
    }

    @Test
    void resolutionsAndCommandsHaveDistinctEncodings() {
        for (Decision decision : Decision.values()) {
            assertThat(Resolution.of(new Resolution(4_711, decision).encode()))
                    .isEqualTo(new Resolution(4_711, decision));
        }
        assertThat(Resolution.of(((Entry.Command) COMMAND).bytes())).isNull();
        assertThat(Resolution.of(new byte[] {2, 0, 0, 0, 0, 0, 0, 0, 0, 3})).isNull();
        assertThat(Resolution.of(new byte[0])).isNull();
    }
}
