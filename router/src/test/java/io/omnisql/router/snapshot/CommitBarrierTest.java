package io.omnisql.router.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.router.PlainGroups;
import io.omnisql.router.commit.Participant;
import io.omnisql.router.commit.TwoPhaseCommit;
import io.omnisql.router.wire.Backend;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A commit in two groups stands before one of its statements when a reader asks for the barrier. */
@Timeout(120)
class CommitBarrierTest {
    private static final String WAITING = "SELECT mode FROM pg_locks WHERE NOT granted";

    @AutoClose
    static PlainGroups groups;

    private static int lastId;

    private final int id = ++lastId;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();

    /** It lets the commit go on at the worst moment, between its two reads, or else when an attempt has failed. */
    private final class Reader implements CommitBarrier.Snapshots {
        private final Future<?> commit;
        private int attempts;
        private int rows;

        Reader(Future<?> commit) {
            this.commit = commit;
        }

        @Override
        public void prepare(List<Integer> members) {
            if (++attempts > 1) {
                resumed.complete(null);
            }
        }

        @Override
        public void take() throws IOException {
            rows = rowsIn(2, 100 + id);
            resumed.complete(null);
            await().pollInterval(Duration.ofMillis(10))
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> commit.isDone() || !groups.query(1, WAITING).isEmpty());
            rows += rowsIn(1, id);
        }
    }

    @BeforeAll
    static void start() throws IOException {
        groups = PlainGroups.start();
        var _ = groups.createTable("item");
    }

    @ParameterizedTest
    @CsvSource({"1, INSERT INTO omnisql.decision", "2, PREPARE TRANSACTION", "1, COMMIT", "2, COMMIT PREPARED"})
    void readerSeesBothRowsOrNone(int group, String statement) throws IOException {
        try (Backend first = insert(1, id);
                Backend second = insert(2, 100 + id)) {
            var _ = groups.relay(group).before(statement, () -> {
                stopped.complete(null);
                resumed.join();
            });
            CompletableFuture<Boolean> commit = CompletableFuture.supplyAsync(
                    () -> TwoPhaseCommit.run(
                            groups.catalog().groups(), List.of(new Participant(1, first), new Participant(2, second))),
                    Thread::startVirtualThread);
            assertThat(stopped).succeedsWithin(Duration.ofSeconds(30));
            var reader = new Reader(commit);

            new CommitBarrier(groups.catalog()).run(reader);

            assertThat(commit).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(true);
            assertThat(reader.rows).isIn(0, 2);
        }
    }

    private static Backend insert(int group, int key) throws IOException {
        return groups.begin(group, "INSERT INTO item VALUES (" + key + ")").session();
    }

    private static int rowsIn(int group, int key) throws IOException {
        return groups.query(group, "SELECT id FROM item WHERE id = " + key).size();
    }
}
