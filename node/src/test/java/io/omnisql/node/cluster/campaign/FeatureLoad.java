package io.omnisql.node.cluster.campaign;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.node.cluster.campaign.feature.Clients;
import io.omnisql.node.cluster.campaign.feature.Feature;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Repeats the steps of each feature in a thread of its own, and collects their errors. */
final class FeatureLoad implements AutoCloseable {
    private static final Path MANUAL = Path.of("..", "docs", "clients.md");
    private static final Pattern SQLSTATE = Pattern.compile("\\b\\d\\d[0-9A-Z]\\d\\d\\b");

    /** The driver's own codes for what the manual calls a lost connection. */
    private static final Set<String> LOST_CONNECTION = Set.of("08001", "08003", "08004", "08006");

    private static final Duration PAUSE = Duration.ofMillis(500);

    private final List<Thread> threads = new ArrayList<>();
    private final Map<String, String> errors = new ConcurrentSkipListMap<>();
    private volatile boolean isEnded;

    FeatureLoad(List<Feature> features, TestCluster cluster, Random seeds) {
        for (Feature feature : features) {
            var clients = new Clients(cluster, Clients.entrances(features), new Random(seeds.nextLong()));
            threads.add(Thread.ofPlatform().daemon().unstarted(() -> repeat(feature, clients)));
        }
    }

    void start() {
        threads.forEach(Thread::start);
    }

    private void repeat(Feature feature, Clients clients) {
        while (!isEnded) {
            try {
                feature.step(clients, clients.random());
            } catch (SQLException | RuntimeException e) {
                String code = e instanceof SQLException error ? String.valueOf(error.getSQLState()) : "none";
                errors.putIfAbsent(
                        code, Instant.now() + " " + feature.getClass().getSimpleName() + ": " + e);
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    /** A fault may only cause the errors for which the manual says what to do. */
    void assertOnlyListedErrors() throws IOException {
        Map<String, String> unlisted = new TreeMap<>(errors);
        unlisted.keySet().removeAll(listedErrors());
        unlisted.keySet().removeAll(LOST_CONNECTION);
        assertThat(unlisted).as("errors that %s does not list", MANUAL).isEmpty();
    }

    /** The codes in the first column of the table "Errors to retry". */
    static Set<String> listedErrors() throws IOException {
        return Files.readAllLines(MANUAL).stream()
                .dropWhile(line -> !line.equals("## Errors to retry"))
                .dropWhile(line -> !line.startsWith("|"))
                .takeWhile(line -> line.startsWith("|"))
                .flatMap(row ->
                        SQLSTATE.matcher(row.substring(0, row.indexOf('|', 1))).results())
                .map(MatchResult::group)
                .collect(Collectors.toSet());
    }

    @Override
    public void close() {
        isEnded = true;
        await("the load of the features ends")
                .atMost(TIMEOUT.multipliedBy(2))
                .until(() -> threads.stream().noneMatch(Thread::isAlive));
    }
}
