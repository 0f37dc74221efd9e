package io.omnisql.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.postgres.server.Names;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/** Nodes 1 to n as processes, each with its own PostgreSQL and folder, connected by links that can be cut. */
public final class TestCluster implements AutoCloseable {
    public static final String ROLE = "app";
    public static final String PASSWORD = "correct horse";
    public static final String DATABASE = Names.DATABASE;

    /** The factor of the deadlines, for tests whose load takes all processors. */
    private static final int PATIENCE = Integer.getInteger("test.patience", 1);

    /** The deadline for conditions that a healthy cluster meets within seconds, also on a busy machine. */
    public static final Duration TIMEOUT = Duration.ofSeconds(90).multipliedBy(PATIENCE);

    /** Three starts and two encrypted snapshots keep two cores busy for 20 s, and other tests may leave them only a fifth. */
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(3).multipliedBy(PATIENCE);

    private static final Path SAVED_LOGS = Path.of("target", "cluster-logs");
    /** 1.5 s. With the default of 0.5 s, a busy machine could change the leader during unrelated tests. */
    private static final String PATIENT_TICKS = "30";

    /** The default election timeout, for tests of failures. */
    public static final Map<String, String> PRODUCT_TIMING = Map.of("OMNISQL_TIMING_ELECTION_TIMEOUT_TICKS", "10");

    private final Path folder;
    private final String name;
    private final Map<String, String> commonSettings;
    private final Map<Integer, TestNode> nodes = new ConcurrentSkipListMap<>();
    private final Map<Integer, TestNode> gateways = new ConcurrentSkipListMap<>();
    private final List<Wire> wires = new CopyOnWriteArrayList<>();
    private boolean isBroken;
    private @Nullable Path otherProgram;

    private TestCluster(Path folder, Map<String, String> commonSettings) {
        this.commonSettings = commonSettings;
        this.folder = folder;
        this.name = DateTimeFormatter.ofPattern("HHmmss.SSS-", Locale.ROOT).format(LocalTime.now(ZoneOffset.UTC))
                + callingTest();
    }

    private static String callingTest() {
        return StackWalker.getInstance()
                .walk(frames -> frames.filter(frame -> frame.getClassName().endsWith("IT"))
                        .map(frame -> frame.getClassName().replaceAll(".*\\.", ""))
                        .findFirst())
                .orElse("shared");
    }

    /** Starts {@code count} nodes in {@code folder} and waits until all of them answer. */
    public static TestCluster start(Path folder, int count) throws IOException {
        return start(folder, count, Map.of());
    }

    /** Starts nodes with additional settings, as environment variables. Nodes that join later get them too. */
    public static TestCluster start(Path folder, int count, Map<String, String> settings) throws IOException {
        return configure(folder, count, settings).startAll();
    }

    /** Creates the nodes without starting them, so that a test can give them different settings. */
    public static TestCluster configure(Path folder, int count, Map<String, String> settings) throws IOException {
        var cluster = new TestCluster(folder, settings);
        Files.writeString(folder.resolve("password"), PASSWORD);
        for (int id = 1; id <= count; id++) {
            cluster.nodes.put(id, new TestNode(id, folder.resolve("node-" + id)));
        }
        for (TestNode node : cluster.nodes.values()) {
            cluster.configure(node);
            settings.forEach(node::set);
        }
        return cluster;
    }

    /** Sets the jar of another release for the next starts of all nodes, also of those that join later; null for this build. */
    public void useProgram(@Nullable Path jar) {
        otherProgram = jar;
        nodes.values().forEach(node -> node.useProgram(jar));
    }

    /** Starts the nodes that do not run and waits until all answer. Closes the cluster if they do not. */
    public TestCluster startAll() throws IOException {
        try {
            nodes.values().stream().filter(node -> !node.isRunning()).forEach(TestNode::start);
            nodes.values().forEach(this::awaitReady);
            return this;
        } catch (Throwable failure) { // Running nodes would slow down later tests.
            close();
            throw failure;
        }
    }

