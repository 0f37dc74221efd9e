package io.omnisql.node.cluster;

import static io.omnisql.testkit.TestCluster.TIMEOUT;

import io.omnisql.testkit.Folders;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Crashes after each step of a promotion, a handover and a rejoin, while clients write. The crash follows within about a
 * millisecond after the node has logged the step. {@code -Dcrashes=all} combines every step with every kind of crash.
 */
@Tag("long")
@Tag("full")
class CrashPointsIT {
    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    /** The steps that a node logs. */
    enum Step {
        EPOCH_DECIDED,
        STANDBY_CAUGHT_UP,
        PROMOTION_RECORDED,
        PROMOTED,
        TIMELINE_DECIDED,
        TERM_OPENED,
        DEPOSED,
        REWIND_RECORDED,
        REWOUND,
        HANDOVER_STOPPED,
        REJOINED_DIRECTLY,
        SNAPSHOT_FETCHED,
        SNAPSHOT_INSTALLED,
        STANDBY_STARTED;

        String logged() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** What crashes. */
    enum Crash {
        /** The node and its PostgreSQL. */
        MACHINE,
        /** The node; its PostgreSQL and other programs continue. */
        NODE,
        POSTGRES,
        ALL_MACHINES,
        /** The machine, and then the one that runs the next primary. */
        TWO_MACHINES
    }

    @BeforeAll
    static void startThreeNodes() throws IOException {
        cluster = TestCluster.start(folder, 3, PostgresPrograms.settings());
    }

    @BeforeEach
    void everyNodeRuns() {
        cluster.recover();
    }

    static Stream<Arguments> crashPoints() {
        if ("all".equals(System.getProperty("crashes"))) {
            return Arrays.stream(Crash.values())
                    .flatMap(crash -> Arrays.stream(Step.values())
                            .filter(step -> crash != Crash.TWO_MACHINES || step.compareTo(Step.TERM_OPENED) <= 0)
                            .map(step -> Arguments.of(step, crash)));
        }
        return Stream.concat(
                Arrays.stream(Step.values()).map(step -> Arguments.of(step, Crash.MACHINE)),
                Stream.of(
                        Arguments.of(Step.PROMOTION_RECORDED, Crash.POSTGRES),
                        Arguments.of(Step.PROMOTED, Crash.ALL_MACHINES),
                        Arguments.of(Step.PROMOTED, Crash.TWO_MACHINES)));
    }

    @ParameterizedTest(name = "{1} after {0}")
    @MethodSource("crashPoints")
    void nothingIsLostOrDoubled(Step step, Crash crash) throws Exception {
        if (step == Step.REWIND_RECORDED || step == Step.REWOUND) {
            PostgresPrograms.assumeAvailable();
        }
        try (var load = new CheckedLoad(cluster)) {
            load.awaitProgress("at first");

            CompletableFuture<TestNode> crashed = crashAfter(step, crash);
            leadTo(step);
            TestNode first = crashed.join();
            if (crash == Crash.TWO_MACHINES) {
                CompletableFuture<TestNode> second = crashAfter(Step.PROMOTED, Crash.MACHINE);
                first.start();
                second.join();
            }

            cluster.recover();
            load.awaitProgress("after the crash");
            load.stopAndCheck();
        }
    }

    /** Causes what leads one of the nodes to this step. */
    private static void leadTo(Step step) throws IOException, SQLException {
        TestNode leader = cluster.leader();
        TestNode follower = cluster.followers().getFirst();
        switch (step) {
            case EPOCH_DECIDED, STANDBY_CAUGHT_UP, PROMOTION_RECORDED, PROMOTED, TIMELINE_DECIDED, TERM_OPENED ->
                cluster.isolate(leader.id());
            case DEPOSED, REWIND_RECORDED, REWOUND -> {
                try (Connection writer = leader.connect("leader")) {
                    PendingStatement.undecidedCommit(cluster, leader, writer, "INSERT INTO account VALUES (-1, 0)");
                    cluster.awaitLeaderOtherThan(leader.id());
                    cluster.execute("SELECT pg_current_xact_id()");
                    cluster.heal();
                }
            }
            case HANDOVER_STOPPED, REJOINED_DIRECTLY -> {
                var _ = CompletableFuture.runAsync(() -> leader.order("/admin/v1/leadership", "{}"));
            }
            case SNAPSHOT_FETCHED, SNAPSHOT_INSTALLED, STANDBY_STARTED -> {
                follower.kill();
                Folders.delete(follower.folder().resolve("postgresql"));
                follower.start();
            }
        }
    }

    /** Watches the logs in another thread. Returns the first node that logs the step, after the crash. */
    private static CompletableFuture<TestNode> crashAfter(Step step, Crash crash) {
        Map<TestNode, ReplicationSteps> logs = cluster.ids().stream()
                .map(cluster::node)
                .collect(Collectors.toMap(node -> node, ReplicationSteps::new));
        return CompletableFuture.supplyAsync(
                () -> {
                    TestNode node = Awaitility.await("the step " + step.logged())
                            .atMost(TIMEOUT)
                            .pollInSameThread()
                            .pollInterval(Duration.ofMillis(1))
                            .until(() -> nodeAfter(step, logs), Optional::isPresent)
                            .orElseThrow();
                    crash(node, crash);
                    return node;
                },
                task -> Thread.ofPlatform().daemon().start(task));
    }

    private static Optional<TestNode> nodeAfter(Step step, Map<TestNode, ReplicationSteps> logs) {
        return logs.entrySet().stream()
                .filter(log -> log.getValue().names().contains(step.logged()))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private static void crash(TestNode node, Crash crash) {
        switch (crash) {
            case MACHINE, TWO_MACHINES -> node.kill();
            case NODE -> node.killNodeOnly();
            case POSTGRES -> node.killPostgres();
            case ALL_MACHINES -> {
                node.kill();
                cluster.running().forEach(TestNode::kill);
            }
        }
    }
}
