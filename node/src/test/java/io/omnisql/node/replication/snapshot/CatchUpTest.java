package io.omnisql.node.replication.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.omnipaxos.NodeId;
import org.junit.jupiter.api.Test;

/** A receiver of a snapshot, and a member that keeps its log for it. */
class CatchUpTest {
    private final CatchUp receiver = new CatchUp();
    private boolean hasRoom = true;
    private long nanos;
    private final LogHolds member = new LogHolds(() -> hasRoom, () -> nanos);

    /** Returns the index from which the member keeps its log afterwards. */
    private long round(long ofReceiver, long ofMember) {
        receiver.next(ofReceiver).ifPresent(index -> {
            member.hold(new NodeId(3), index);
            receiver.answered(ofMember);
        });
        return member.keptFrom();
    }

    @Test
    void logIsKeptFromTheEndOfTheTablesUntilTheReceiverHasCaughtUp() {
        assertThat(round(5, 1_000)).as("while the tables are copied").isEqualTo(LogHolds.NONE);
        receiver.walBegins();
        assertThat(round(5, 2_000)).isZero();
        receiver.fetched(1_500);

        assertThat(round(5, 3_000)).as("before the installation").isEqualTo(1_500);
        assertThat(round(2_900, 4_000)).isEqualTo(2_900);
        assertThat(round(4_000, 5_000)).isEqualTo(LogHolds.NONE);
        assertThat(receiver.next(4_000)).isEmpty();
    }

    @Test
    void smallSnapshotSendsNoRequest() {
        receiver.walBegins();
        receiver.fetched(1_500);

        assertThat(receiver.next(5)).isEmpty();
    }

    @Test
    void holdEndsWithAFullDiskASilentReceiverOrAFailedSnapshot() {
        receiver.walBegins();
        hasRoom = false;
        assertThat(round(5, 2_000)).isEqualTo(LogHolds.NONE);
        hasRoom = true;
        assertThat(member.keptFrom()).isZero();

        nanos += 2 * LogHolds.SILENCE_MAX.toNanos();
        assertThat(member.keptFrom()).isEqualTo(LogHolds.NONE);

        assertThat(round(5, 2_000)).isZero();
        receiver.failed();
        assertThat(round(5, 2_000)).isEqualTo(LogHolds.NONE);
    }

    @Test
    void receiverThatStandsStillReleasesTheLog() {
        receiver.walBegins();
        assertThat(round(5, 2_000)).isZero();
        receiver.fetched(1_500);

        for (int round = 0; round < CatchUp.IDLE_ROUNDS_MAX; round++) {
            assertThat(round(1_500, 2_000)).isEqualTo(1_500);
        }

        assertThat(round(1_500, 2_000)).isEqualTo(LogHolds.NONE);
    }
}
