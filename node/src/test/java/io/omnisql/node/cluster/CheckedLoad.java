package io.omnisql.node.cluster;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.TestCluster;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;

/**
 * Clients at all nodes that record numbered transfers: half of them move money in transaction blocks, the others send a
 * single INSERT. In the end an acknowledged transfer must exist once, one with an unknown outcome at most once, and a
 * refused one not at all.
 */
final class CheckedLoad implements AutoCloseable {
    private static final int CLIENTS_PER_KIND = 3;
    private static final int ACCOUNTS = 30;
    private static final int PROGRESS = 20;
    /** Leaves processor time for nodes that start or rejoin. */
    private static final Duration PAUSE = Duration.ofMillis(20);

    /** Errors that promise that the write had no effect. */
    private static final Set<String> REFUSED = Set.of("40001", "40P01", "57P03", "53100");
    /** Errors of a client whose session, node or PostgreSQL fails. */
    private static final Set<String> LOST = Set.of("40003", "57P01", "57P02", "08000", "08001", "08003", "08006");

    /** An error that a client got from a node. */
    record Failure(int node, boolean isInBlock, String sqlState, String message) {}

    private final TestCluster cluster;
    private final AtomicLong numbers = new AtomicLong();
    private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
    /** The transfers whose commit was sent and not refused. */
    private final Set<Long> possible = ConcurrentHashMap.newKeySet();

    private final Queue<Failure> failures = new ConcurrentLinkedQueue<>();
    private final List<Thread> clients = new ArrayList<>();
    private volatile List<Integer> nodes;
    private volatile boolean isEnded;

    /** Creates the tables again and starts the clients. */
    CheckedLoad(TestCluster cluster) throws SQLException {
        this(cluster, cluster.ids());
    }

    /** The clients connect to these nodes or gateways. */
    CheckedLoad(TestCluster cluster, List<Integer> nodes) throws SQLException {
        this.cluster = cluster;
        this.nodes = nodes;
        cluster.execute(
                "DROP TABLE IF EXISTS transfer, account",
                "CREATE TABLE account (id int PRIMARY KEY, balance bigint NOT NULL)",
                "CREATE TABLE transfer (serial bigserial PRIMARY KEY, number bigint, source int, target int)",
                "INSERT INTO account SELECT generate_series(0, " + ACCOUNTS + "), 0");
        for (int client = 0; client < CLIENTS_PER_KIND; client++) {
            int first = client;
            clients.add(Thread.ofPlatform().daemon().start(() -> run(first, true)));
            clients.add(Thread.ofPlatform().daemon().start(() -> run(first, false)));
        }
    }

    /** Replaces the nodes to which clients connect. */
    void connectTo(List<Integer> others) {
        nodes = List.copyOf(others);
    }

    private void run(int first, boolean isInBlock) {
        for (int turn = first; !isEnded; turn++) {
            List<Integer> choice = nodes;
            int node = choice.get(turn % choice.size());
            Map<String, String> properties = Map.of("socketTimeout", "40", "loginTimeout", "5");
            try (Connection connection =
                    cluster.node(node).connect(TestCluster.ROLE, TestCluster.DATABASE, properties)) {
                connection.setAutoCommit(!isInBlock);
                writeUntilLost(connection, node, isInBlock);
            } catch (SQLException | IllegalArgumentException unreachableOrRemoved) {
                pause();
            }
        }
    }

    private void writeUntilLost(Connection connection, int node, boolean isInBlock) throws SQLException {
        while (!isEnded && nodes.contains(node)) {
            long number = numbers.incrementAndGet();
            try {
                if (isInBlock) {
                    transfer(connection, number);
                } else {
                    possible.add(number);
                    update(connection, "INSERT INTO transfer (number) VALUES (?)", number);
                }
                acknowledged.add(number);
            } catch (SQLException e) {
                String state = String.valueOf(e.getSQLState());
                failures.add(new Failure(node, isInBlock, state, String.valueOf(e.getMessage())));
                if (REFUSED.contains(state)) {
                    possible.remove(number);
                }
                if (!isInBlock || !state.equals("40001")) {
                    return;
                }
                connection.rollback();
            }
            pause();
        }
    }

    /** Moves as much money as the transfer's number. It locks the lower account first, so there is no deadlock. */
    private void transfer(Connection connection, long number) throws SQLException {
        long source = number % ACCOUNTS;
        long target = source + 1;
        update(connection, "UPDATE account SET balance = balance - ? WHERE id = ?", number, source);
        update(connection, "UPDATE account SET balance = balance + ? WHERE id = ?", number, target);
        update(connection, "INSERT INTO transfer (number, source, target) VALUES (?, ?, ?)", number, source, target);
        possible.add(number);
        connection.commit();
    }

    private static void update(Connection connection, String sql, long... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setLong(i + 1, parameters[i]);
            }
            int rows = statement.executeUpdate();
            if (rows != 1) {
                throw new SQLException(sql + " reports " + rows + " rows");
            }
        }
    }

    /** Lets a client of a load rest for a moment. */
    static void pause() {
        LockSupport.parkNanos(PAUSE.toNanos());
    }

    /** Returns the number of acknowledged transfers. */
    int acknowledged() {
        return acknowledged.size();
    }

    /** Returns the errors of statements so far. Failed connection attempts are not among them. */
    List<Failure> failures() {
        return List.copyOf(failures);
    }

    /** Waits until more transfers are acknowledged than can have been under way. */
    void awaitProgress(String when) {
        int goal = acknowledged() + PROGRESS;
        Awaitility.await()
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(acknowledged())
                        .as("transfers %s; errors: %s", when, Set.copyOf(failures))
                        .isGreaterThanOrEqualTo(goal));
    }

    /** Stops the load, compares the data with the clients' results, and checks that all running nodes are equal. */
    void stopAndCheck() throws SQLException {
        close();
        cluster.assertEqualDumps();
        List<Long> stored = cluster.query("SELECT number FROM transfer").stream()
                .map(Long::valueOf)
                .toList();
        assertThat(stored).as("stored transfers").doesNotHaveDuplicates();
        assertThat(without(acknowledged, Set.copyOf(stored)))
                .as("lost transfers")
                .isEmpty();
        assertThat(without(Set.copyOf(stored), possible))
                .as("refused transfers that are stored")
                .isEmpty();
        assertThat(cluster.query("""
                        SELECT id FROM account WHERE balance <>
                            (SELECT coalesce(sum(number), 0) FROM transfer WHERE target = id)
                            - (SELECT coalesce(sum(number), 0) FROM transfer WHERE source = id)"""))
                .as("accounts that differ from their transfers")
                .isEmpty();
        assertThat(failures)
                .filteredOn(failure -> !REFUSED.contains(failure.sqlState()) && !LOST.contains(failure.sqlState()))
                .as("unexpected errors")
                .isEmpty();
    }

    private static Set<Long> without(Set<Long> all, Set<Long> removed) {
        Set<Long> rest = new TreeSet<>(all);
        rest.removeAll(removed);
        return rest;
    }

    @Override
    public void close() {
        isEnded = true;
        awaitEnd(clients);
    }

    static void awaitEnd(List<Thread> clients) {
        Awaitility.await("the load ends")
                .atMost(TIMEOUT)
                .until(() -> clients.stream().noneMatch(Thread::isAlive));
    }
}
