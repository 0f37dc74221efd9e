package io.omnisql.node.cluster;

import static io.omnisql.node.cluster.TestCluster.execute;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node can win an election before it has applied all entries of the previous leader. */
class NewLeaderIT {
    @TempDir
    static Path folder;

    @Test
    void writesFindATableThatTheNewLeaderHasNotAppliedYet() throws Exception {
        try (TestCluster cluster = TestCluster.start(folder, 3, TestCluster.PRODUCT_TIMING);
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            int leader = cluster.awaitLeader();
            List<Callable<Integer>> clients = new ArrayList<>();
            for (int node : List.of(leader % 3 + 1, (leader + 1) % 3 + 1)) {
                clients.add(inserting(cluster.connect(node, "leader")));
                clients.add(describing(cluster.connect(node, "leader")));
            }
            try (Connection connection = cluster.connect(leader, "leader")) {
                // The followers execute the view's query only after the leader has committed it.
                execute(
                        connection,
                        "CREATE MATERIALIZED VIEW slow AS SELECT pg_sleep(4)::text; CREATE TABLE item (n int)");
            }
            cluster.node(leader).kill();
            cluster.awaitLeader();

            for (Future<Integer> client : threads.invokeAll(clients)) {
                assertThat(client.get()).isOne();
            }
        }
    }

    private static Callable<Integer> inserting(Connection connection) throws SQLException {
        PreparedStatement insert = connection.prepareStatement("INSERT INTO item VALUES (1)");
        return () -> {
            try (connection) {
                return insert.executeUpdate();
            }
        };
    }

    /** Sends Parse without Bind, so no transaction begins. */
    private static Callable<Integer> describing(Connection connection) throws SQLException {
        PreparedStatement insert = connection.prepareStatement("INSERT INTO item VALUES (?)");
        return () -> {
            try (connection) {
                return insert.getParameterMetaData().getParameterCount();
            }
        };
    }
}
