package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Clients at all nodes that transfer money between accounts in transactions. Each transfer has a unique number. In the
 * end, an acknowledged transfer must exist and a refused one must not. A transfer with an unknown outcome may exist.
 */
final class BankLoad implements AutoCloseable {
    private static final int ACCOUNTS = 30;
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final int MONEY = 1_000;
    /** One in this number of commits ends with a disconnect. */
    private static final int LEAVING = 50;
    /** Errors after which a client retries, because the transaction had no effect. */
    private static final Set<String> RETRIED = Set.of("40001", "40P01", "57P03", "57014");
    /** Errors that a client may get when its session, node or PostgreSQL fails. */
    private static final Set<String> LOST =
            Set.of("40003", "57P01", "57P02", "57P03", "57P05", "08000", "08001", "08003", "08006", "08007");

    private final TestCluster cluster;
    private final AtomicLong numbers = new AtomicLong();
    private final Set<Long> acknowledged = new ConcurrentSkipListSet<>();
    private final Set<Long> unknown = new ConcurrentSkipListSet<>();
    private final Map<String, AtomicInteger> errors = new ConcurrentHashMap<>();
    private final List<SQLException> unexpected = new ArrayList<>();
    private final List<Thread> clients = new ArrayList<>();
    private final CountDownLatch end = new CountDownLatch(1);

    /** Creates the accounts and starts the clients; {@code seed} replays their choices. */
    BankLoad(TestCluster cluster, int clientCount, long seed) throws SQLException {
        this.cluster = cluster;
        try (Connection connection = cluster.connect(cluster.awaitLeader(), "leader");
                Statement statement = connection.createStatement()) {
            statement.execute("DROP TABLE IF EXISTS transfer, account");
            statement.execute("CREATE TABLE account (id int PRIMARY KEY, balance int NOT NULL CHECK (balance >= 0))");
            statement.execute(
                    "CREATE TABLE transfer (serial bigserial PRIMARY KEY, number bigint, source int REFERENCES account,"
                            + " target int REFERENCES account, amount int, at timestamptz DEFAULT clock_timestamp())");
            statement.execute(
                    "INSERT INTO account SELECT i, " + MONEY + " FROM generate_series(1, " + ACCOUNTS + ") AS i");
        }
        for (int client = 0; client < clientCount; client++) {
            var random = new Random(seed + client);
            int first = client;
            clients.add(Thread.ofPlatform().name("client-" + client).start(() -> run(first, random)));
        }
    }

    private void run(int client, Random random) {
        int turn = client;
        while (end.getCount() > 0) {
            int node = cluster.ids().get(turn++ % cluster.ids().size());
            try (Connection connection = cluster.connect(node, "leader")) {
                connection.setAutoCommit(false);
                connection.createStatement().execute("SET omnisql.timeout = '5s'");
                connection.commit();
                while (end.getCount() > 0) {
                    transfer(connection, random);
                }
            } catch (SQLException lost) {
                count(lost);
                isEnded(PAUSE); // Then connects to another node.
            }
        }
    }

