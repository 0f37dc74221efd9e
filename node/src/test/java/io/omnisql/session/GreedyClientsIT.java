package io.omnisql.session;

import static io.omnisql.testkit.TestCluster.DATABASE;
import static io.omnisql.testkit.TestCluster.ROLE;
import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Hundreds of clients want several times the default heap of 224 MiB, which all nodes of tests have. {@code -Dseed=N} repeats the clients. */
@Tag("long")
@Tag("full")
class GreedyClientsIT {
    private static final int CLIENTS = 450;
    private static final int WAVES = 2;
    private static final Duration WAVE_DURATION = Duration.ofSeconds(15);
    private static final int BYSTANDER_PAUSE_MILLIS = 100;

    /** The load takes all processors, which makes heartbeats late. */
    private static final Map<String, String> SETTINGS = Map.of("OMNISQL_TIMING_ELECTION_TIMEOUT_TICKS", "100");

    private final long seed = Long.getLong("seed", new Random().nextInt(Integer.MAX_VALUE));
    private final CountDownLatch end = new CountDownLatch(1);

    @Test
    void allProcessesSurviveAndBystandersAreServed(@TempDir Path folder) throws Exception {
        System.out.println("GreedyClientsIT -Dseed=" + seed);
        try (TestCluster cluster = TestCluster.start(folder, 3, SETTINGS)) {
            TestNode gateway = cluster.addGateway(11);
            GreedyClients.createTable(cluster);
            cluster.execute("CREATE TABLE bystander (node int)");
            await().atMost(TIMEOUT).until(gateway::isReady);

            List<TestNode> members = List.of(cluster.node(1), cluster.node(2), cluster.node(3));
            List<Executable> checks =
                    runWaves(List.of(cluster.leader(), cluster.followers().getFirst(), gateway), members);

            for (TestNode node : List.of(cluster.node(1), cluster.node(2), cluster.node(3), gateway)) {
                checks.add(() -> GreedyClients.assertNeverOutOfMemory(node));
                checks.add(() -> assertStillServes(node));
            }
            assertAll(checks);
        } catch (Exception | AssertionError failure) {
            throw new AssertionError("Repeat it with -Dseed=" + seed + ": " + failure, failure);
        }
    }

    /** Runs the waves beside a bystander at each node. Returns the checks of what the clients have seen. */
    private List<Executable> runWaves(List<TestNode> nodes, List<TestNode> members) throws IOException {
        List<Executable> checks = new ArrayList<>();
        var random = new SplittableRandom(seed);
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            try {
                for (TestNode node : nodes) {
                    WireClient client = WireClient.open(node.sqlPort(), ROLE, DATABASE);
                    Future<Integer> writes = threads.submit(() -> standBy(client, node));
                    checks.add(() -> assertThat(writes.get())
                            .as("writes of the bystander at node %d", node.id())
                            .isPositive());
                }
                Future<?> lockWait = threads.submit(() -> awaitLockWait(members));
                checks.add(lockWait::get);
                for (int wave = 0; wave < WAVES; wave++) {
                    int connected = new GreedyClients(nodes, CLIENTS, WAVE_DURATION, random).run();
                    checks.add(
                            () -> assertThat(connected).as("clients of a wave").isGreaterThan(CLIENTS / 2));
                }
            } finally {
                end.countDown();
            }
        }
        return checks;
    }

    /** The load may cause an election, so any member can be the one. */
    private static void awaitLockWait(List<TestNode> members) {
        await().atMost(TIMEOUT).ignoreExceptionsInstanceOf(SQLException.class).until(() -> {
            for (TestNode member : members) {
                if (!member.queryPostgres("SELECT 1 FROM pg_stat_activity WHERE wait_event = 'relation'")
                        .isEmpty()) {
                    return true;
                }
            }
            return false;
        });
    }

    /** Writes and reads until the end, and fails at the first error. Returns the number of writes. */
    private int standBy(WireClient client, TestNode node) throws IOException, InterruptedException {
        try (client) {
            int writes = 0;
            do {
                assertThat(client.prepared("INSERT INTO bystander VALUES ($1)", Integer.toString(node.id())))
                        .as("write of the bystander at node %d", node.id())
                        .endsWith("C[INSERT 0 1] Z[I]");
                writes++;
                assertThat(client.value("SELECT count(*) FROM bystander WHERE node = " + node.id()))
                        .isEqualTo(Integer.toString(writes));
            } while (!end.await(BYSTANDER_PAUSE_MILLIS, TimeUnit.MILLISECONDS));
            return writes;
        }
    }

    /** Nothing starts a node again, so one that runs is still the first process. */
    private static void assertStillServes(TestNode node) throws IOException {
        assertThat(node.isRunning())
                .as(() -> "node " + node.id() + " runs:\n" + node.logTail())
                .isTrue();
        try (WireClient client = WireClient.open(node.sqlPort(), ROLE, DATABASE)) {
            assertThat(client.value("SELECT count(*) FROM " + GreedyClient.TABLE))
                    .isEqualTo("0");
        }
    }
}
