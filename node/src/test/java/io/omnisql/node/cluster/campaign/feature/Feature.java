package io.omnisql.node.cluster.campaign.feature;

import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Something that users turn on or do beside their ordinary writes. A run calls the methods in the order in which they stand here. */
public interface Feature extends AutoCloseable {
    /** The settings of all nodes, as environment variables. */
    default Map<String, String> settings() {
        return Map.of();
    }

    /** The nodes to which all clients connect instead of the members. */
    default List<Integer> entrances() {
        return List.of();
    }

    /** Prepares the healthy cluster. */
    default void start(TestCluster cluster) throws Exception {}

    /**
     * Does one unit of work. A thread of this feature repeats it during all faults.
     *
     * @throws SQLException if a fault has interrupted the work, which the next step must cope with
     */
    default void step(Clients clients, Random random) throws SQLException {}

    /** Runs before each fault, while all nodes are ready. */
    default void beforeFault(TestCluster cluster, Random random) throws Exception {}

    /** Ends what the last step has left open, so that the nodes can be compared. */
    default void settle(TestCluster cluster) throws Exception {}

    /** Compares the data with what the steps were told. */
    default void check(TestCluster cluster) throws Exception {}

    @Override
    default void close() throws IOException {}
}
