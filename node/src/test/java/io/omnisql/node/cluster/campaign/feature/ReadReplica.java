package io.omnisql.node.cluster.campaign.feature;

import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.util.Random;

/** A node that does not vote. It is killed now and then, must become ready after each fault, and is compared with the members. */
final class ReadReplica implements Feature {
    private static final int NUMBER = 5;

    @Override
    public void start(TestCluster cluster) throws IOException {
        cluster.awaitReady(cluster.addReader(NUMBER));
    }

    @Override
    public void beforeFault(TestCluster cluster, Random random) {
        if (random.nextInt(4) == 0) {
            cluster.node(NUMBER).kill();
            cluster.node(NUMBER).start();
        }
    }
}
