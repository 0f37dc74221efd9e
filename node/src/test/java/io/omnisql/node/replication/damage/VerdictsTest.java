package io.omnisql.node.replication.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.node.replication.damage.Question.Availability;
import io.omnisql.node.replication.damage.Question.Condition;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.decided.WalCursor;
import io.omnisql.node.replication.decided.WalProgress;
import io.omnisql.node.replication.primary.RunningPrimary;
import io.omnisql.node.replication.role.Copy;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.TestPostgres;
import io.omnisql.session.cluster.Term;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    private record Member(boolean hasPage, Condition condition, Availability availability) {
        Object answer(Question question) throws IOException {
            return switch (question) {
                case Question.GetCondition() -> condition;
                case Question.GetAvailability() -> availability;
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
        return new Member(true, condition, Availability.OFFERED);
    }

    private static Member lacking() {
        return new Member(false, Condition.INTACT, Availability.OFFERED);
    }

    private DamageMark afterCheck(List<NodeId> others, Map<NodeId, Member> running) throws IOException {
        var mark = new DamageMark(folder.resolve("damage.json"));
        var _ = verdicts(others, running, mark).check(RUN, Check.Depth.CHECKPOINT, List.of());
        return mark;
    }

    /** Members without an entry in {@code running} are down. */
    private static Verdicts verdicts(List<NodeId> others, Map<NodeId, Member> running, DamageMark mark) {
        PeerCalls peers = (peer, _, payload, _) -> {
            Member member = running.get(peer);
            var calls = new DamageCalls((_, _, _, _) -> new CompletableFuture<>());
            return member == null
                    ? CompletableFuture.failedFuture(new IOException("No link"))
                    : calls.answer((_, question) -> member.answer(question), SELF, payload);
        };
        var point = new LogPoint(0, 1, new Term(LEADER, 1), List.of(), 0, 0);
        var node = new Follower(others, new WalProgress(TestPostgres.VERSION, point, WalProgress.Events.NONE));
        return new Verdicts(new Witness(node, postgres.server(), mark), new DamageCalls(peers));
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

    @ParameterizedTest
    @CsvSource(textBlock = """
            '',                                LOST_PAGES,              true
            INTACT INTACT,                     INVALID_PAGE,            false
            UNUSABLE INTACT,                   INVALID_PAGE,            false
            UNUSABLE UNUSABLE,                 LOST_PAGES,              true
            UNUSABLE WITHHELD,                 LOST_PAGES,              true
            DOWN DOWN,                         INVALID_PAGE,            false
            UNKNOWN UNKNOWN,                   INVALID_PAGE,            false
            UNUSABLE DOWN,                     INVALID_PAGE,            true
            UNUSABLE UNKNOWN,                  UNREADABLE,              true
            UNUSABLE DOWN,                     LOST_PAGES,              false
            UNUSABLE UNKNOWN,                  MISSING_FILE,            false
            UNUSABLE DOWN,                     INVALID_PAGE LOST_PAGES, false
            UNUSABLE DOWN DOWN,                INVALID_PAGE,            false
            UNUSABLE UNUSABLE DOWN DOWN,       INVALID_PAGE,            true
            UNUSABLE UNUSABLE UNUSABLE INTACT, INVALID_PAGE,            false
            """)
    void damagedCopyIsKeptIfNoneCanBeBetterOrAMajorityHasOnlyDamageThatCausesErrors(
            String members, String kinds, boolean isKept) {
        List<NodeId> others = new ArrayList<>();
        Map<NodeId, Member> running = new HashMap<>();
        for (String state : words(members)) {
            others.add(new NodeId(others.size() + 2));
            switch (state) {
                case "DOWN" -> {}
                case "WITHHELD" ->
                    running.put(others.getLast(), new Member(true, Condition.UNKNOWN, Availability.WITHHELD));
                default -> running.put(others.getLast(), having(Condition.valueOf(state)));
            }
        }
        var mark = new DamageMark(folder.resolve("damage.json"));

        verdicts(others, running, mark).found(findings(kinds));

        assertThat(mark.isSet()).isTrue();
        assertThat(mark.needsReplacement()).isEqualTo(!isKept);
    }

    @Test
    void lastCopyOutlastsTheFailureOfUnusableMembersButNotTheirRepair() {
        var running = new HashMap<>(Map.of(LEADER, having(Condition.UNUSABLE), THIRD, having(Condition.UNUSABLE)));
        var mark = new DamageMark(folder.resolve("damage.json"));
        Verdicts verdicts = verdicts(List.of(LEADER, THIRD), running, mark);
        verdicts.found(findings("LOST_PAGES"));

        running.clear();
        verdicts.review();
        assertThat(mark.needsReplacement()).isFalse();

        running.put(THIRD, having(Condition.INTACT));
        verdicts.review();
        assertThat(mark.needsReplacement()).isTrue();
    }

    private static List<Finding> findings(String kinds) {
        return words(kinds).stream()
                .map(kind -> new Finding(Finding.Kind.valueOf(kind), table, "detail"))
                .toList();
    }

    private static List<String> words(String text) {
        return Stream.of(text.split(" ", -1)).filter(word -> !word.isEmpty()).toList();
    }
}
