package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.postgres.TestPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Nodes 1 to n as processes, each with its own PostgreSQL and folder, connected by links that can be cut. */
final class TestCluster implements AutoCloseable {
    static final String PASSWORD = "correct horse";
    private static final Duration READY = Duration.ofSeconds(90);
    private static final Duration SETTLED = Duration.ofSeconds(10);
    /** 1.5 s. With the default of 0.5 s, a busy machine could change the leader during unrelated tests. */
    private static final String PATIENT_TICKS = "30";

    /** The default election timeout, for tests of failures. */
    static final Map<String, String> PRODUCT_TIMING = Map.of("OMNISQL_TIMING_ELECTION_TIMEOUT_TICKS", "10");

    private final Path folder;
    private final Map<Integer, TestNode> nodes = new ConcurrentSkipListMap<>();
    private final List<Wire> wires = new ArrayList<>();

    private TestCluster(Path folder) {
        this.folder = folder;
    }

    /** Starts {@code count} nodes in {@code folder} and waits until all of them answer. */
    static TestCluster start(Path folder, int count) throws IOException {
        return start(folder, count, Map.of());
    }

    /** Starts nodes with additional settings, as environment variables. */
    static TestCluster start(Path folder, int count, Map<String, String> settings) throws IOException {
        var cluster = new TestCluster(folder);
        Files.writeString(folder.resolve("password"), PASSWORD);
        for (int id = 1; id <= count; id++) {
            cluster.nodes.put(id, new TestNode(id, folder.resolve("node-" + id)));
        }
        for (TestNode node : cluster.nodes.values()) {
            cluster.configure(node);
            settings.forEach(node::set);
            if (count > 1) { // Single nodes and nodes that join later run initdb themselves.
                TestPostgres.copyTemplate(Files.createDirectories(node.folder()).resolve("postgresql"));
            }
        }
        try {
            cluster.nodes.values().forEach(TestNode::start);
            cluster.awaitReady();
            cluster.awaitInitialLeader();
            return cluster;
        } catch (Throwable failure) { // Running nodes would slow down later tests.
            cluster.close();
            throw failure;
        }
    }

    /**
     * Waits until node 1 has taken over leadership after the start. Otherwise tests would see a change of the leader.
     */
    private void awaitInitialLeader() {
        long latest = System.nanoTime() + SETTLED.toNanos(); // The node stops trying after some attempts.
        Awaitility.await("the first leader")
                .atMost(READY)
                .during(Duration.ofSeconds(1)) // The leader may change several times during the start.
                .until(() -> "leader".equals(node(1).status("role")) || System.nanoTime() - latest > 0);
    }

    private void configure(TestNode node) throws IOException {
        node.set("OMNISQL_TIMING_ELECTION_TIMEOUT_TICKS", PATIENT_TICKS);
        node.set("OMNISQL_BOOTSTRAP_PASSWORD_FILE", folder.resolve("password").toString());
        for (TestNode peer : nodes.values()) {
            if (peer.id() != node.id()) {
                var proxy = new PeerProxy(peer.peerPort());
                wires.add(new Wire(node.id(), peer.id(), proxy));
                node.set("OMNISQL_PEER_ROUTES_" + peer.id(), "127.0.0.1:" + proxy.port());
            }
            node.set("OMNISQL_CLUSTER_MEMBERS_" + peer.id(), "127.0.0.1:" + peer.peerPort());
        }
    }

    /** Starts a node with an empty folder that waits for the request to join a cluster. */
    TestNode addNode(int number) throws IOException {
        var node = new TestNode(number, folder.resolve("node-" + number));
        node.set("OMNISQL_PEER_ADDRESS", "127.0.0.1:" + node.peerPort());
        nodes.put(number, node);
        node.start();
        return node;
    }

    /** Starts a read replica with an empty folder, which joins through the existing nodes. */
    TestNode addReader(int number) throws IOException {
        return addReader(number, Map.of());
    }

    /** Starts a read replica with additional settings, as environment variables. */
    TestNode addReader(int number, Map<String, String> settings) throws IOException {
        var reader = new TestNode(number, folder.resolve("node-" + number));
        settings.forEach(reader::set);
        var inward = new PeerProxy(reader.peerPort());
        reader.set("OMNISQL_PEER_ADDRESS", "127.0.0.1:" + inward.port());
        List<String> asked = new ArrayList<>();
        for (TestNode member : nodes.values()) {
            var outward = new PeerProxy(member.peerPort());
            wires.add(new Wire(number, member.id(), outward));
            wires.add(new Wire(member.id(), number, inward));
            reader.set("OMNISQL_PEER_ROUTES_" + member.id(), "127.0.0.1:" + outward.port());
            asked.add("127.0.0.1:" + member.peerPort());
        }
        reader.set("OMNISQL_READER_MEMBERS", String.join(",", asked));
        nodes.put(number, reader);
        reader.start();
        return reader;
    }

    /** Stops and removes a node. */
    void removeNode(int number) {
        node(number).kill();
        nodes.remove(number);
    }