    private void configure(TestNode node) throws IOException {
        node.set("OMNISQL_TIMING_ELECTION_TIMEOUT_TICKS", PATIENT_TICKS);
        node.set("OMNISQL_BOOTSTRAP_PASSWORD_FILE", folder.resolve("password").toString());
        for (TestNode peer : nodes.values()) {
            if (peer.id() != node.id()) {
                var proxy = new FaultProxy(peer.peerPort());
                wires.add(new Wire(node.id(), peer.id(), proxy));
                node.set("OMNISQL_PEER_ROUTES_" + peer.id(), "127.0.0.1:" + proxy.port());
            }
            node.set("OMNISQL_CLUSTER_MEMBERS_" + peer.id(), "127.0.0.1:" + peer.peerPort());
        }
    }

    /** Starts a node with an empty folder that waits for the request to join a cluster. */
    public TestNode addNode(int number) throws IOException {
        var node = new TestNode(number, folder.resolve("node-" + number));
        node.set("OMNISQL_PEER_ADDRESS", "127.0.0.1:" + node.peerPort());
        node.set("OMNISQL_TIMING_ELECTION_TIMEOUT_TICKS", PATIENT_TICKS);
        commonSettings.forEach(node::set);
        nodes.put(number, node);
        node.useProgram(otherProgram);
        node.start();
        return node;
    }

    /** Starts a read replica with an empty folder, which joins through the existing nodes. */
    public TestNode addReader(int number) throws IOException {
        var reader = new TestNode(number, folder.resolve("node-" + number));
        reader.set("OMNISQL_TIMING_ELECTION_TIMEOUT_TICKS", PATIENT_TICKS);
        commonSettings.forEach(reader::set);
        var inward = new FaultProxy(reader.peerPort());
        reader.set("OMNISQL_PEER_ADDRESS", "127.0.0.1:" + inward.port());
        List<String> asked = new ArrayList<>();
        for (TestNode member : nodes.values()) {
            var outward = new FaultProxy(member.peerPort());
            wires.add(new Wire(number, member.id(), outward));
            wires.add(new Wire(member.id(), number, inward));
            reader.set("OMNISQL_PEER_ROUTES_" + member.id(), "127.0.0.1:" + outward.port());
            asked.add("127.0.0.1:" + member.peerPort());
        }
        reader.set("OMNISQL_READER_MEMBERS", String.join(",", asked));
        nodes.put(number, reader);
        reader.useProgram(otherProgram);
        reader.start();
        return reader;
    }

    /** Starts a gateway, which is told of only one member. No partition cuts it off. Only {@link #node} finds it. */
    public TestNode addGateway(int number) {
        var gateway = new TestNode(number, folder.resolve("gateway-" + number));
        gateway.set("OMNISQL_NODE_DATA_FOLDER", "");
        gateway.set(
                "OMNISQL_GATEWAY_MEMBERS", "127.0.0.1:" + running().getFirst().peerPort());
        gateways.put(number, gateway);
        gateway.start();
        return gateway;
    }

    /** Kills and removes all gateways. */
    public void removeGateways() throws IOException {
        for (TestNode gateway : gateways.values()) {
            gateway.kill();
            gateway.copyLogsTo(SAVED_LOGS.resolve(name));
        }
        gateways.clear();
    }

    /** Stops and removes a node. */
    public void removeNode(int number) throws IOException {
        node(number).kill();
        node(number).copyLogsTo(SAVED_LOGS.resolve(name));
        nodes.remove(number);
    }

    private record Wire(int from, int to, FaultProxy proxy) {
        boolean joins(int a, int b) {
            return (from == a && to == b) || (from == b && to == a);
        }
    }

    public TestNode node(int id) {
        TestNode node = nodes.getOrDefault(id, gateways.get(id));
        if (node == null) {
            throw new IllegalArgumentException("No node " + id);
        }
        return node;
    }

    public List<Integer> ids() {
        return List.copyOf(nodes.keySet());
    }

    /** Cuts both directions between two nodes. */
    public void cut(int a, int b) {
        wires.stream().filter(wire -> wire.joins(a, b)).forEach(wire -> wire.proxy.cut());
    }

    /** Cuts the connections that one node opens to another. */
    public void cutOneWay(int from, int to) {
        wires.stream().filter(wire -> wire.from == from && wire.to == to).forEach(wire -> wire.proxy.cut());
    }

    public void isolate(int node) {
        ids().stream().filter(other -> other != node).forEach(other -> cut(node, other));
    }

    public void heal() {
        wires.forEach(wire -> wire.proxy.heal());
    }

