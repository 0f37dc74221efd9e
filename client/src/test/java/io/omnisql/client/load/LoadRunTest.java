package io.omnisql.client.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.client.connection.Outcome;
import io.omnisql.client.connection.TestSessions;
import io.omnisql.client.report.RequestKind;
import io.omnisql.client.report.RequestLog;
import io.omnisql.client.report.RequestRecord;
import io.omnisql.client.report.Summary;
import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

@Tag("long")
class LoadRunTest {
    @AutoClose
    private static final PlainPostgres POSTGRES = PlainPostgres.forLoad();

    @TempDir
    private Path folder;

    private static List<RequestRecord> rows(Path folder) throws IOException {
        List<RequestRecord> rows = new ArrayList<>();
        RequestLog.read(folder.resolve(RequestLog.FILE_NAME), rows::add);
        return rows;
    }

    @Test
    void sendsTheProfilesRequestsAndRecordsThem() throws Exception {
        LoadProfile profile = Profiles.of(
                TestSessions.patientWith(POSTGRES),
                folder,
                new Phase(Duration.ofMillis(500), 200, 0),
                new Phase(Duration.ofMillis(500), 400, 0.5));

        Summary summary = new LoadRun(profile).run();

        List<RequestRecord> rows = rows(folder);
        assertThat(rows).hasSize(300).allMatch(row -> row.outcome() == Outcome.OK);
        assertThat(rows)
                .filteredOn(row -> row.phase() == 1)
                .hasSize(100)
                .allMatch(row -> row.kind() == RequestKind.WRITE);
        assertThat(rows).filteredOn(row -> row.kind() == RequestKind.READ).hasSizeBetween(60, 140);
        assertThat(rows).filteredOn(row -> row.kind() == RequestKind.READ).allMatch(row -> row.rows() == 1);
        assertThat(POSTGRES.number("SELECT count(*) FROM kv_table WHERE key LIKE 'tester-%' AND length(value) = 32"))
                .isEqualTo(100);
        assertThat(summary.total().ok()).isEqualTo(300);
        assertThat(summary.notStarted()).isZero();
    }

    @Test
    void writesTheSummaryAsJson() throws Exception {
        LoadProfile profile =
                Profiles.of(TestSessions.patientWith(POSTGRES), folder, new Phase(Duration.ofMillis(300), 100, 0.5));

        new LoadRun(profile).run();

        JsonNode json =
                new ObjectMapper().readTree(folder.resolve(Summary.FILE_NAME).toFile());
        assertThat(json.at("/client").asString()).isEqualTo("tester");
        assertThat(json.at("/total/ok").asLong()).isEqualTo(30);
        JsonNode latency = json.at("/byKind/write/latencyMicros");
        assertThat(latency.at("/p99").asLong())
                .isPositive()
                .isLessThanOrEqualTo(latency.at("/max").asLong());
        assertThat(json.at("/byPhase/phase 1/donePerSecond").asDouble()).isEqualTo(100.0);
        assertThat(json.at("/byNode").size()).isEqualTo(1);
        assertThat(Instant.parse(json.at("/startedAt").asString())).isBefore(Instant.now());
    }

