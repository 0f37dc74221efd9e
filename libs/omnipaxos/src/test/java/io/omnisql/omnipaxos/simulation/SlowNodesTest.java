package io.omnisql.omnipaxos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Settings;
import io.omnisql.omnipaxos.Status;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Nodes that pause again and again keep their leader, and the timeout that this needs does not delay the failovers of a healthy group. */
class SlowNodesTest {
    private static final Settings SETTINGS = Settings.defaults();
    private static final int TIMEOUT_TICKS = SETTINGS.electionTimeoutTicks();
    private static final int MINUTE_TICKS = 1_200;

    /** Three timeouts, and a round trip each for prepare and accept. */
    private static final int FAILOVER_TICKS_MAX = 3 * TIMEOUT_TICKS + 2;

    static LongStream seeds() {
        return Seeds.of(10);
    }

    @ParameterizedTest(name = "-Dseed={0}")
    @MethodSource("seeds")
    void overloadedNodesKeepTheirLeader(long seed) {
        Group group = new Group(seed);
        group.setOverloaded(true);

        assertThat(group.newBallotsWithPauses(2 * MINUTE_TICKS, 6 * TIMEOUT_TICKS))
                .isZero();

        group.setOverloaded(false);
        group.cluster.runTicks(2 * MINUTE_TICKS);
        assertThat(group.ticksUntilSilentLeaderIsReplaced()).isLessThanOrEqualTo(FAILOVER_TICKS_MAX);
    }

    /** The hosts report nothing, as with a slow network. */
    @ParameterizedTest(name = "-Dseed={0}")
    @MethodSource("seeds")
    void timeoutAdaptsToPausesAndReturnsAfterThem(long seed) {
        Group group = new Group(seed);
        int _ = group.newBallotsWithPauses(MINUTE_TICKS, 3 * TIMEOUT_TICKS);

        assertThat(group.newBallotsWithPauses(3 * MINUTE_TICKS, 3 * TIMEOUT_TICKS))
                .isLessThanOrEqualTo(2);

        group.cluster.runTicks(2 * MINUTE_TICKS);
        assertThat(group.timeouts()).containsOnly(TIMEOUT_TICKS);
    }

    @ParameterizedTest(name = "-Dseed={0}")
    @MethodSource("seeds")
    void lossesOfLeadersInARowLeaveTheTimeoutAsItIs(long seed) {
        Group group = new Group(seed);

        for (int loss = 0; loss < 20; loss++) {
            int ticks = group.ticksUntilSilentLeaderIsReplaced(6 * TIMEOUT_TICKS);
            assertThat(ticks).isLessThanOrEqualTo(FAILOVER_TICKS_MAX);
            group.cluster.runTicks(8 * TIMEOUT_TICKS - ticks + group.random.nextInt(TIMEOUT_TICKS));
            assertThat(group.timeouts()).containsOnly(TIMEOUT_TICKS);
        }
    }

    @ParameterizedTest(name = "-Dseed={0}")
    @MethodSource("seeds")
    void leaderThatFallsSilentAtOnceDoublesTheTimeout(long seed) {
        Group group = new Group(seed);
        int ticks = group.ticksUntilSilentLeaderIsReplaced(4 * TIMEOUT_TICKS);
        NodeId failed = group.leader();
        group.cluster.pause(failed, 20L * TIMEOUT_TICKS);

        group.cluster.runTicks(12 * TIMEOUT_TICKS - ticks);

        assertThat(group.leader()).isNotEqualTo(failed);
        assertThat(group.timeouts()).contains(2 * TIMEOUT_TICKS);
    }

    @ParameterizedTest(name = "-Dseed={0}")
    @MethodSource("seeds")
    void overloadedNodesReplaceASilentLeaderWithinTheBound(long seed) {
        Group group = new Group(seed);
        group.setOverloaded(true);

        assertThat(group.ticksUntilSilentLeaderIsReplaced())
                .isBetween(9 * TIMEOUT_TICKS, 9 * TIMEOUT_TICKS + FAILOVER_TICKS_MAX);
    }

