package io.omnisql.node.cluster;

import static io.omnisql.node.cluster.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.client.connection.ReadLevel;
import io.omnisql.client.connection.SessionSettings;
import io.omnisql.client.connection.SessionSettings.LevelBy;
import io.omnisql.client.connection.SessionSettings.Reconnect;
import io.omnisql.client.connection.SessionSettings.WriteRetry;
import io.omnisql.client.connection.Target;
import io.omnisql.client.consistency.ConsistencyRun;
import io.omnisql.client.consistency.ConsistencySettings;
import io.omnisql.client.consistency.Verdict;
import io.omnisql.client.consistency.WorkloadKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the histories of all consistency workloads, with linearizable reads at every node, during faults. {@code
 * -Dseed=N} repeats the order of the faults and the choices of the clients.
 */
@Tag("long")
class ConsistencyIT {
    private static final long SEED =
            Long.getLong("seed", System.getProperty("seed.base", "1").hashCode());
    private static final int PROGRESS = 10;
    private static final SmallDisks DISKS = new SmallDisks();

    @TempDir
    static Path folder;

    private static TestCluster cluster;

    private final List<ConsistencyRun> runs = new ArrayList<>();

    @BeforeAll
    static void startThreeNodes() throws IOException {
        Map<String, String> settings = new HashMap<>(TestCluster.PRODUCT_TIMING);
        settings.putAll(Rewind.settings());
        settings.put("OMNISQL_LOG_RETAINED_BYTES", Integer.toString(64 << 20));
        cluster = TestCluster.configure(folder, 3, settings);
        DISKS.mount(cluster);
        cluster.startAll();
    }

    @AfterAll
    static void stopNodes() throws IOException {
        try (DISKS) {
            cluster.close();
        }
    }

    @BeforeEach
    void everyNodeRuns() {
        cluster.recover();
    }

    @Test
    void historiesAreValidUnderKillsPausesAndPartitions() throws Exception {
        List<Consumer<TestNode>> faults = new ArrayList<>(List.of(
                TestNode::kill,
                TestNode::killNodeOnly,
                TestNode::killPostgres,
                TestNode::pause,
                node -> cluster.isolate(node.id())));
        var random = new Random(SEED);
        Collections.shuffle(faults, random);

        checkDuring(WriteRetry.NEVER, () -> {
            for (Consumer<TestNode> fault : faults) {
                fault.accept(cluster.leader());
                awaitProgress();
                cluster.recover();
            }
            faults.getFirst().accept(cluster.followers().get(random.nextInt(2)));
            awaitProgress();
        });
    }

    @Test
    void historiesAreValidWhileTheLeadersDiskIsFull() throws Exception {
        DISKS.assumeMounted();

        checkDuring(WriteRetry.NEVER, () -> {
            TestNode full = cluster.leader();
            try {
                awaitUnreadyWithFullDisk(full);
                cluster.awaitLeaderOtherThan(full.id());
                awaitProgress();
                awaitUnreadyWithFullDisk(full);
            } finally {
                DISKS.free(full);
            }
        });
    }

    /** Clients repeat writes with an unknown outcome under their idempotency keys. */
    @Test
    void historiesAreValidUnderChangesOfMembers() throws Exception {
        checkDuring(WriteRetry.WITH_KEY, () -> {
            var administration = new Administration(cluster);
            cluster.addNode(4);
            administration.join(4);
            administration.reconfigure(1, List.of(1, 2, 3, 4));
            awaitProgress();
            cluster.leader().kill();
            awaitProgress();
            cluster.recover();
            administration.reconfigure(1, List.of(1, 2, 3));
            administration.awaitState(4, "Retired");
            cluster.removeNode(4);
        });
    }

    /** A node frees space by itself, for example that of a segment that it could not complete. So the disk is filled again. */
    private static void awaitUnreadyWithFullDisk(TestNode node) {
        Awaitility.await("the node with the full disk is not ready")
                .atMost(TIMEOUT)
                .until(() -> {
                    DISKS.fill(node);
                    return !node.isReady();
                });
    }

    private interface Faults {
        void inject() throws IOException;
    }

    private void checkDuring(WriteRetry retry, Faults faults) throws Exception {
        for (WorkloadKind kind : WorkloadKind.values()) {
            runs.add(new ConsistencyRun(kind, settings(retry)));
        }
        try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Verdict>> verdicts =
                    runs.stream().map(run -> executor.submit(run::run)).toList();
            try {
                awaitProgress();
                faults.inject();
                cluster.recover();
                awaitProgress();
            } finally {
                runs.forEach(ConsistencyRun::stop);
            }
            for (Future<Verdict> verdict : verdicts) {
                assertThat(verdict.get(3, TimeUnit.MINUTES).violations())
                        .as("-Dseed=" + SEED)
                        .isEmpty();
            }
        }
        cluster.assertEqualDumps();
    }

    private void awaitProgress() {
        Map<ConsistencyRun, Long> goals = new HashMap<>();
        runs.forEach(run -> goals.put(run, run.acknowledgedWrites() + PROGRESS));
        goals.forEach((run, goal) -> Awaitility.await("writes of every workload, -Dseed=" + SEED)
                .atMost(TIMEOUT)
                .until(() -> run.acknowledgedWrites() >= goal));
    }

    private static ConsistencySettings settings(WriteRetry retry) throws IOException {
        List<Target> targets = cluster.ids().stream()
                .map(id -> Target.parse(cluster.uri(id)).named("node " + id))
                .toList();
        var session = new SessionSettings(
                targets,
                Reconnect.NEXT,
                ReadLevel.LINEARIZABLE,
                Duration.ZERO,
                LevelBy.SET,
                Duration.ofSeconds(10),
                retry,
                Duration.ofSeconds(30));
        Path output = Files.createTempDirectory(Files.createDirectories(Path.of("target", "histories")), "run-");
        return new ConsistencySettings(session, 3, Duration.ofMinutes(10), 40, 50_000, SEED, TIMEOUT, output);
    }
}