    /** Returns a connection URI for libpq. */
    public String uri(int id) {
        return node(id).uri(ROLE, DATABASE);
    }

    /** Opens a session of the first role at a read level: leader, linearizable or local. */
    public Connection connect(int id, String readLevel) throws SQLException {
        return node(id).connect(readLevel);
    }

    /** Returns the nodes whose process exists. */
    public List<TestNode> running() {
        return nodes.values().stream().filter(TestNode::isRunning).toList();
    }

    /** Waits for a leader and returns it. */
    public TestNode leader() {
        return node(awaitLeader());
    }

    /** Waits for a leader and returns the other running nodes. */
    public List<TestNode> followers() {
        int leader = awaitLeader();
        return running().stream().filter(node -> node.id() != leader).toList();
    }

    /** Waits until every running node is ready and has replayed all writes that were acknowledged before. */
    public void awaitReady() {
        running().forEach(this::awaitReady);
    }

    /** Waits until this node is ready and has replayed all writes that were acknowledged before. */
    public void awaitReady(TestNode node) {
        var last = new AtomicReference<SQLException>();
        try {
            Awaitility.await()
                    .atMost(READY_TIMEOUT)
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
        try (Connection session = node.connectToPostgres()) {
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
        if (!node.isReady()) {
            return false;
        }
        try (Connection connection = connect(node.id(), "linearizable")) {
            return query(connection, "SELECT 1").equals(List.of("1"));
        }
    }

    /** Ends all faults, starts the nodes that do not run, and waits until all are ready. */
    public void recover() {
        recover(ids());
    }

    /** Ends all faults, starts the nodes that do not run, and waits until these nodes are ready. */
    public void recover(List<Integer> awaited) {
        assertThat(isBroken)
                .as("the cluster did not recover from an earlier fault")
                .isFalse();
        isBroken = true;
        heal();
        for (TestNode node : nodes.values()) {
            node.resume();
            if (!node.isRunning()) {
                node.start();
            }
        }
        awaited.forEach(id -> awaitReady(node(id)));
        isBroken = false;
    }

    /** Waits for a leader and returns its number. An isolated leader counts until another node has a higher ballot. */
    public int awaitLeader() {
        return awaitLeaderOtherThan(0).id();
    }

    /** Waits until another node than this one leads, and returns it. */
    public TestNode awaitLeaderOtherThan(int former) {
        return Awaitility.await("a leader other than node " + former)
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(100))
                .until(
                        this::latestLeader,
                        leader -> leader.filter(node -> node.id() != former).isPresent())
                .orElseThrow();
    }

    private Optional<TestNode> latestLeader() {
        return running().stream()
                .filter(node -> "leader".equals(node.status("role")))
                .max(Comparator.comparingLong((TestNode node) -> node.statusNumber("configurationId"))
                        .thenComparingLong(node -> node.statusNumber("number")));
    }

    /** Executes statements in a new session at the leader. */
    public void execute(String... statements) throws SQLException {
        try (Connection connection = leader().connect("leader")) {
            execute(connection, statements);
        }
    }

    /** Returns the rows of a query in a new session at the leader. */
    public List<String> query(String sql) throws SQLException {
        try (Connection connection = leader().connect("linearizable")) {
            return query(connection, sql);
        }
    }

    /** Executes the statements one after the other. */
    public static void execute(Connection connection, String... statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    /** Returns the rows as text, with columns separated by '|'. */
    public static List<String> query(Connection connection, String sql) throws SQLException {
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

    /** Checks that all databases of the running nodes become equal. No client may write meanwhile. */
    public void assertEqualDumps() {
        awaitReady();
        DatabaseComparison.assertEqual(this);
    }

    /**
     * Checks that all nodes return the same rows. Call {@link #awaitReady} first, so that all nodes have applied the
     * last entries.
     */
    public void assertEqualDatabases(String... queries) throws SQLException {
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

    /** Kills the nodes and copies their logs to target/cluster-logs, because JUnit deletes the cluster's folder. */
    @Override
    public void close() throws IOException {
        nodes.values().forEach(TestNode::kill);
        removeGateways();
        for (Wire wire : wires) {
            wire.proxy.close();
        }
        for (TestNode node : nodes.values()) {
            node.copyLogsTo(SAVED_LOGS.resolve(name));
        }
    }
}
