package io.omnisql.node.cluster.campaign;

import static io.omnisql.testkit.TestCluster.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.node.cluster.campaign.feature.Clients;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;

/** What clients may expect while a fault lasts. A miss does not end the run, because the cluster can still recover. */
final class Availability {
    private static final Duration REACTION_MAX = Duration.ofSeconds(75);

    private final TestCluster cluster;
    private final List<String> misses = new ArrayList<>();

    Availability(TestCluster cluster) {
        this.cluster = cluster;
    }

    /** A driver whose list of hosts begins with this node finds a member that takes writes. */
    void expectWritesThroughHostList(TestNode first) {
        String hosts = Stream.concat(Stream.of(first), Clients.MEMBERS.stream().map(cluster::node))
                .distinct()
                .map(node -> "127.0.0.1:" + node.sqlPort())
                .collect(Collectors.joining(","));
        String url = "jdbc:postgresql://" + hosts + "/" + TestCluster.DATABASE
                + "?targetServerType=primary&hostRecheckSeconds=0&socketTimeout=10";
        expect("a write through a list of hosts that begins with node " + first.id(), () -> {
            try (Connection session = DriverManager.getConnection(url, TestCluster.ROLE, TestCluster.PASSWORD)) {
                execute(session, "COMMENT ON SCHEMA public IS 'writable'");
                return true;
            }
        });
    }

    /** The node does not keep the leadership. */
    void expectAnotherLeaderThan(TestNode node) {
        expect("another leader than node " + node.id(), () -> cluster.awaitLeader() != node.id());
    }

    private void expect(String what, Callable<Boolean> condition) {
        try {
            await().atMost(REACTION_MAX)
                    .ignoreExceptionsInstanceOf(SQLException.class)
                    .until(condition);
        } catch (ConditionTimeoutException late) {
            misses.add(Instant.now() + " " + what);
        }
    }

    void assertAsExpected() {
        assertThat(misses).as("what did not happen within %s", REACTION_MAX).isEmpty();
    }
}
