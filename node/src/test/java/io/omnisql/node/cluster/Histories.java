package io.omnisql.node.cluster;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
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
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/** One run of all consistency workloads, with reads at every node that must not be stale. */
public final class Histories {
    private static final int PROGRESS = 10;

    /** Covers a run of the fault campaign on a busy machine. */
    private static final Duration RUN_MAX = Duration.ofHours(1);

    private final TestCluster cluster;
    private final List<Integer> members;
    private final ReadLevel level;
    private final long seed;
    private final List<ConsistencyRun> runs = new ArrayList<>();

    Histories(TestCluster cluster, long seed) {
        this(cluster, cluster.ids(), seed);
    }

    /** The clients connect only to these nodes, and read at level linearizable. */
    public Histories(TestCluster cluster, List<Integer> members, long seed) {
        this(cluster, members, ReadLevel.LINEARIZABLE, seed);
    }

    Histories(TestCluster cluster, List<Integer> members, ReadLevel level, long seed) {
        this.level = level;
        this.cluster = cluster;
        this.members = members;
        this.seed = seed;
    }

    /** What happens while the workloads run. */
    public interface Faults {
        void inject() throws Exception;
    }

    /** Runs the workloads during the faults. Then ends the faults, checks the histories, and compares the nodes. */
    public void checkDuring(WriteRetry retry, Faults faults) throws Exception {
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
            } catch (Exception | AssertionError failure) {
                executor.shutdownNow(); // The final reads would wait for a cluster that has not recovered.
                throw failure;
            } finally {
                runs.forEach(ConsistencyRun::stop);
            }
            for (Future<Verdict> verdict : verdicts) {
                assertThat(verdict.get(3, TimeUnit.MINUTES).violations())
                        .as("-Dseed=" + seed)
                        .isEmpty();
            }
        }
        cluster.assertEqualDumps();
    }

    /** Waits for further writes of every workload. */
    public void awaitProgress() {
        Map<ConsistencyRun, Long> goals = new HashMap<>();
        runs.forEach(run -> goals.put(run, run.acknowledgedWrites() + PROGRESS));
        goals.forEach((run, goal) -> Awaitility.await("writes of every workload, -Dseed=" + seed)
                .atMost(TIMEOUT)
                .until(() -> run.acknowledgedWrites() >= goal));
    }

    private ConsistencySettings settings(WriteRetry retry) throws IOException {
        List<Target> targets = members.stream()
                .map(id -> Target.parse(cluster.uri(id)).named("node " + id))
                .toList();
        var session = new SessionSettings(
                targets,
                Reconnect.NEXT,
                level,
                Duration.ZERO,
                LevelBy.SET,
                Duration.ofSeconds(10),
                retry,
                Duration.ofSeconds(30));
        Path output = Files.createTempDirectory(Files.createDirectories(Path.of("target", "histories")), "run-");
        return new ConsistencySettings(session, 3, RUN_MAX, 40, 150_000, seed, TIMEOUT, output);
    }
}
