package io.omnisql.session;

import static io.omnisql.session.WireClient.EXECUTE;
import static io.omnisql.session.WireClient.SYNC;
import static io.omnisql.session.WireClient.bind;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.session.ClientMessage.Parse;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leader dies while writes commit. The log tells which of them are decided, and what their results were. */
@Tag("long")
class LostAnswerIT {
    private static final String SCHEMA = """
            CREATE TABLE t (id serial, v text, lock int);
            CREATE FUNCTION wait() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_advisory_xact_lock_shared(new.lock); RETURN NULL; END';
            CREATE CONSTRAINT TRIGGER at_commit AFTER INSERT ON t INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION wait()""";

    /** 5 s, so that a busy machine does not change the leader while the writes wait. */
    private static final Map<String, String> TIMING = Map.of("OMNISQL_TIMING_ELECTION_TIMEOUT_TICKS", "100");

    private static WireClient open(TestNode node) throws IOException {
        return WireClient.open(node.sqlPort(), TestCluster.ROLE, TestCluster.DATABASE, "omnisql.timeout=50s");
    }

    @Test
    void decidedWritesGetTheirResultsAndTheOthersRunAgain(@TempDir Path folder) throws Exception {
        try (TestCluster cluster = TestCluster.start(folder, 3, TIMING)) {
            cluster.execute(SCHEMA);
            TestNode leader = cluster.leader();
            TestNode follower = cluster.followers().getFirst();
            try (WireClient simple = open(follower);
                    WireClient pipeline = open(follower);
                    WireClient large = open(follower);
                    WireClient keyed = open(follower);
                    WireClient undecided = open(follower);
                    WireClient block = open(follower);
                    WireClient savepoint = open(follower);
                    WireClient undecidedBlock = open(follower);
                    WireClient locks = open(leader)) {
                keyed.run("SET omnisql.idempotency_key = 'k'");
                locks.run("SELECT pg_advisory_lock(1), pg_advisory_lock(2)");
                simple.start("INSERT INTO t (v, lock) VALUES ('simple', 1) RETURNING id; SELECT 'more'");
                var insert = new Parse("kept", "INSERT INTO t (v, lock) VALUES ($1, 1) RETURNING v", List.of());
                pipeline.send(insert, bind("kept", "one"), EXECUTE, bind("kept", "two"), EXECUTE, SYNC);
                large.start("INSERT INTO t (v, lock) VALUES ('large', 1) RETURNING repeat('x', 70000)");
                keyed.start("INSERT INTO t (v, lock) VALUES ('keyed', 1) RETURNING v");
                undecided.start("INSERT INTO t (v, lock) VALUES ('undecided', 2) RETURNING v");
                startCommit(block, "INSERT INTO t (v, lock) VALUES ('block', 1)");
                startCommit(savepoint, "SAVEPOINT s; INSERT INTO t (v, lock) VALUES ('savepoint', 1)");
                startCommit(undecidedBlock, "INSERT INTO t (v, lock) VALUES ('undecided block', 2)");
                leader.awaitInPostgres("count(*) = 8 FROM pg_locks WHERE NOT granted");

                decideWithoutAnswers(cluster, leader, locks);
                leader.kill();

                String simpleAnswer = simple.answer();
                assertThat(simpleAnswer)
                        .isEqualTo(
                                "T D[%s] C[INSERT 0 1] T D[more] C[SELECT 1] Z[I]",
                                simple.value("SELECT id FROM t WHERE v = 'simple'"));
                assertThat(pipeline.answer()).isEqualTo("1 2 D[one] C[INSERT 0 1] 2 D[two] C[INSERT 0 1] Z[I]");
                assertThat(pipeline.exchange(bind("kept", "three"), EXECUTE, SYNC))
                        .contains("D[three]");
                assertThat(large.answer()).contains("E[40003 the write was committed");
                assertThat(keyed.answer()).isEqualTo("T D[keyed] C[INSERT 0 1] Z[I]");
                assertThat(undecided.answer()).isEqualTo("T D[undecided] C[INSERT 0 1] Z[I]");
                assertThat(List.of(block.answer(), savepoint.answer(), undecidedBlock.answer()))
                        .containsOnly("C[COMMIT] Z[I]");
                assertThat(simple.value("SELECT string_agg(v, ' ' ORDER BY v) FROM t"))
                        .isEqualTo("block keyed large one savepoint simple three two undecided undecided block");
            }
        }
    }

    private static void startCommit(WireClient client, String sql) {
        client.run("BEGIN", sql);
        client.start("COMMIT");
    }

    /** Lets the writes that wait for lock 1 commit, and stops their backends before they can learn that they are decided. */
    private static void decideWithoutAnswers(TestCluster cluster, TestNode leader, WireClient locks) throws Exception {
        String waiting = "wait_event = 'SyncRep' AND usename = 'app'";
        try (var _ = leader.pauseSessions("backend_type = 'walsender'")) {
            locks.run("SELECT pg_advisory_unlock(1)");
            leader.awaitInPostgres("count(*) = 6 FROM pg_stat_activity WHERE " + waiting);
            AutoCloseable _ = leader.pauseSessions(waiting);
        }
        for (TestNode follower : cluster.followers()) {
            follower.awaitInPostgres("count(*) = 7 FROM t");
        }
    }
}
