package io.omnisql.node.replication.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.node.replication.Term;
import io.omnisql.node.replication.damage.Question.Condition;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.decided.WalCursor;
import io.omnisql.node.replication.decided.WalProgress;
import io.omnisql.node.replication.primary.RunningPrimary;
import io.omnisql.node.replication.role.Copy;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.TestPostgres;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower with a real PostgreSQL lacks a page of a table. The other members only answer its questions. */
class VerdictsTest {
    private static final NodeId SELF = new NodeId(1);
    private static final NodeId LEADER = new NodeId(2);
    private static final NodeId THIRD = new NodeId(3);
    private static final NodeId FOURTH = new NodeId(4);
    private static final Object RUN = new Object();

    @AutoClose
    static TestPostgres postgres;

    private static String table;

    @TempDir
    Path folder;

    private record Member(boolean hasPage, Condition condition) {
        Object answer(Question question) throws IOException {
            return switch (question) {
                case Question.GetCondition() -> condition;
                case Question.GetSizes _ -> new Question.Sizes(hasPage ? Map.of(table, 8192L) : Map.of());
                case Question.FindPages asked -> new Question.Filled(hasPage ? asked.gaps() : List.of());
                case Question.Checkpoint _ -> new Question.Written(true, 0);
                default -> throw new IOException("No answer");
            };
        }
    }

    private record Follower(List<NodeId> otherMembers, WalProgress progress) implements CheckedNode {
        @Override
        public Object run() {
            return RUN;
        }

        @Override
        public @Nullable Object waitingRewind() {
            return null;
        }

        @Override
        public WalCursor readWal(long position) {
            throw new UnsupportedOperationException();
        }

        @Override
        public @Nullable RunningPrimary primary() {
            return null;
        }

        @Override
        public Copy copy() {
            return Copy.STANDBY;
        }

        @Override
        public boolean isMember() {
            return true;
        }
    }

    @BeforeAll
    static void startPostgres() throws IOException {
        postgres = TestPostgres.start();
        try (PostgresSession session = postgres.session()) {
            session.execute("CREATE TABLE item (id int)");
            table = session.single("SELECT pg_relation_filepath('item')");
        }
    }

    private static Member having(Condition condition) {
        return new Member(true, condition);
    }

    private static Member lacking() {
        return new Member(false, Condition.INTACT);
    }

    /** Members without an entry in {@code running} are down. */
    private DamageMark afterCheck(List<NodeId> others, Map<NodeId, Member> running) throws IOException {
        PeerCalls.Handler down = (_, _, _) -> CompletableFuture.failedFuture(new IOException("No link"));
        PeerCalls peers = (peer, kind, payload, _) -> {
            Member member = running.get(peer);
            var calls = new DamageCalls((_, _, _, _) -> new CompletableFuture<>());
            return (member == null ? down : calls.answering((_, question) -> member.answer(question), down))
                    .handle(SELF, kind, payload);
        };
        var point = new LogPoint(0, 1, new Term(LEADER, 1), List.of(), 0, 0);
        var node = new Follower(others, new WalProgress(TestPostgres.VERSION, point, WalProgress.Events.NONE));
        var mark = new DamageMark(folder.resolve("damage.json"));
        var _ = new Verdicts(new Witness(node, postgres.server(), mark), new DamageCalls(peers))
                .check(RUN, Check.Depth.CHECKPOINT, List.of());
        return mark;
    }

    @Test
    void majorityWithThePageProvesDamage() throws IOException {
        DamageMark mark = afterCheck(
                List.of(LEADER, THIRD), Map.of(LEADER, having(Condition.INTACT), THIRD, having(Condition.INTACT)));

        assertThat(mark.needsReplacement()).isTrue();
    }

    /** That leader can be repaired, and its snapshot would then replace this copy. */
    @Test
    void damageOfTheLeaderDecidesNeitherATieNorAnOpenVote() throws IOException {
        for (List<NodeId> others : List.of(List.of(LEADER), List.of(LEADER, THIRD))) {
            DamageMark mark = afterCheck(others, Map.of(LEADER, having(Condition.UNUSABLE)));

            assertThat(mark.findings()).as("beside %s", others).isEmpty();
            assertThat(mark.isWithheld()).as("beside %s", others).isTrue();
        }
    }

    @Test
    void formerPrimariesThatWaitForARewindWinATie() throws IOException {
        Member waiting = having(Condition.UNUSABLE);

        DamageMark mark =
                afterCheck(List.of(LEADER, THIRD, FOURTH), Map.of(LEADER, lacking(), THIRD, waiting, FOURTH, waiting));

        assertThat(mark.findings()).extracting(Finding::kind).containsExactly(Finding.Kind.LOST_PAGES);
    }
}