    /** The second leader is killed before the elections of its followers have heard of it. */
    @ParameterizedTest(name = "-Dseed={0}")
    @MethodSource("seeds")
    void overloadedNodesDoNotWaitForKilledLeaders(long seed) {
        Group group = new Group(seed, 5);
        group.setOverloaded(true);

        assertThat(group.ticksUntilKilledLeaderIsReplaced()).isLessThanOrEqualTo(TIMEOUT_TICKS / 2 + 2);
        assertThat(group.ticksUntilKilledLeaderIsReplaced()).isLessThanOrEqualTo(FAILOVER_TICKS_MAX);
    }

    @ParameterizedTest(name = "-Dseed={0}")
    @MethodSource("seeds")
    void overloadedFollowerDoesNotWaitForALeaderThatHasGivenUpItsQuorum(long seed) {
        Group group = new Group(seed, 5);
        group.setOverloaded(true);
        NodeId lost = group.leader();
        long hub = lost.value() % 5 + 1;

        group.cluster.cutAllBut((one, other) -> one == hub || other == hub);

        assertThat(group.ticksUntilOtherLeads(lost)).isLessThanOrEqualTo(10 * TIMEOUT_TICKS + 2 * FAILOVER_TICKS_MAX);
    }

    private static final class Group {
        private final SplittableRandom random;
        private final SimulatedCluster cluster;

        Group(long seed) {
            this(seed, seed % 3 == 0 ? 5 : 3);
        }

        Group(long seed, int nodes) {
            random = new SplittableRandom(seed);
            cluster = new SimulatedCluster(Scenario.calm(nodes, SETTINGS), Mutation.NONE);
            cluster.bootStaggered(random.nextLong(TIMEOUT_TICKS * EventQueue.TICK / nodes));
            cluster.runTicks(10 * TIMEOUT_TICKS + random.nextInt(TIMEOUT_TICKS));
        }

        void setOverloaded(boolean isOverloaded) {
            cluster.replicas().forEach(each -> each.input(core -> core.setOverloaded(isOverloaded)));
        }

        /** Each node runs for five seconds on average, and then pauses. */
        int newBallotsWithPauses(int ticks, int pauseTicksMax) {
            Set<Ballot> ballots = new HashSet<>(Set.of(highestPromise()));
            for (int tick = 0; tick < ticks; tick++) {
                for (SimulatedReplica replica : cluster.replicas()) {
                    if (!cluster.isPaused(replica.id()) && random.nextInt(10 * TIMEOUT_TICKS) == 0) {
                        cluster.pause(replica.id(), 1 + random.nextInt(pauseTicksMax));
                    }
                }
                cluster.runTicks(1);
                ballots.add(highestPromise());
            }
            return ballots.size() - 1;
        }

        int ticksUntilSilentLeaderIsReplaced() {
            return ticksUntilSilentLeaderIsReplaced(MINUTE_TICKS);
        }

        int ticksUntilSilentLeaderIsReplaced(int pauseTicks) {
            NodeId lost = leader();
            cluster.pause(lost, pauseTicks);
            return ticksUntilOtherLeads(lost);
        }

        int ticksUntilKilledLeaderIsReplaced() {
            NodeId lost = leader();
            cluster.crash(lost);
            for (SimulatedReplica replica : cluster.replicas()) {
                replica.input(core -> core.heartbeatLinkChanged(lost, false));
                cluster.afterInput(replica);
            }
            return ticksUntilOtherLeads(lost);
        }

        private int ticksUntilOtherLeads(NodeId lost) {
            int ticks = 0;
            while (ticks < MINUTE_TICKS && !isLedByOtherThan(lost)) {
                cluster.runTicks(1);
                ticks++;
            }
            return ticks;
        }

        private boolean isLedByOtherThan(NodeId lost) {
            Ballot highest = highestPromise();
            return highest.node() != lost.value()
                    && statuses()
                            .anyMatch(each -> each.isLeading() && each.promise().equals(highest));
        }

        NodeId leader() {
            return new NodeId(highestPromise().node());
        }

        List<Integer> timeouts() {
            return statuses().map(Status::electionTimeoutTicks).toList();
        }

        private Ballot highestPromise() {
            return statuses()
                    .map(Status::promise)
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        }

        private Stream<Status> statuses() {
            return cluster.replicas().stream().map(SimulatedReplica::status).filter(Objects::nonNull);
        }
    }
}
