package io.omnisql.node.replication.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.postgres.server.WalRetries;
import java.util.concurrent.TimeUnit;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RejectedWalTest {
    /** The seconds of ten minutes in which the rejection counts as proven. Each function gives a value for a second. */
    private static IntStream verdicts(
            IntToLongFunction replayed, IntToLongFunction retries, IntToLongFunction failures) {
        var rejected = new RejectedWal();
        return IntStream.range(0, 600)
                .filter(second -> rejected.isProven(
                        replayed.applyAsLong(second),
                        new WalRetries(retries.applyAsLong(second), failures.applyAsLong(second)),
                        TimeUnit.SECONDS.toNanos(second)));
    }

    @Test
    void retriesAtOnePositionProveItForAsLongAsTheyGoOn() {
        assertThat(verdicts(_ -> 7, second -> 50L * Math.min(second, 8), _ -> 0))
                .containsExactly(5, 6, 7, 8);
    }

    /** Otherwise two such standbys would give each other their data again and again. */
    @Test
    void proofHoldsBetweenRetriesUntilTheReplayAdvances() {
        var rejected = new RejectedWal();
        IntStream stuck = IntStream.range(0, 30).filter(second -> {
            var retries = new WalRetries(50L * Math.min(second, 8), 0);
            boolean _ = rejected.isProven(second < 20 ? 7 : 8, retries, TimeUnit.SECONDS.toNanos(second));
            return rejected.isStuck();
        });

        assertThat(stuck)
                .containsExactlyElementsOf(IntStream.range(5, 20).boxed().toList());
    }

    @Test
    void replayThatWaitsForAQueryOrALongRecordProvesNothing() {
        assertThat(verdicts(_ -> 7, _ -> 1_000, _ -> 0)).isEmpty();
    }

    @Test
    void slowReplayProvesNothing() {
        assertThat(verdicts(second -> second / 4, second -> 50L * second, _ -> 0))
                .isEmpty();
    }

    @Test
    void retriesOfAFailingReceiverProveNothing() {
        assertThat(verdicts(_ -> 7, second -> 50L * second, second -> second)).isEmpty();
    }

    @Test
    void rareRetriesOfAnIdleStandbyDoNotAddUp() {
        assertThat(verdicts(_ -> 7, second -> 5L * (second / 10), _ -> 0)).isEmpty();
    }
}