    @Test
    void closedLoopSendsTheNextRequestAfterAnAnswer() throws Exception {
        LoadProfile profile =
                Profiles.of(TestSessions.patientWith(POSTGRES), folder, new Phase(Duration.ofMinutes(2), 0, 0));
        LoadRun run = new LoadRun(profile);

        try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<Summary> summary = executor.submit(run::run);
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> run.measurements().count(Outcome.OK) > 50);
            run.stop();
            assertThat(summary.get().total().ok()).isGreaterThan(50);
        }

        // Only the first request of each connection is due before an answer.
        long[] due = rows(folder).stream()
                .mapToLong(RequestRecord::intendedMicros)
                .sorted()
                .toArray();
        long[] answered = rows(folder).stream()
                .mapToLong(RequestRecord::endMicros)
                .sorted()
                .toArray();
        for (int i = profile.connections(); i < due.length; i++) {
            assertThat(due[i]).isGreaterThanOrEqualTo(answered[i - profile.connections()]);
        }
    }

    @Test
    void latencyIncludesTheDelayBySlowAnswers() throws Exception {
        POSTGRES.execute("CREATE TABLE IF NOT EXISTS kv_table (key TEXT PRIMARY KEY, value TEXT)");
        LoadProfile profile =
                Profiles.of(TestSessions.patientWith(POSTGRES), folder, new Phase(Duration.ofSeconds(1), 100, 0));
        LoadRun run = new LoadRun(profile);

        try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
                Connection holder = POSTGRES.connect()) {
            TestCluster.execute(holder, "BEGIN", "LOCK TABLE kv_table IN EXCLUSIVE MODE");
            Future<Summary> summary = executor.submit(run::run);
            String blocked = "SELECT count(*) FROM pg_locks WHERE waitstart < now() - interval '0.5 s'";
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> POSTGRES.number(blocked) == profile.connections());
            TestCluster.execute(holder, "COMMIT");

            assertThat(summary.get().total().ok()).isEqualTo(100);
        }

        // Four sessions were blocked for half a second, in which about fifty requests should have started.
        assertThat(rows(folder))
                .filteredOn(row -> row.latencyMicros() > 100_000)
                .hasSizeGreaterThan(20);
    }

    @Test
    void recordsFailuresDuringACrashAndContinues() throws Exception {
        try (var crashing = PlainPostgres.forLoad();
                ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
            LoadRun run = new LoadRun(
                    Profiles.of(TestSessions.with(crashing), folder, new Phase(Duration.ofMinutes(10), 100, 0.2)));
            Future<Summary> summary = executor.submit(run::run);
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> run.measurements().count(Outcome.OK) > 20);

            crashing.crash();
            crashing.start();
            long before = run.measurements().count(Outcome.OK);
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> run.measurements().count(Outcome.OK) > before + 20);
            run.stop();

            Summary.Group total = summary.get().total();
            assertThat(total.failed() + total.unknown()).isPositive();
            assertThat(total.ok()
                            + total.failed()
                            + total.unknown()
                            + summary.get().notStarted())
                    .isEqualTo(60_000);
            // Every acknowledged write must exist. An unknown one may exist.
            long acknowledged = rows(folder).stream()
                    .filter(row -> row.kind() == RequestKind.WRITE && row.outcome() == Outcome.OK)
                    .map(row -> row.id() % 100)
                    .distinct()
                    .count();
            assertThat(crashing.number("SELECT count(*) FROM kv_table")).isGreaterThanOrEqualTo(acknowledged);
        }
    }

    @Test
    void startsTogetherWithOtherClients() throws Exception {
        Start start = new Start.WithClients("run-" + System.nanoTime(), 2, Duration.ofSeconds(20));
        LoadProfile one = Profiles.starting(
                start,
                TestSessions.patientWith(POSTGRES),
                folder.resolve("a"),
                new Phase(Duration.ofMillis(100), 50, 0));
        LoadProfile other = new LoadProfile(
                "other",
                "there",
                one.session(),
                one.phases(),
                1,
                start,
                10,
                8,
                1,
                one.drainTimeout(),
                folder.resolve("b"),
                one.effectiveSettings());

        try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<Summary> first = executor.submit(() -> new LoadRun(one).run());
            Future<Summary> second = executor.submit(() -> new LoadRun(other).run());

            Duration apart = Duration.between(
                    Instant.parse(first.get().startedAt()),
                    Instant.parse(second.get().startedAt()));
            assertThat(apart.abs()).isLessThan(Duration.ofMillis(5));
        }
    }

    @Test
    void failsWhenOtherClientsAreMissing() {
        Start start = new Start.WithClients("run-" + System.nanoTime(), 3, Duration.ofMillis(300));
        LoadProfile alone = Profiles.starting(
                start, TestSessions.patientWith(POSTGRES), folder, new Phase(Duration.ofMillis(100), 50, 0));

        assertThatThrownBy(() -> new LoadRun(alone).run()).hasMessageContaining("Only 1 of 3 clients");
    }

    @Test
    void countsUnsentRequestsWhenStoppedEarly() throws Exception {
        LoadRun run = new LoadRun(
                Profiles.of(TestSessions.patientWith(POSTGRES), folder, new Phase(Duration.ofHours(1), 10, 0)));

        try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<Summary> summary = executor.submit(run::run);
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> run.measurements().count(Outcome.OK) > 0);
            run.stop();

            assertThat(summary.get().total().ok() + summary.get().notStarted()).isEqualTo(36_000);
        }
    }
}
