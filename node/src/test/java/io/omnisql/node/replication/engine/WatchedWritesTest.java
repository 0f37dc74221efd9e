package io.omnisql.node.replication.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.omnipaxos.NodeId;
import io.omnisql.session.cluster.Term;
import io.omnisql.session.cluster.WatchedWrite;
import io.omnisql.session.cluster.WatchedWrite.Outcome;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class WatchedWritesTest {
    private static final Term FIRST = new Term(new NodeId(1), 11);
    private static final Term SECOND = new Term(new NodeId(2), 22);

    private final WatchedWrites writes = new WatchedWrites();

    private static ByteBuffer bytes(String text) {
        return StandardCharsets.US_ASCII.encode(text);
    }

    private static CompletableFuture<Outcome> outcome(WatchedWrite write) {
        return write.outcome().toCompletableFuture();
    }

    @Test
    void writeIsCommittedByTheCommitOfTheTransactionThatHasItsId() {
        WatchedWrite write = writes.watch(FIRST);

        writes.message(7, bytes("0".repeat(WatchedWrite.ID_CHARS) + "forged"));
        writes.committed(7, 1);
        writes.message(8, bytes(write.id() + "INSERT 0 1"));
        assertThat(outcome(write)).isNotDone();
        writes.committed(8, 2);

        assertThat(outcome(write)).isCompletedWithValue(new Outcome.Committed(bytes("INSERT 0 1"), 2));
        assertThat(writes.size()).isZero();
    }

    @Test
    void messageOfASubtransactionNamesItsTopLevelTransactionWithTheEpoch() {
        WatchedWrite write = writes.watch(FIRST);

        writes.message(-7, bytes(write.id() + WatchedWrite.TOP_LEVEL + ((4L << 32) - 8)));
        writes.committed(-8, 2);

        assertThat(outcome(write)).isCompletedWithValue(new Outcome.Committed(bytes(""), 2));
    }

    @Test
    void writeIsRolledBackOnlyWhenALaterTermOpensWithoutItsCommit() {
        WatchedWrite write = writes.watch(FIRST);
        writes.message(8, bytes(write.id()));

        writes.opened(FIRST);
        assertThat(outcome(write)).isNotDone();
        writes.opened(SECOND);

        assertThat(outcome(write)).isCompletedWithValue(new Outcome.RolledBack());
        assertThat(outcome(writes.watch(FIRST))).isCompletedWithValue(new Outcome.RolledBack());
    }

    @Test
    void outcomeIsUnknownAfterAGapInTheLog() {
        WatchedWrite write = writes.watch(FIRST);

        writes.giveUp();
        writes.opened(SECOND);

        assertThat(outcome(write)).isCompletedWithValue(new Outcome.Unknown());
    }
}