    private record Wire(int from, int to, PeerProxy proxy) {
        boolean joins(int a, int b) {
            return (from == a && to == b) || (from == b && to == a);
        }
    }

    TestNode node(int id) {
        TestNode node = nodes.get(id);
        if (node == null) {
            throw new IllegalArgumentException("No node " + id);
        }
        return node;
    }

    List<Integer> ids() {
        return List.copyOf(nodes.keySet());
    }

    /** Cuts both directions between two nodes. */
    void cut(int a, int b) {
        wires.stream().filter(wire -> wire.joins(a, b)).forEach(wire -> wire.proxy.cut());
    }

    void isolate(int node) {
        ids().stream().filter(other -> other != node).forEach(other -> cut(node, other));
    }

    void heal() {
        wires.forEach(wire -> wire.proxy.heal());
    }

    /** Returns a connection URI for libpq. */
    String uri(int id) {
        return "postgresql://app:" + PASSWORD.replace(" ", "%20") + "@127.0.0.1:" + node(id).sqlPort() + "/omnisql";
    }

    Connection connect(int id, String readLevel) throws SQLException {
        var properties = new Properties();
        properties.setProperty("user", "app");
        properties.setProperty("password", PASSWORD);
        properties.setProperty("options", "-c omnisql.read_level=" + readLevel);
        properties.setProperty("connectTimeout", "10");
        properties.setProperty("socketTimeout", "60");
        return DriverManager.getConnection(node(id).jdbcUrl(), properties);
    }

    /** Waits until every running node answers a linearizable read. */
    void awaitReady() {
        nodes.values().stream().filter(TestNode::isRunning).forEach(this::awaitReady);
    }

    private void awaitReady(TestNode node) {
        var last = new AtomicReference<SQLException>();
        try {
            Awaitility.await()
                    .atMost(READY)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(200))
                    .until(() -> {
                        try {
                            return answers(node);
                        } catch (SQLException e) {
                            last.set(e);
                            return false;
                        }
                    });
        } catch (ConditionTimeoutException late) {
            throw new AssertionError(
                    "Node " + node.id() + " does not answer: " + last.get() + "; sessions: " + sessions(node)
                            + "; log:\n" + node.logTail(),
                    late);
        }
    }

    /** Returns the activity and waits of PostgreSQL's sessions. */
    private static String sessions(TestNode node) {
        try (PostgresSession session = node.connectToPostgres()) {
            return String.join(
                    "\n",
                    query(
                            session,
                            "SELECT pid, usename, state, wait_event, pg_blocking_pids(pid), clock_timestamp() - state_change,"
                                    + " left(query, 100) FROM pg_stat_activity WHERE datname IS NOT NULL"));
        } catch (SQLException e) {
            return e.toString();
        }
    }

    private boolean answers(TestNode node) throws SQLException {
        assertThat(node.isRunning())
                .as(() -> "node " + node.id() + " runs:\n" + node.logTail())
                .isTrue();
        try (Connection connection = connect(node.id(), "linearizable")) {
            return query(connection, "SELECT 1").equals(List.of("1"));
        }
    }

    /** Waits for a leader and returns its number. */
    int awaitLeader() {
        return Awaitility.await("a leader")
                .atMost(READY)
                .pollInterval(Duration.ofMillis(100))
                .until(this::leaderOrZero, leader -> leader != 0);
    }

    private int leaderOrZero() {
        for (TestNode node : nodes.values()) {
            if (node.isRunning() && "leader".equals(node.status("role"))) {
                return node.id();
            }
        }
        return 0;
    }

    /** Executes the statements one after the other. */
    static void execute(Connection connection, String... statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    /** Returns the rows as text, with columns separated by '|'. */
    static List<String> query(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            List<String> lines = new ArrayList<>();
            int columns = rows.getMetaData().getColumnCount();
            while (rows.next()) {
                var line = new StringBuilder();
                for (int column = 1; column <= columns; column++) {
                    line.append(column == 1 ? "" : "|").append(rows.getString(column));
                }
                lines.add(line.toString());
            }
            return lines;
        }
    }

    /** Returns the rows of a query in a direct session of PostgreSQL. */
    static List<String> query(PostgresSession session, String sql) throws SQLException {
        try {
            return session.rows(sql).stream()
                    .map(row -> Arrays.stream(row).map(String::valueOf).collect(Collectors.joining("|")))
                    .toList();
        } catch (IOException e) {
            throw new SQLException(e);
        }
    }

    /**
     * Checks that all nodes return the same rows. Call {@link #awaitReady} first, so that all nodes have applied the
     * last entries.
     */
    void assertEqualDatabases(String... queries) throws SQLException {
        for (String query : queries) {
            List<String> first = null;
            for (int id : ids()) {
                try (Connection connection = connect(id, "linearizable")) {
                    List<String> rows = query(connection, query);
                    if (first == null) {
                        first = rows;
                    }
                    assertThat(rows).as("node %d: %s", id, query).isEqualTo(first);
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        nodes.values().forEach(TestNode::kill);
        for (Wire wire : wires) {
            wire.proxy.close();
        }
    }
}
