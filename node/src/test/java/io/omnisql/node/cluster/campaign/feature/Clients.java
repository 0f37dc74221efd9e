package io.omnisql.node.cluster.campaign.feature;

import static io.omnisql.testkit.TestCluster.execute;

import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Opens sessions of the first role, each at a random one of these nodes. */
public record Clients(TestCluster cluster, List<Integer> nodes, Random random) {
    /** The nodes that vote for the whole run. */
    public static final List<Integer> MEMBERS = List.of(1, 2, 3);

    /** The nodes to which the clients of a run with these features connect. */
    public static List<Integer> entrances(List<Feature> features) {
        return features.stream()
                .map(Feature::entrances)
                .filter(nodes -> !nodes.isEmpty())
                .findFirst()
                .orElse(MEMBERS);
    }

    Connection connect(String database) throws SQLException {
        TestNode node = cluster.node(nodes.get(random.nextInt(nodes.size())));
        return node.connect(TestCluster.ROLE, database, Map.of("loginTimeout", "10"));
    }

    Connection connect() throws SQLException {
        return connect(TestCluster.DATABASE);
    }

    /** Runs the statements in a new session in the first database. */
    void run(String... statements) throws SQLException {
        runIn(TestCluster.DATABASE, statements);
    }

    void runIn(String database, String... statements) throws SQLException {
        try (Connection session = connect(database)) {
            execute(session, statements);
        }
    }
}