    /** Waits for the end of the load or the time limit. */
    private boolean isEnded(Duration timeout) {
        try {
            return end.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    private void transfer(Connection connection, Random random) throws SQLException {
        long number = numbers.incrementAndGet();
        boolean isCommitting = false;
        try {
            int source = 1 + random.nextInt(ACCOUNTS);
            int target = 1 + (source + random.nextInt(ACCOUNTS - 1)) % ACCOUNTS;
            int amount = 1 + random.nextInt(20);
            execute(connection, "UPDATE account SET balance = balance - ? WHERE id = ?", amount, source);
            execute(connection, "UPDATE account SET balance = balance + ? WHERE id = ?", amount, target);
            execute(
                    connection,
                    "INSERT INTO transfer (number, source, target, amount) VALUES (?, ?, ?, ?)",
                    number,
                    source,
                    target,
                    amount);
            isCommitting = true;
            if (random.nextInt(LEAVING) == 0) {
                leaveDuringCommit(connection);
            }
            connection.commit();
            acknowledged.add(number);
        } catch (SQLException e) {
            boolean isRefused = !isCommitting || RETRIED.contains(e.getSQLState());
            if (!isRefused) {
                unknown.add(number);
            }
            if (!RETRIED.contains(e.getSQLState()) && !"23514".equals(e.getSQLState())) {
                throw e;
            }
            count(e);
            connection.rollback();
        }
    }

    /** Simulates a client that is killed during its commit. */
    private static void leaveDuringCommit(Connection connection) throws SQLException {
        Thread.startVirtualThread(() -> {
            try {
                connection.commit();
            } catch (SQLException expected) {
                // The test closes the connection at the same time.
            }
        });
        connection.abort(Runnable::run);
    }

    private static void execute(Connection connection, String sql, Object... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            assertThat(statement.executeUpdate()).isEqualTo(1);
        }
    }

    private void count(SQLException e) {
        String state = String.valueOf(e.getSQLState());
        errors.computeIfAbsent(state, ignored -> new AtomicInteger()).incrementAndGet();
        if (!LOST.contains(state) && !RETRIED.contains(state) && !state.equals("23514")) {
            synchronized (unexpected) {
                unexpected.add(e);
            }
        }
    }

    /** Returns the number of acknowledged transfers. */
    int count() {
        return acknowledged.size();
    }

    /** Waits until more transfers are acknowledged; returns how long it took. */
    Duration awaitProgress(String when, int more, Duration most) {
        long began = System.nanoTime();
        int before = count();
        try {
            Awaitility.await().atMost(most).until(() -> count() >= before + more);
        } catch (ConditionTimeoutException late) {
            throw new AssertionError(
                    (count() - before) + " of " + more + " transfers " + when + "; errors " + errors + unexpected,
                    late);
        }
        return Duration.ofNanos(System.nanoTime() - began);
    }

    /** Stops the load and compares the data of every node with the results of the clients. */
    void stopAndCheck() throws SQLException {
        stop();
        new DatabaseComparison(cluster).assertEqual();
        System.out.printf(
                "BANK %d transfers, %d with unknown outcome, errors %s%n",
                acknowledged.size(), unknown.size(), new TreeMap<>(errors));
        if (!unexpected.isEmpty()) {
            throw new AssertionError("Unexpected errors: " + unexpected, unexpected.getFirst());
        }
        try (Connection connection = cluster.connect(cluster.awaitLeader(), "linearizable")) {
            assertThat(TestCluster.query(connection, "SELECT sum(balance) FROM account"))
                    .containsExactly(Integer.toString(ACCOUNTS * MONEY));
            List<Long> there = TestCluster.query(connection, "SELECT number FROM transfer ORDER BY number").stream()
                    .map(Long::valueOf)
                    .toList();
            assertThat(there).as("no transfer happened twice").doesNotHaveDuplicates();
            Set<Long> lost = new ConcurrentSkipListSet<>(acknowledged);
            there.forEach(lost::remove);
            assertThat(lost).as("acknowledged transfers that are not there").isEmpty();
            Set<Long> unexplained = new ConcurrentSkipListSet<>(there);
            unexplained.removeAll(acknowledged);
            unexplained.removeAll(unknown);
            assertThat(unexplained).as("transfers that were refused").isEmpty();
            assertThat(TestCluster.query(
                            connection,
                            "SELECT a.id FROM account a WHERE balance <> " + MONEY
                                    + " - (SELECT coalesce(sum(amount), 0) FROM transfer WHERE source = a.id)"
                                    + " + (SELECT coalesce(sum(amount), 0) FROM transfer WHERE target = a.id)"))
                    .as("accounts that lost an update")
                    .isEmpty();
        }
    }

    @Override
    public void close() {
        stop();
    }

    /** Stops the clients and waits for their end. */
    void stop() {
        end.countDown();
        CheckedLoad.awaitEnd(clients);
    }
}
