package io.omnisql.session;

import static io.omnisql.testkit.TestCluster.DATABASE;
import static io.omnisql.testkit.TestCluster.ROLE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** One wave of random clients that send much, read little and wait behind a lock. The nodes may pause, refuse or disconnect any of them. */
public final class GreedyClients {
    private final List<GreedyClient> clients;
    private final Duration duration;
    private final CountDownLatch connecting;
    private final CountDownLatch start = new CountDownLatch(1);
    private final CountDownLatch end = new CountDownLatch(1);
    private final AtomicInteger connected = new AtomicInteger();

    /** Draws the clients, each at one of these nodes. */
    public GreedyClients(List<TestNode> nodes, int count, Duration duration, RandomGenerator random) {
        this.clients = Stream.generate(() -> GreedyClient.random(nodes, random))
                .limit(count)
                .toList();
        this.duration = duration;
        this.connecting = new CountDownLatch(count + 1); // One more holds the lock.
    }

    /** Creates the table that all waves need. It stays empty. */
    public static void createTable(TestCluster cluster) throws SQLException {
        cluster.execute("CREATE TABLE " + GreedyClient.TABLE + " (n int)");
    }

    /** Checks the log of all runs of the node's process. */
    public static void assertNeverOutOfMemory(TestNode node) throws IOException {
        try (Stream<String> lines = Files.lines(node.logFile(), ISO_8859_1)) {
            assertThat(lines.filter(
                            line -> line.contains("OutOfMemoryError") || line.contains("OutOfDirectMemoryError")))
                    .as("log of node %d", node.id())
                    .isEmpty();
        }
    }

    /**
     * Lets the clients connect for at most the duration, and then act at once for the duration. Closes all their connections.
     *
     * @return the number of clients that could connect
     */
    public int run() {
        List<Future<?>> tasks = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                tasks.add(threads.submit(tolerant(this::holdLock)));
                clients.forEach(client -> tasks.add(threads.submit(tolerant(() -> act(client)))));
                boolean _ = connecting.await(duration.toNanos(), NANOSECONDS);
                start.countDown();
                boolean _ = end.await(duration.toNanos(), NANOSECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                end.countDown();
                threads.shutdownNow(); // An interrupt closes the socket on which a virtual thread blocks.
            }
        }
        for (Future<?> task : tasks) {
            if (task.state() == Future.State.FAILED) {
                throw new IllegalStateException("A greedy client has failed", task.exceptionNow());
            }
        }
        return connected.get();
    }

    /** Releases the lock after two thirds of the wave, so that all waiting writes go on at once. */
    private void holdLock() throws IOException, InterruptedException {
        try (WireClient holder = WireClient.open(clients.getFirst().node().sqlPort(), ROLE, DATABASE)) {
            holder.query("BEGIN; LOCK " + GreedyClient.TABLE + " IN EXCLUSIVE MODE");
            connecting.countDown();
            start.await();
            boolean _ = end.await(duration.toNanos() * 2 / 3, NANOSECONDS);
        }
    }

    private void act(GreedyClient client) throws IOException, InterruptedException {
        try (WireClient connection = client.connect()) {
            connected.incrementAndGet();
            connecting.countDown();
            start.await();
            client.act(connection, duration.dividedBy(2));
            end.await();
        }
    }

    private interface Task {
        void run() throws IOException, InterruptedException;
    }

    /** A client that is refused or disconnected gives up, and the wave does not wait for its connection. */
    private Runnable tolerant(Task task) {
        return () -> {
            try {
                task.run();
            } catch (IOException | UncheckedIOException | InterruptedException refusedOrEnded) {
                connecting.countDown();
            }
        };
    }
}
