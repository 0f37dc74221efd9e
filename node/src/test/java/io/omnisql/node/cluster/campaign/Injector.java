package io.omnisql.node.cluster.campaign;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static io.omnisql.testkit.TestCluster.execute;
import static org.awaitility.Awaitility.await;

import io.omnisql.node.cluster.SmallDisks;
import io.omnisql.node.cluster.campaign.feature.Clients;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Injects one fault after the other, and waits after each until all nodes are ready without anybody's help but a restart. */
final class Injector {
    private static final int OVERLAPPING_FAULTS = 8;

    /** About as long as a restart with a rewind takes. */
    private static final Duration RECOVERY_TIME = Duration.ofSeconds(5);

    /** Longer than the periods of the node's background tasks. */
    private static final Duration WRONG_CLOCK_TIME = Duration.ofSeconds(25);

    private static final Duration SLOW_FLUSH = Duration.ofMillis(500);
    private static final List<Duration> CLOCK_OFFSETS = List.of(
            Duration.ofHours(-2),
            Duration.ofDays(-30),
            Duration.ofMinutes(10),
            Duration.ofDays(30),
            Duration.ofDays(400));

    private final TestCluster cluster;
    private final SmallDisks disks;
    private final Machines machines;
    private final PartialFaults partial;
    private final Random random;
    private final OverlappingFaults overlapping;
    private final Requests requests;
    private final Availability availability;

    Injector(TestCluster cluster, SmallDisks disks, Machines machines, PartialFaults partial, Random random) {
        this.cluster = cluster;
        this.disks = disks;
        this.machines = machines;
        this.partial = partial;
        this.random = random;
        this.overlapping = new OverlappingFaults(cluster, disks, Clients.MEMBERS, random);
        this.requests = new Requests(cluster, overlapping);
        this.availability = new Availability(cluster);
    }

    /** Hits the leader more often than a follower. {@code meanwhile} runs before the node or the network is restored. */
    void inject(Fault fault, Runnable meanwhile) throws Exception {
        int member = Clients.MEMBERS.get(random.nextInt(Clients.MEMBERS.size()));
        inject(fault, random.nextBoolean() ? cluster.leader() : cluster.node(member), meanwhile);
    }

    void inject(Fault fault, TestNode node, Runnable meanwhile) throws Exception {
        System.out.printf("%s %s at node %d; node %d leads%n", Instant.now(), fault, node.id(), cluster.awaitLeader());
        begin(fault, node);
        meanwhile.run();
        cluster.recover();
    }

    private void begin(Fault fault, TestNode node) throws Exception {
        switch (fault) {
            case KILL -> node.kill();
            case KILL_NODE -> node.killNodeOnly();
            case KILL_POSTGRES -> node.killPostgres();
            case RESTART -> node.stop();
            case PAUSE -> node.pause();
            case ISOLATION -> {
                cluster.isolate(node.id());
                availability.expectWritesThroughHostList(node);
            }
            case ONE_WAY_LINKS -> cutOneWay(node);
            case LONG_ABSENCE -> leaveBehind(node);
            case POWER_CUT -> disks.cutPower(List.of(node));
            case POWER_CUT_OF_ALL -> {
                disks.cutPower(members());
                cluster.recover();
            }
            case STALLED_DISK -> disks.stall(node, Duration.ofMillis(random.nextInt(10_000)));
            case SLOW_DISK -> slowDown(node);
            case FULL_DISK -> {
                disks.fillUntilUnready(node);
                disks.free(node);
            }
            case ALL_DISKS_FULL -> fillAllDisks();
            case WRONG_CLOCK -> shiftClock(node);
            case DAMAGED_FILE -> partial.damageFile(node, random);
            case MISSING_FILE -> partial.deleteFile(node);
            case HUNG_PROCESS -> partial.hangProcess(node, random);
            case TERMINATED_PROCESS -> partial.terminateProcess(node, random);
            case HANDOVER -> requests.handOver(node);
            case CHANGE_OF_MEMBERS -> requests.addAndRemoveMember();
            case SEVERAL -> {
                overlapping.inject(OVERLAPPING_FAULTS, RECOVERY_TIME);
                cluster.recover();
            }
        }
    }

    /** Checks what {@link Availability} has seen during the faults. */
    void assertServedMeanwhile() {
        availability.assertAsExpected();
    }

    private List<TestNode> members() {
        return Clients.MEMBERS.stream().map(cluster::node).toList();
    }

    private void cutOneWay(TestNode node) {
        boolean isOutward = random.nextBoolean();
        List<TestNode> others = new ArrayList<>(members());
        others.remove(node);
        for (TestNode other : others.subList(random.nextInt(others.size()), others.size())) {
            cluster.cutOneWay((isOutward ? node : other).id(), (isOutward ? other : node).id());
        }
        availability.expectWritesThroughHostList(node);
    }

    /** The others go through as many segments and checkpoints as in some busy minutes or hours. */
    private void leaveBehind(TestNode node) {
        if (random.nextInt(3) == 0) {
            node.kill();
        } else if (random.nextBoolean()) {
            node.pause();
        } else {
            cluster.isolate(node.id());
        }
        for (int segments = random.nextInt(3, 12); segments > 0; segments--) {
            await("the next segment")
                    .atMost(TIMEOUT)
                    .ignoreExceptionsInstanceOf(SQLException.class)
                    .untilAsserted(() -> {
                        try (Connection session =
                                cluster.awaitLeaderOtherThan(node.id()).connectToPostgres()) {
                            execute(
                                    session,
                                    "SELECT pg_logical_emit_message(true, 'absence', '')",
                                    "SELECT pg_switch_wal()",
                                    "CHECKPOINT");
                        }
                    });
        }
    }

    private void slowDown(TestNode node) throws IOException {
        machines.delayFlushes(node, SLOW_FLUSH);
        availability.expectAnotherLeaderThan(node);
        machines.delayFlushes(node, Duration.ZERO);
    }

    private void shiftClock(TestNode node) throws IOException {
        Duration offset = CLOCK_OFFSETS.get(random.nextInt(CLOCK_OFFSETS.size()));
        System.out.printf("%s   the offset is %s%n", Instant.now(), offset);
        machines.shiftClock(node, offset);
        await("the node keeps running").during(WRONG_CLOCK_TIME).atMost(TIMEOUT).until(node::isRunning);
        machines.shiftClock(node, Duration.ZERO);
    }

    /** A node whose log cannot be written ends. The recovery starts it again, as systemd and Kubernetes do. */
    private void fillAllDisks() throws IOException {
        members().forEach(disks::fillUntilUnready);
        await().during(RECOVERY_TIME).atMost(TIMEOUT).untilAsserted(() -> {
            for (TestNode node : members()) {
                disks.fill(node);
            }
        });
        for (TestNode node : members()) {
            disks.free(node);
        }
        cluster.recover();
    }
}
