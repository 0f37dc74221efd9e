package io.omnisql.node.replication.role;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LeaderLeaseTest {
    private final Deque<CompletableFuture<Boolean>> questions = new ArrayDeque<>();
    private long nanos;
    private final LeaderLease lease = new LeaderLease(() -> nanos, this::ask);

    private CompletableFuture<Boolean> ask() {
        questions.add(new CompletableFuture<>());
        return questions.getLast();
    }

    private void pass(long millis) {
        nanos += Duration.ofMillis(millis).toNanos();
    }

    private void answer(boolean isConfirmed) {
        questions.remove().complete(isConfirmed);
    }

    @Test
    void leaseCountsFromTheQuestion() {
        lease.keep();
        assertThat(lease.isHeld()).isFalse();

        pass(LeaderLease.DURATION.toMillis() - 1);
        answer(true);
        assertThat(lease.isHeld()).isTrue();

        pass(1);
        assertThat(lease.isHeld()).isFalse();
    }

    @Test
    void slowConfirmationReleasesOnlyTheAnswersThatItCovers() {
        lease.keep();
        pass(100);
        CompletableFuture<Void> early = lease.await();
        pass(200);
        CompletableFuture<Void> late = lease.await();

        pass(700);
        answer(true);
        assertThat(early).isCompleted();
        assertThat(late).isNotDone();

        pass(1_000);
        answer(true);
        assertThat(late).isCompleted();
    }

    @Test
    void failedConfirmationIsRepeatedWhileAnAnswerWaits() {
        CompletableFuture<Void> waiting = lease.await();
        answer(false);
        lease.tick();
        assertThat(waiting).isNotDone();

        waiting.cancel(false);
        answer(false);
        lease.tick();

        assertThat(questions).isEmpty();
    }

    @Test
    void leaseIsRenewedAfterARequestButNotForever() {
        lease.keep();
        for (int tick = 0; tick < 100; tick++) {
            if (!questions.isEmpty()) {
                answer(true);
            }
            pass(LeaderLease.TICK.toMillis());
            lease.tick();
            assertThat(lease.isHeld()).isTrue();
        }
        questions.forEach(question -> question.complete(true));
        questions.clear();

        pass(10_000);
        lease.tick();

        assertThat(questions).isEmpty();
    }

    @Test
    void endOfTheTermEndsTheLeaseAndItsWaits() {
        CompletableFuture<Void> waiting = lease.await();

        lease.end();
        answer(true);

        assertThat(waiting).isCompletedExceptionally();
        assertThat(lease.isHeld()).isFalse();
        assertThat(lease.await()).isCompletedExceptionally();
    }
}
