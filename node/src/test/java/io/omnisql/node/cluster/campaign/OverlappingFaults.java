package io.omnisql.node.cluster.campaign;

import io.omnisql.node.cluster.SmallDisks;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import org.awaitility.Awaitility;

/** Random faults that hit a cluster while it still handles an earlier one. They may take its majority, but never durable data. */
final class OverlappingFaults {
    private enum Kind {
        KILL,
        KILL_NODE,
        KILL_POSTGRES,
        POWER_CUT,
        RESTART,
        PAUSE,
        CUT_LINK,
        ISOLATION
    }

    private final TestCluster cluster;
    private final SmallDisks disks;
    private final List<Integer> victims;
    private final Random random;

    OverlappingFaults(TestCluster cluster, SmallDisks disks, List<Integer> victims, Random random) {
        this.cluster = cluster;
        this.disks = disks;
        this.victims = victims;
        this.random = random;
    }

    /** Injects the faults, each after a random time up to {@code gapMax}. Call {@link TestCluster#recover} afterwards. */
    void inject(int count, Duration gapMax) {
        for (int i = 0; i < count; i++) {
            Duration gap = Duration.ofMillis(random.nextLong(gapMax.toMillis()));
            Awaitility.await().pollDelay(gap).atMost(TestCluster.TIMEOUT).until(() -> true);
            if (random.nextBoolean()) {
                cluster.heal();
                cluster.running().forEach(TestNode::resume);
            }
            inject(Kind.values()[random.nextInt(Kind.values().length)], random.nextInt(victims.size()));
        }
    }

    private void inject(Kind fault, int place) {
        TestNode node = cluster.node(victims.get(place));
        System.out.printf("%s   meanwhile %s at node %d%n", Instant.now(), fault, node.id());
        switch (fault) {
            case KILL -> node.kill();
            case KILL_NODE -> node.killNodeOnly();
            case KILL_POSTGRES -> node.killPostgres();
            case POWER_CUT -> disks.cutPower(List.of(node));
            case RESTART -> {
                node.resume();
                node.stop();
            }
            case PAUSE -> node.pause();
            case CUT_LINK -> cluster.cut(node.id(), victims.get((place + 1) % victims.size()));
            case ISOLATION -> cluster.isolate(node.id());
        }
        if (!node.isRunning()) {
            node.start();
        }
    }
}
