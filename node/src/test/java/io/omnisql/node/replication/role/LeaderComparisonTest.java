package io.omnisql.node.replication.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.replication.role.LeaderComparison.FewerLinks;
import io.omnisql.node.replication.role.LeaderComparison.Follower;
import io.omnisql.node.replication.role.LeaderComparison.Leader;
import io.omnisql.node.replication.role.LeaderComparison.SlowDisk;
import io.omnisql.node.replication.role.LeaderComparison.Stay;
import io.omnisql.omnipaxos.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Member 1 of three leads. A member is described by the milliseconds of a flush, and by words for whatever is unusual. */
class LeaderComparisonTest {
    private final LeaderComparison comparison = new LeaderComparison(Duration.ofSeconds(10));
    private long nowNanos;
    private long end = 1;
    private long flushes;

    private static Fitness fitness(String member) {
        int links = member.contains("one-link") ? 1 : 2;
        Duration flush = Duration.ofMillis(Long.parseLong(member.split(" ", -1)[0]));
        return new Fitness(links, flush, member.contains("resigned"));
    }

    /** Compares once a second, and returns the last verdict. */
    private String after(int seconds, String leader, String... others) {
        LeaderComparison.Verdict verdict = new Stay();
        for (int second = 0; second < seconds; second++) {
            nowNanos += Duration.ofSeconds(1).toNanos();
            end += leader.contains("large-write") ? 20 << 20 : 1_000;
            flushes += leader.contains("idle") ? 0 : 1;
            List<Follower> followers = new ArrayList<>();
            for (int place = 0; place < others.length; place++) {
                String other = others[place];
                if (!other.equals("down")) {
                    followers.add(
                            new Follower(new NodeId(place + 2), fitness(other), other.contains("lags") ? 1 : end));
                }
            }
            var own = new Leader(fitness(leader), flushes, end, 2, leader.contains("dialled"));
            verdict = comparison.compare(own, followers, nowNanos);
        }
        return switch (verdict) {
            case Stay _ -> "stay";
            case SlowDisk slow -> "slow" + text(slow.successors());
            case FewerLinks links -> "links" + text(links.successors());
        };
    }

    private static String text(List<NodeId> successors) {
        return successors.stream().map(node -> " " + node.value()).reduce("", String::concat);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            a slow leader                    | 11  | 1000               | 2, 3                   | slow 2 3
            not for long enough              | 10  | 1000               | 2, 3                   | stay
            all disks are slow               | 300 | 1000               | 900, 1100              | stay
            the machines are loaded          | 300 | 150                | 20, 16                 | stay
            slower, but fast enough          | 300 | 99                 | 1, 1                   | stay
            only a follower is slow          | 300 | 2                  | 1000, 2                | stay
            the followers have no figures    | 300 | 1000               | 0, 0                   | stay
            the leader's figure is old       | 300 | 1000 idle          | 2, 3                   | stay
            a large write                    | 300 | 1000 large-write   | 2, 3                   | stay
            every quorum has a slow disk     | 300 | 1000               | 2, 1000                | slow
            the quorum needs the leader      | 300 | 1000 one-link      | 2 one-link, down       | slow
            a follower has resigned          | 300 | 1000               | 2 resigned, 3          | slow 3
            the load slows down every leader | 300 | 1000               | 2 resigned, 3 resigned | slow
            a fast follower lags             | 300 | 1000               | 2, 3 lags              | slow 2
            fast followers lack their link   | 300 | 1000               | 2 one-link, 3 one-link | slow
            a link is cut                    | 11  | 2 one-link         | 2, down                | links 2
            a link is cut for a moment       | 10  | 2 one-link         | 2, down                | stay
            a member is down                 | 300 | 2 one-link         | 2 one-link, down       | stay
            a link between followers is cut  | 300 | 2                  | 2 one-link, 2 one-link | stay
            a pod has a new address          | 45  | 2 one-link dialled | 2, down                | stay
            a link works only one way        | 61  | 2 one-link dialled | 2, down                | links 2
            the connected follower is slow   | 300 | 2 one-link         | 1000, down             | stay
            the connected follower lags      | 300 | 2 one-link         | 2 lags, down           | stay
            it has resigned                  | 300 | 2 one-link         | 2 resigned, down       | stay
            """)
    void leaderHandsOverOnlyIfThatIsProvenToHelp(
            String situation, int seconds, String leader, String followers, String verdict) {
        assertThat(after(seconds, leader, followers.split(", *", -1)))
                .as(situation)
                .isEqualTo(verdict);
    }

    @Test
    void goodSecondBeginsTheProofAgain() {
        for (int round = 0; round < 5; round++) {
            assertThat(after(9, "1000", "2", "2")).isEqualTo("stay");
            assertThat(after(1, "2", "2", "2")).isEqualTo("stay");
            assertThat(after(9, "2 one-link", "2", "down")).isEqualTo("stay");
        }
    }

    @Test
    void diskGetsTimeToRecoverFromALargeWrite() {
        assertThat(after(60, "1000 large-write", "2", "2")).isEqualTo("stay");
        assertThat(after(30, "1000", "2", "2")).isEqualTo("stay");
        assertThat(after(11, "1000", "2", "2")).isEqualTo("slow 2 3");
    }
}
