package io.omnisql.client.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.client.connection.SessionSettings.LevelBy;
import io.omnisql.client.connection.SessionSettings.Reconnect;
import io.omnisql.client.connection.SessionSettings.WriteRetry;
import io.omnisql.testkit.FaultProxy;
import io.omnisql.testkit.FreePorts;
import io.omnisql.testkit.PlainPostgres;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class NodeSessionTest {
    private static final String INSERT = "INSERT INTO item (number) VALUES (1)";

    @AutoClose
    private static final PlainPostgres POSTGRES = PlainPostgres.forLoad();

    @BeforeEach
    void createTable() throws SQLException {
        // A statement that timed out in an earlier test still has its locks.
        POSTGRES.execute("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event = 'PgSleep'");
        POSTGRES.execute("DROP TABLE IF EXISTS item");
        POSTGRES.execute("CREATE TABLE item (number INT)");
    }

    @Test
    void setsReadLevelAndStalenessInBothWays() {
        for (LevelBy by : LevelBy.values()) {
            var settings = new SessionSettings(
                    TestSessions.with(POSTGRES).targets(),
                    Reconnect.SAME,
                    ReadLevel.LOCAL,
                    Duration.ofMillis(1_500),
                    by,
                    Duration.ofSeconds(3),
                    WriteRetry.NEVER,
                    Duration.ofSeconds(3));

            try (var session = new NodeSession(settings)) {
                assertThat(session.read(text("SHOW omnisql.read_level"))).isEqualTo(new Attempt.Done<>("local"));
                assertThat(session.read(text("SHOW omnisql.max_staleness"))).isEqualTo(new Attempt.Done<>("1500ms"));
            }
        }
    }

    @Test
    void refusedWriteHasFailedAndKeepsTheConnection() {
        try (var session = new NodeSession(TestSessions.with(POSTGRES))) {
            Attempt<Integer> refused = session.write("k", update("INSERT INTO item (number) VALUES ('x')"));
            Attempt<Integer> done = session.write("k", update(INSERT));

            assertThat(refused.outcome()).isEqualTo(Outcome.FAILED);
            assertThat(refused.state()).isEqualTo("22P02");
            assertThat(done).isEqualTo(new Attempt.Done<>(1));
        }
    }

    @Test
    void writeWithALostAnswerIsUnknownAndNotRepeated() throws Exception {
        try (var relay = new FaultProxy(POSTGRES.port());
                var session = new NodeSession(through(relay, WriteRetry.NEVER))) {
            session.open();
            relay.loseAnswers(1, "INSERT 0 1");

            Attempt<Integer> lost = session.write("k", update(INSERT));

            assertThat(lost.outcome()).isEqualTo(Outcome.UNKNOWN);
            assertThat(lost.state()).startsWith("08");
            assertThat(POSTGRES.number("SELECT count(*) FROM item")).isEqualTo(1);
        }
    }

    /** A plain PostgreSQL ignores the key, so the repetition is visible. */
    @Test
    void repeatsAnUnknownWriteWithItsKey() throws Exception {
        try (var relay = new FaultProxy(POSTGRES.port());
                var session = new NodeSession(through(relay, WriteRetry.WITH_KEY))) {
            session.open();
            relay.loseAnswers(2, "INSERT 0 1");

            Attempt<Integer> done = session.write("key-1", update(INSERT));
            Attempt<String> key = session.read(text("SHOW omnisql.idempotency_key"));

            assertThat(done).isEqualTo(new Attempt.Done<>(1));
            assertThat(POSTGRES.number("SELECT count(*) FROM item")).isEqualTo(3);
            assertThat(key).isEqualTo(new Attempt.Done<>("key-1"));
        }
    }

    @Test
    void readWithALostAnswerHasFailed() throws Exception {
        try (var relay = new FaultProxy(POSTGRES.port());
                var session = new NodeSession(through(relay, WriteRetry.NEVER))) {
            relay.loseAnswers(1, "INSERT 0 1");

            Attempt<String> lost = session.read(text("SELECT 'INSERT 0 1'"));

            assertThat(lost.outcome()).isEqualTo(Outcome.FAILED);
        }
    }

    @Test
    void connectsToTheNextTargetWhenOneIsUnreachable() {
        int unreachable = FreePorts.next();
        var targets = List.of(Target.parse(POSTGRES.url(unreachable)), Target.parse(POSTGRES.url()));

        try (var session = new NodeSession(TestSessions.with(targets, WriteRetry.NEVER))) {
            Attempt<Integer> done = session.write("k", update(INSERT));

            assertThat(done).isEqualTo(new Attempt.Done<>(1));
            assertThat(session.node()).isEqualTo("127.0.0.1:" + POSTGRES.port());
        }
    }

    @Test
    void unsentWriteHasFailed() {
        int unreachable = FreePorts.next();
        var targets = List.of(Target.parse(POSTGRES.url(unreachable)));

        try (var session = new NodeSession(TestSessions.with(targets, WriteRetry.NEVER))) {
            assertThat(session.write("k", update(INSERT)).outcome()).isEqualTo(Outcome.FAILED);
        }
    }

    @Test
    void writeBeyondTheTimeoutIsUnknown() {
        try (var session = new NodeSession(TestSessions.with(POSTGRES))) {
            Attempt<Integer> late = session.write("k", update("INSERT INTO item SELECT 1 FROM pg_sleep(30)"));

            assertThat(late.outcome()).isEqualTo(Outcome.UNKNOWN);
        }
    }

    private static SessionSettings through(FaultProxy relay, WriteRetry retry) {
        return TestSessions.with(List.of(Target.parse(POSTGRES.url(relay.port()))), retry);
    }

    private static SqlCall<Integer> update(String sql) {
        return connection -> {
            try (Statement statement = connection.createStatement()) {
                return statement.executeUpdate(sql);
            }
        };
    }

    private static SqlCall<String> text(String sql) {
        return connection -> {
            try (Statement statement = connection.createStatement()) {
                ResultSet rows = statement.executeQuery(sql);
                rows.next();
                return rows.getString(1);
            }
        };
    }
}
