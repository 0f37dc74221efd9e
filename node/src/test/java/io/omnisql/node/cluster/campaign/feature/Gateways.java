package io.omnisql.node.cluster.campaign.feature;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static org.awaitility.Awaitility.await;

import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.util.List;
import java.util.Random;

/** Two gateways for all clients. One is killed now and then, and both must become ready after each fault. */
final class Gateways implements Feature {
    private static final List<Integer> NUMBERS = List.of(11, 12);

    @Override
    public List<Integer> entrances() {
        return NUMBERS;
    }

    @Override
    public void start(TestCluster cluster) {
        NUMBERS.forEach(cluster::addGateway);
        awaitReady(cluster);
    }

    @Override
    public void beforeFault(TestCluster cluster, Random random) {
        awaitReady(cluster);
        if (random.nextInt(3) == 0) {
            TestNode gateway = cluster.node(NUMBERS.get(random.nextInt(NUMBERS.size())));
            gateway.kill();
            gateway.start();
        }
    }

    @Override
    public void settle(TestCluster cluster) {
        awaitReady(cluster);
    }

    private static void awaitReady(TestCluster cluster) {
        await("the gateways are ready")
                .atMost(TIMEOUT)
                .until(() -> NUMBERS.stream().map(cluster::node).allMatch(TestNode::isReady));
    }
}
