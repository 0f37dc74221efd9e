package io.omnisql.node.cluster.campaign.feature;

import io.omnisql.session.GreedyClients;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Small waves of greedy clients. A run starts dead nodes again, so only the logs show whether one has run out of memory. */
final class GreedyWaves implements Feature {
    private static final int CLIENTS = 24;
    private static final Duration DURATION = Duration.ofSeconds(3);

    /** A wave can take all backends of {@link Pressure}, so most steps leave them to the workloads. */
    private static final int STEPS_PER_WAVE = 20;

    private final Set<Integer> checkedNodes = ConcurrentHashMap.newKeySet();

    @Override
    public void start(TestCluster cluster) throws SQLException {
        GreedyClients.createTable(cluster);
        checkedNodes.addAll(Clients.MEMBERS);
    }

    @Override
    public void step(Clients clients, Random random) {
        if (random.nextInt(STEPS_PER_WAVE) == 0) {
            checkedNodes.addAll(clients.nodes());
            List<TestNode> nodes =
                    clients.nodes().stream().map(clients.cluster()::node).toList();
            new GreedyClients(nodes, CLIENTS, DURATION, random).run();
        }
    }

    @Override
    public void check(TestCluster cluster) throws IOException {
        for (int id : checkedNodes) {
            GreedyClients.assertNeverOutOfMemory(cluster.node(id));
        }
    }
}
