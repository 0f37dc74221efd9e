package io.omnisql.node.cluster.campaign.feature;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static io.omnisql.testkit.TestCluster.execute;
import static io.omnisql.testkit.TestCluster.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.testkit.TestCluster;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;

/**
 * Ten clients compete for an advisory lock, and ten for a row lock, while two listen to numbered notifications. A counter outside the database
 * shows whether two holders have overlapped. A client with an error reconnects, and its turn does not count.
 */
public final class Contenders implements Feature {
    private static final int CLIENTS = 10;
    private static final int LISTENERS = 2;

    /** Longer than a failover, so that a holder may send nothing during one. */
    private static final Duration ABSENCE = Duration.ofSeconds(2);

    private final AtomicLong counter = new AtomicLong();
    private final Queue<Turn> advisoryTurns = new ConcurrentLinkedQueue<>();
    private final Queue<Turn> rowTurns = new ConcurrentLinkedQueue<>();
    private final Set<Long> sent = ConcurrentHashMap.newKeySet();
    private final Queue<Turn> skipped = new ConcurrentLinkedQueue<>();
    private final AtomicLong heard = new AtomicLong();
    private final AtomicLong numbers = new AtomicLong();
    private final Map<String, Integer> errors = new ConcurrentSkipListMap<>();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean isEnded;

    private record Turn(long begin, long end) {}

    private interface Work {
        void run(Connection session, Random random) throws SQLException;
    }

    @Override
    public void start(TestCluster cluster) throws SQLException {
        cluster.execute("CREATE TABLE IF NOT EXISTS mutex AS SELECT 1 AS id");
    }

    /** The first step starts the clients. */
    @Override
    public synchronized void step(Clients clients, Random random) {
        if (threads.isEmpty()) {
            add(CLIENTS, "advisory lock", clients, this::takeAdvisoryLock);
            add(CLIENTS, "row lock", clients, this::takeRowLock);
            add(LISTENERS, "listener", clients, this::listen);
            add(1, "sender", clients, this::send);
        }
    }

    private void add(int count, String name, Clients clients, Work work) {
        for (int i = 0; i < count; i++) {
            var own = new Clients(
                    clients.cluster(),
                    clients.nodes(),
                    new Random(clients.random().nextLong()));
            threads.add(Thread.ofPlatform().daemon().name(name).start(() -> repeat(name, own, work)));
        }
    }

    private void repeat(String name, Clients clients, Work work) {
        while (!isEnded) {
            try (Connection session = clients.connect()) {
                while (!isEnded) {
                    work.run(session, clients.random());
                }
            } catch (SQLException e) {
                errors.merge(name + " " + e.getSQLState(), 1, Integer::sum);
                LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
            }
        }
    }

    private void takeAdvisoryLock(Connection session, Random random) throws SQLException {
        execute(session, "SELECT pg_advisory_lock(92)");
        Turn turn = hold(session, random);
        if (!query(session, "SELECT pg_advisory_unlock(92)").equals(List.of("t"))) {
            advisoryTurns.add(turn); // The lock has vanished, which shows as an overlap.
        }
        advisoryTurns.add(turn);
    }

    private void takeRowLock(Connection session, Random random) throws SQLException {
        execute(session, "BEGIN", "SELECT id FROM mutex FOR UPDATE");
        Turn turn = hold(session, random);
        execute(session, "COMMIT");
        rowTurns.add(turn);
    }

    private Turn hold(Connection session, Random random) throws SQLException {
        long begin = counter.incrementAndGet();
        for (int i = 0; i < 3 && !isEnded; i++) {
            LockSupport.parkNanos((random.nextInt(20) == 0 ? ABSENCE : Duration.ofMillis(50)).toNanos());
            execute(session, "SELECT 1");
        }
        return new Turn(begin, counter.incrementAndGet());
    }

    private void send(Connection session, Random random) throws SQLException {
        long number = numbers.incrementAndGet();
        execute(session, "NOTIFY numbers, '" + number + "'");
        sent.add(number);
        LockSupport.parkNanos((random.nextInt(100) == 0 ? ABSENCE : Duration.ofMillis(20)).toNanos());
    }

    private void listen(Connection session, Random random) throws SQLException {
        execute(session, "LISTEN numbers");
        long last = numbers.get();
        while (!isEnded) {
            for (PGNotification notification :
                    session.unwrap(PGConnection.class).getNotifications(200)) {
                long number = Long.parseLong(notification.getParameter());
                skipped.add(new Turn(last + 1, number));
                last = Math.max(last, number);
                heard.incrementAndGet();
            }
        }
    }

    /** Waits until all kinds of clients have got further. */
    public void awaitProgress() {
        int advisory = advisoryTurns.size();
        int rows = rowTurns.size();
        long notifications = heard.get();
        await("the contenders go on")
                .atMost(TIMEOUT)
                .until(() -> advisoryTurns.size() > advisory && rowTurns.size() > rows && heard.get() > notifications);
    }

    /** The number of errors so far, by the kind of client and the SQLSTATE. */
    public Map<String, Integer> errors() {
        return Map.copyOf(errors);
    }

    @Override
    public synchronized void settle(TestCluster cluster) {
        isEnded = true;
        await("the contenders end").atMost(TIMEOUT).until(() -> threads.stream().noneMatch(Thread::isAlive));
    }

    @Override
    public void check(TestCluster cluster) {
        System.out.printf(
                "MEASURED turns with the advisory lock=%d, with the row lock=%d, notifications heard=%d, errors=%s%n",
                advisoryTurns.size(), rowTurns.size(), heard.get(), errors);
        assertOneAtATime("advisory lock", advisoryTurns);
        assertOneAtATime("row lock", rowTurns);
        assertThat(skipped.stream()
                        .flatMapToLong(gap -> LongStream.range(gap.begin, gap.end))
                        .filter(sent::contains))
                .as("notifications that a listener has missed without an error")
                .isEmpty();
    }

    private static void assertOneAtATime(String lock, Queue<Turn> turns) {
        List<Turn> ordered =
                turns.stream().sorted(Comparator.comparingLong(Turn::begin)).toList();
        assertThat(ordered).as("turns with the %s", lock).isNotEmpty();
        for (int i = 1; i < ordered.size(); i++) {
            assertThat(ordered.get(i).begin)
                    .as("begin of a turn with the %s", lock)
                    .isGreaterThan(ordered.get(i - 1).end);
        }
    }

    @Override
    public void close() {
        isEnded = true;
    }
}
