package io.omnisql.node.cluster.campaign.feature;

import static io.omnisql.testkit.TestCluster.execute;
import static io.omnisql.testkit.TestCluster.query;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/** Copies a database that keeps changing, with either strategy. Each copy must keep the rows that its template had. */
final class Templates implements Feature {
    private static final int COPIES_MAX = 12;
    private static final int ROWS_PER_STEP = 500;
    private static final List<String> STRATEGIES = List.of("wal_log", "file_copy");
    private static final String IN_USE = "55006";

    private final Map<String, Integer> rowsOfCopies = new ConcurrentHashMap<>();
    private int steps;

    @Override
    public void start(TestCluster cluster) throws SQLException {
        cluster.execute("CREATE DATABASE model");
        try (Connection session = cluster.leader().connect(TestCluster.ROLE, "model", Map.of())) {
            execute(session, "CREATE TABLE item (n int PRIMARY KEY)");
        }
    }

    @Override
    public void step(Clients clients, Random random) throws SQLException {
        String copy = "copy_" + ++steps;
        int rows = steps * ROWS_PER_STEP;
        clients.runIn("model", "INSERT INTO item SELECT generate_series(1, " + rows + ") ON CONFLICT DO NOTHING");
        try (Connection session = clients.connect()) {
            List<String> copies =
                    query(session, "SELECT datname FROM pg_database WHERE datname LIKE 'copy%' ORDER BY oid");
            if (copies.size() >= COPIES_MAX) {
                rowsOfCopies.remove(copies.getFirst());
                execute(session, "DROP DATABASE IF EXISTS " + copies.getFirst() + " WITH (FORCE)");
            }
            execute(
                    session,
                    "CREATE DATABASE " + copy + " TEMPLATE model STRATEGY " + STRATEGIES.get(random.nextInt(2)));
            rowsOfCopies.put(copy, rows);
        } catch (SQLException e) {
            if (!IN_USE.equals(e.getSQLState())) { // The session of an interrupted step may still exist.
                throw e;
            }
        }
        LockSupport.parkNanos(Duration.ofSeconds(4).toNanos()); // Each copy is up to 7 MB of WAL.
    }

    @Override
    public void settle(TestCluster cluster) throws SQLException {
        for (String halfDropped :
                cluster.query("SELECT datname FROM pg_database WHERE datname LIKE 'copy%' AND datconnlimit = -2")) {
            cluster.execute("DROP DATABASE " + halfDropped);
        }
    }

    @Override
    public void check(TestCluster cluster) throws SQLException {
        assertThat(rowsOfCopies).as("copies of the template").isNotEmpty();
        for (TestNode node : cluster.running()) {
            for (var copy : rowsOfCopies.entrySet()) {
                try (Connection session = node.connectToPostgres(copy.getKey())) {
                    assertThat(query(session, "SELECT count(*) FROM public.item"))
                            .as("rows of %s at node %d", copy.getKey(), node.id())
                            .containsExactly(copy.getValue().toString());
                }
            }
        }
    }
}
