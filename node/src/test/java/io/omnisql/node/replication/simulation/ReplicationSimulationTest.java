package io.omnisql.node.replication.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.replication.role.LeaderLease;
import io.omnisql.node.replication.role.Step;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.simulation.SimulatedLog;
import io.omnisql.session.cluster.Term;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ReplicationSimulationTest {
    static LongStream seeds() {
        return SimulatedLog.seeds(150);
    }

    @ParameterizedTest(name = "-Dseed={0}")
    @MethodSource("seeds")
    void noWriteIsLostOrDoubledUnderFaultsAndAllNodesRejoinAfterwards(long seed) {
        Simulation.Result _ = Simulation.run(seed);
    }

    /** Random faults produce this order of events only once in tens of thousands of runs. */
    @Test
    void isolatedLeaderThatHasLostDecidedWalDoesNotWriteOtherWalInItsPlace() {
        var cluster = new Cluster(new Scenario(1, 3, 0, true, false, 1_000, 0, 0, 0, 0, 0, 3, 10));
        var clients = new Clients(cluster);
        cluster.nodes.forEach(cluster::start);
        clients.start();
        cluster.scheduler.pass(5_000);
        NodeProcess leader = leaderOf(cluster);
        assertThat(cluster.scheduler.await(
                        5_000,
                        () -> cluster.processes().stream()
                                .allMatch(each -> each.log.status().acceptedIndex()
                                        > leader.log.status().decidedIndex())))
                .isTrue();

        cluster.nodes.forEach(other -> cluster.cut(leader.node.id, other.id));
        leader.database.crash();
        Folder folder = Objects.requireNonNull(leader.node.folder);
        WalRecord known =
                folder.last.completeAt(leader.log.progress().decided().point().end());
        folder.endWith(known);
        cluster.scheduler.pass(5_000);

        assertThat(cluster.checker.point().timelines().getLast().start()).isGreaterThan(known.end());
        assertThat(folder.last).isSameAs(known);
        cluster.healLinks();
        new LivenessChecker(cluster, clients).run();
    }

    @Test
    void clusterRecoversIfAStandbyBeginsToRejectWalDuringItsPromotion() {
        var cluster = new Cluster(new Scenario(1, 3, 0, true, false, 1_000, 0, 0, 0, 0, 0, 3, 10));
        var clients = new Clients(cluster);
        cluster.nodes.forEach(cluster::start);
        clients.start();
        cluster.scheduler.pass(5_000);
        NodeProcess leader = leaderOf(cluster);
        NodeId successor = leader.log.successor(null).orElseThrow();
        NodeProcess promoted = Objects.requireNonNull(cluster.node(successor).process);

        leader.machine.handOver(successor);
        for (int millis = 0; millis < 5_000 && !promoted.steps.contains(Step.PROMOTION_RECORDED); millis++) {
            cluster.scheduler.pass(1); // The promotion may take less than one pause of await.
        }
        assertThat(promoted.steps).contains(Step.PROMOTION_RECORDED);
        Folder folder = Objects.requireNonNull(promoted.node.folder);
        assertThat(promoted.database.primary()).isNull();
        assertThat(folder.unfinished).isNull();
        folder.isDamaged = true;
        folder.rejectsWal = true;

        new LivenessChecker(cluster, clients).run();
    }

    @Test
    void successorWaitsForTheLeaseOfALostLeaderButNotForThatOfAHandover() {
        long leaseMillis = LeaderLease.DURATION.toMillis();

        assertThat(fastestOpening(NodeProcess::crash)).isGreaterThan(leaseMillis);
        assertThat(fastestOpening(leader ->
                        leader.machine.handOver(leader.log.successor(null).orElseThrow())))
                .isLessThan(leaseMillis);
    }

    /** A promotion often takes longer than the lease, so only the fastest of several shows the wait. */
    private static long fastestOpening(Consumer<NodeProcess> change) {
        return LongStream.rangeClosed(1, 20)
                .map(seed -> {
                    var cluster = new Cluster(new Scenario(seed, 3, 0, true, false, 1_000, 0, 0, 0, 0, 0, 3, 10));
                    cluster.nodes.forEach(cluster::start);
                    cluster.scheduler.pass(5_000);
                    NodeProcess leader = leaderOf(cluster);
                    change.accept(leader);
                    return millisFromElectionToTerm(cluster, leader);
                })
                .min()
                .orElseThrow();
    }

    private static long millisFromElectionToTerm(Cluster cluster, NodeProcess former) {
        Term before = cluster.checker.latestTerm();
        assertThat(cluster.scheduler.await(
                        5_000,
                        () -> cluster.processes().stream()
                                .anyMatch(each -> !each.equals(former)
                                        && each.log.status().isLeading())))
                .isTrue();
        long elected = cluster.scheduler.now();
        assertThat(cluster.scheduler.await(5_000, () -> !Objects.equals(before, cluster.checker.latestTerm())))
                .isTrue();
        return cluster.scheduler.now() - elected;
    }

    private static NodeProcess leaderOf(Cluster cluster) {
        return cluster.processes().stream()
                .filter(each -> each.database.primary() != null)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aSeedReplaysItsRun() {
        SimulatedLog.seeds(5)
                .limit(5)
                .forEach(seed -> assertThat(Simulation.run(seed)).isEqualTo(Simulation.run(seed)));
    }
}
