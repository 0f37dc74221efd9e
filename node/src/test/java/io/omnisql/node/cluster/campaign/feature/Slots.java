package io.omnisql.node.cluster.campaign.feature;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static io.omnisql.testkit.TestCluster.execute;
import static io.omnisql.testkit.TestCluster.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.node.cluster.Administration;
import io.omnisql.testkit.TestCluster;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** A consumer reads a logical slot while rows are inserted. It must see every row, unless the cluster reports the slot as lost. */
final class Slots implements Feature {
    private static final Pattern INSERT = Pattern.compile("table public.fed: INSERT: number\\[bigint]:(\\d+)");

    /** The slot is lost, or the session of an interrupted step still reads it. */
    private static final Set<String> UNAVAILABLE = Set.of("42704", "55000", "55006");

    private final Ledger ledger = new Ledger();
    private final Set<Long> seen = ConcurrentHashMap.newKeySet();
    private volatile boolean isLossReported;

    @Override
    public Map<String, String> settings() {
        return Map.of("OMNISQL_POSTGRES_PARAMETERS_WAL_LEVEL", "logical");
    }

    @Override
    public void start(TestCluster cluster) throws SQLException {
        Administration.accepted(cluster.leader()
                .order("/admin/v1/roles", "{\"name\": \"" + TestCluster.ROLE + "\", \"replication\": true}"));
        cluster.execute(
                "CREATE TABLE fed (number bigint)",
                "SELECT pg_create_logical_replication_slot('feed', 'test_decoding')");
    }

    @Override
    public void step(Clients clients, Random random) throws SQLException {
        try (Connection session = clients.connect()) {
            ledger.write(number -> execute(session, "INSERT INTO fed VALUES (" + number + ")"));
            if (random.nextInt(4) == 0) {
                consume(session);
            }
        } catch (SQLException e) {
            if (!UNAVAILABLE.contains(String.valueOf(e.getSQLState()))) {
                throw e;
            }
        }
    }

    /** As the manual advises: peek, then advance. */
    private void consume(Connection session) throws SQLException {
        String end = "";
        for (String change : query(session, "SELECT lsn, data FROM pg_logical_slot_peek_changes('feed', NULL, NULL)")) {
            INSERT.matcher(change).results().forEach(row -> seen.add(Long.valueOf(row.group(1))));
            if (change.contains("|COMMIT")) {
                end = change.substring(0, change.indexOf('|'));
            }
        }
        if (!end.isEmpty()) {
            execute(session, "SELECT pg_replication_slot_advance('feed', '" + end + "')");
        }
    }

    /** The report of a loss does not outlast every later fault. */
    @Override
    public void beforeFault(TestCluster cluster, Random random) {
        isLossReported |= reportsLoss(cluster);
    }

    private static boolean reportsLoss(TestCluster cluster) {
        return cluster.leader().get("/q/metrics").lines().anyMatch(line -> line.matches("omnisql_slot_lost\\{.*} 1.*"));
    }

    @Override
    public void check(TestCluster cluster) throws SQLException {
        ledger.assertKept("rows of the feed", cluster.query("TABLE fed"));
        if (cluster.query("SELECT 1 FROM pg_replication_slots WHERE slot_name = 'feed'")
                .isEmpty()) {
            System.out.println("The slot was lost");
            await("the report of the lost slot").atMost(TIMEOUT).until(() -> isLossReported || reportsLoss(cluster));
            return;
        }
        try (Connection session = cluster.leader().connect("leader")) {
            await().atMost(TIMEOUT)
                    .ignoreExceptionsInstanceOf(SQLException.class)
                    .untilAsserted(() -> consume(session));
        }
        ledger.assertKept(
                "changes of the slot", seen.stream().map(String::valueOf).toList());
        assertThat(cluster.query("TABLE fed").stream().map(Long::valueOf))
                .as("rows that the slot has shown")
                .containsAll(seen);
    }
}
