package io.omnisql.client.consistency;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.client.connection.SessionSettings;
import io.omnisql.client.connection.SessionSettings.WriteRetry;
import io.omnisql.client.connection.Target;
import io.omnisql.client.connection.TestSessions;
import io.omnisql.omnipaxos.simulation.HistoryChecker;
import io.omnisql.testkit.FaultProxy;
import io.omnisql.testkit.PlainPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("long")
class ConsistencyRunTest {
    @AutoClose
    private static final PlainPostgres POSTGRES = PlainPostgres.forLoad();

    @TempDir
    private Path folder;

    private ConsistencySettings settings(SessionSettings session, Duration duration) {
        return new ConsistencySettings(session, 4, duration, 0, 3000, 11, Duration.ofSeconds(90), folder);
    }

    private List<Operation> recorded() throws IOException {
        return History.read(folder.resolve(History.FILE_NAME));
    }

    @ParameterizedTest
    @EnumSource(WorkloadKind.class)
    void acceptsAPlainPostgres(WorkloadKind kind) throws IOException {
        Verdict verdict = new ConsistencyRun(kind, settings(TestSessions.with(POSTGRES), Duration.ofSeconds(20))).run();

        assertThat(verdict.violations()).isEmpty();
        assertThat(verdict.unknown()).isZero();
        assertThat(verdict.ok()).isGreaterThan(1000);
        assertThat(kind.violations(recorded(), true)).isEmpty();
    }

    @Test
    void runsWithTheSameSeedAndStartDoNotShareData() throws IOException {
        List<ConsistencyRun> runs = new ArrayList<>();
        for (int number = 0; number < 4; number++) {
            var settings = new ConsistencySettings(
                    TestSessions.with(POSTGRES),
                    2,
                    Duration.ofSeconds(20),
                    0,
                    50,
                    11,
                    Duration.ofSeconds(90),
                    folder.resolve("run-" + number));
            runs.add(new ConsistencyRun(WorkloadKind.SET, settings));
        }

        for (ConsistencyRun run : runs) {
            assertThat(run.run().violations()).isEmpty();
        }
    }

    @Test
    void recordsALinearizableHistory() throws IOException {
        new ConsistencyRun(WorkloadKind.REGISTER, settings(TestSessions.with(POSTGRES), Duration.ofSeconds(20))).run();

        assertThat(HistoryChecker.check(Checkable.of(recorded()))).isEqualTo(new HistoryChecker.Result.Linearizable());
    }

    @ParameterizedTest
    @EnumSource(WorkloadKind.class)
    void acceptsAPlainPostgresAfterACrash(WorkloadKind kind) throws Exception {
        try (var crashing = PlainPostgres.forLoad();
                ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
            Path history = folder.resolve(History.FILE_NAME);
            var run = new ConsistencyRun(kind, settings(TestSessions.with(crashing), Duration.ofSeconds(8)));
            Future<Verdict> verdict = executor.submit(run::run);
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> Files.exists(history) && Files.size(history) > 10_000);

            crashing.crash();
            crashing.start();

            assertThat(verdict.get().violations()).isEmpty();
            assertThat(verdict.get().unknown() + verdict.get().failed()).isPositive();
        }
    }

    /** A plain PostgreSQL ignores idempotency keys, so a repeated write is applied twice. */
    @Test
    void findsARepeatedWrite() throws IOException {
        try (var relay = new FaultProxy(POSTGRES.port())) {
            var targets = List.of(Target.parse(POSTGRES.url(relay.port())));
            var session = TestSessions.with(targets, WriteRetry.WITH_KEY);
            relay.loseAnswers(5, "INSERT 0 1");

            Verdict verdict = new ConsistencyRun(WorkloadKind.SET, settings(session, Duration.ofSeconds(20))).run();

            assertThat(verdict.violations())
                    .isNotEmpty()
                    .allMatch(each -> each.contains("twice") || each.contains("times"));
        }
    }

    @Test
    void findsAWriteLostByTheDatabase() throws Exception {
        try (var forgetful = PlainPostgres.forLoad()) {
            forgetful.execute("CREATE TABLE check_set (run TEXT NOT NULL, element BIGINT NOT NULL)");
            forgetful.execute(
                    "CREATE FUNCTION forget() RETURNS trigger LANGUAGE plpgsql AS "
                            + "'BEGIN DELETE FROM check_set WHERE element = NEW.element - 7 AND element % 100 = 0; RETURN NEW; END'");
            forgetful.execute("CREATE TRIGGER forget AFTER INSERT ON check_set FOR EACH ROW EXECUTE FUNCTION forget()");

            Verdict verdict = new ConsistencyRun(
                            WorkloadKind.SET, settings(TestSessions.with(forgetful), Duration.ofSeconds(20)))
                    .run();

            assertThat(verdict.violations()).isNotEmpty().anyMatch(each -> each.contains("Lost"));
        }
    }

    @Test
    void findsAnAmountCreatedByTheDatabase() throws Exception {
        try (var generous = PlainPostgres.forLoad()) {
            generous.execute("CREATE TABLE check_bank (run TEXT, account INT, balance BIGINT NOT NULL "
                    + "CHECK (balance >= 0), PRIMARY KEY (run, account))");
            generous.execute("CREATE FUNCTION give() RETURNS trigger LANGUAGE plpgsql AS "
                    + "'BEGIN IF NEW.account = 3 THEN NEW.balance := NEW.balance + 1; END IF; RETURN NEW; END'");
            generous.execute("CREATE TRIGGER give BEFORE UPDATE ON check_bank FOR EACH ROW EXECUTE FUNCTION give()");

            Verdict verdict = new ConsistencyRun(
                            WorkloadKind.BANK, settings(TestSessions.with(generous), Duration.ofSeconds(20)))
                    .run();

            assertThat(verdict.violations()).isNotEmpty().anyMatch(each -> each.contains("Total"));
        }
    }

    @Test
    void failsWithoutAnAcknowledgedWrite() throws Exception {
        try (var refusing = PlainPostgres.forLoad()) {
            refusing.execute("CREATE TABLE check_append (key TEXT PRIMARY KEY, list TEXT NOT NULL CHECK (false))");

            Verdict verdict = new ConsistencyRun(
                            WorkloadKind.APPEND, settings(TestSessions.with(refusing), Duration.ofSeconds(1)))
                    .run();

            assertThat(verdict.violations()).singleElement().asString().contains("nothing was checked");
        }
    }
}
