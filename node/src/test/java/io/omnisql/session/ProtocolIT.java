package io.omnisql.session;

import static io.omnisql.session.WireClient.EXECUTE;
import static io.omnisql.session.WireClient.SYNC;
import static io.omnisql.session.WireClient.bind;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.StartupPacket.CancelKey;
import io.omnisql.session.ClientMessage.CopyData;
import io.omnisql.session.ClientMessage.CopyDone;
import io.omnisql.session.ClientMessage.CopyFail;
import io.omnisql.session.ClientMessage.Describe;
import io.omnisql.session.ClientMessage.Flush;
import io.omnisql.session.ClientMessage.Parse;
import io.omnisql.session.ClientMessage.Query;
import io.omnisql.session.ClientMessage.Target;
import io.omnisql.session.leader.Control;
import io.omnisql.session.plan.Guards;
import io.omnisql.testkit.SharedCluster;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.largeobject.LargeObject;
import org.postgresql.largeobject.LargeObjectManager;

/** The parts of PostgreSQL's protocol beyond statements and their results, through a follower. */
@Tag("long")
class ProtocolIT {
    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster();

    private WireClient client;

    @BeforeEach
    void connect() throws IOException {
        client = WireClient.open(CLUSTER, CLUSTER.follower());
        client.run("DROP TABLE IF EXISTS t CASCADE; CREATE TABLE t (id int, v text)");
    }

    @AfterEach
    void disconnect() throws IOException {
        client.close();
    }

    private static CopyData data(String text) {
        return new CopyData(text.getBytes(UTF_8));
    }

    @Test
    void copyWorksInBothProtocolsAndDirections() {
        client.start("COPY t FROM STDIN");
        assertThat(client.answerUpTo("G")).isEqualTo("G");
        assertThat(client.exchange(data("1\ta\n2"), data("\tb\n"), new CopyDone()))
                .isEqualTo("C[COPY 2] Z[I]");

        client.send(new Parse("", "COPY t FROM STDIN", List.of()), bind(""), EXECUTE, SYNC);
        assertThat(client.answerUpTo("G")).isEqualTo("1 2 G");
        assertThat(client.exchange(data("3\tc\n"), SYNC, new CopyDone(), SYNC)).isEqualTo("C[COPY 1] Z[I]");

        assertThat(client.exchange(bind(""), EXECUTE, data("4\td\n"), new CopyDone(), SYNC))
                .isEqualTo("2 G C[COPY 1] Z[I]");
        assertThat(client.query("COPY (SELECT count(*) FROM t) TO STDOUT")).isEqualTo("H d[4\n] c C[COPY 1] Z[I]");
    }

    @Test
    void sessionContinuesAfterAFailedCopy() {
        client.start("COPY t FROM STDIN");
        client.answerUpTo("G");
        assertThat(client.exchange(data("x\ta\n" + "1\ta\n".repeat(500_000)), data("1\ta\n"), new CopyDone()))
                .startsWith("E[22P02");

        client.send(new Parse("", "COPY t FROM STDIN", List.of()), bind(""), EXECUTE, SYNC);
        client.answerUpTo("G");
        assertThat(client.exchange(data("1\ta\n"), new CopyFail("no"), SYNC))
                .startsWith("E[57014")
                .endsWith("Z[I]");

        assertThat(client.prepared("COPY missing FROM STDIN"))
                .startsWith("1 2 n E[42P01")
                .endsWith("Z[I]");
        assertThat(client.value("SELECT count(*) FROM t")).isEqualTo("0");
    }

    @Test
    void messagesLargerThanTheNodeKeepsAreStreamed() {
        String large = "x".repeat(25 << 20);

        assertThat(client.prepared("INSERT INTO t VALUES (1, $1)", large)).isEqualTo("1 2 n C[INSERT 0 1] Z[I]");
        assertThat(client.query("SET app.x = 'set'; INSERT INTO t VALUES (2, '" + large + "')"))
                .endsWith("C[INSERT 0 1] Z[I]");

        assertThat(client.value("SELECT v FROM t WHERE id = 2").equals(large)).isTrue();
    }

    @Test
    void clientThatDoesNotReadStopsItsQuery() {
        int rows = 60_000;
        client.start("SELECT generate_series(1, " + rows + "), repeat('x', 10000)");

        CLUSTER.leader()
                .awaitInPostgres("count(*) = 1 FROM pg_stat_activity WHERE wait_event = 'ClientWrite'"
                        + " AND query ~ 'generate_series' AND clock_timestamp() > query_start + interval '1.5 s'");

        int received = 0;
        for (Buffer message = client.next();
                Objects.requireNonNull(message).getByte(0) != 'Z';
                message = client.next()) {
            received += message.getByte(0) == 'D' ? 1 : 0;
        }
        assertThat(received).isEqualTo(rows);
    }

    @Test
    void flushReturnsAnswersBeforeTheTransactionEnds() {
        client.send(
                new Parse("", "INSERT INTO t VALUES ($1)", List.of()), new Describe(Target.STATEMENT, ""), new Flush());
        assertThat(client.answerUpTo("n")).isEqualTo("1 t n");
        client.send(bind("", "1"), EXECUTE, new Flush());
        assertThat(client.answerUpTo("C")).isEqualTo("2 C[INSERT 0 1]");
        assertThat(client.exchange(bind("", "no number"), EXECUTE, SYNC))
                .startsWith("E[22P02")
                .endsWith("Z[I]");

        client.send(new Parse("", "SELEC", List.of()), new Flush());
        assertThat(client.answerUpTo("E")).startsWith("E[42601");
        assertThat(client.exchange(new Query("INSERT INTO t VALUES (2)"), SYNC)).isEqualTo("Z[I]");

        assertThat(client.value("SELECT count(*) FROM t")).isEqualTo("0");
    }

    @Test
    void statementsRunWithoutSyncOrFlush() {
        client.send(new Parse("", "INSERT INTO t VALUES ($1)", List.of()), bind("", "1"), EXECUTE);
        CLUSTER.leader()
                .awaitInPostgres(
                        "count(*) = 1 FROM pg_stat_activity WHERE backend_xid IS NOT NULL AND query ~ '^INSERT INTO t'");

        client.send(bind("", "no number"), EXECUTE);

        assertThat(client.answerUpTo("E")).startsWith("1 2 C[INSERT 0 1] E[22P02");
        assertThat(client.exchange(SYNC)).isEqualTo("Z[I]");
        assertThat(client.value("SELECT count(*) FROM t")).isEqualTo("0");
    }

    @Test
    void requestsNeedNotWaitForEachOther() {
        client.send(
                new Query("INSERT INTO t VALUES (1)"),
                new Query("SET omnisql.read_level = local"),
                new Query("TABLE t"),
                SYNC);

        assertThat(List.of(client.answer(), client.answer(), client.answer(), client.answer()))
                .containsExactly("C[INSERT 0 1] Z[I]", "C[SET] Z[I]", "T D[1|null] C[SELECT 1] Z[I]", "Z[I]");
    }

    @Test
    void noticeOfAWriteArrivesWhileTheWriteRuns() throws IOException {
        client.run("CREATE OR REPLACE FUNCTION tell() RETURNS int LANGUAGE plpgsql AS"
                + " 'BEGIN RAISE NOTICE ''begun''; PERFORM pg_sleep(50); RETURN 1; END'");
        client.start("INSERT INTO t VALUES (tell())");

        assertThat(client.answerUpTo("N")).isEqualTo("N[00000 begun]");

        WireClient.cancel(CLUSTER.follower().sqlPort(), client.key());
        assertThat(client.answer()).startsWith("E[57014").endsWith("Z[I]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"leader", "local"})
    void anyNodeCancelsAQueryButOnlyWithItsKey(String level) throws IOException {
        client.run("SET omnisql.read_level = " + level);
        TestNode server = level.equals("leader") ? CLUSTER.leader() : CLUSTER.follower();
        for (TestNode node : CLUSTER.cluster().running()) {
            client.start("SELECT pg_sleep(50)");
            server.awaitInPostgres("count(*) = 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'");
            WireClient.cancel(
                    node.sqlPort(),
                    new CancelKey(client.key().processId(), client.key().secret() ^ 1));
            assertThat(client.isSilentFor(Duration.ofMillis(50))).isTrue();

            WireClient.cancel(node.sqlPort(), client.key());

            assertThat(client.answer()).contains("E[57014");
        }
    }

    @Test
    void clientKnowsItsBackendAndEndsWithIt() throws IOException {
        assertThat(client.value("SELECT pg_backend_pid()"))
                .isEqualTo(Integer.toString(client.key().processId()));

        try (WireClient other = WireClient.open(CLUSTER, CLUSTER.leader())) {
            other.run("SELECT pg_terminate_backend(" + client.key().processId() + ")");
        }

        assertThat(client.answer()).isEqualTo("E[57P01 terminating connection due to administrator command] closed");
    }

    /** PostgreSQL sends no error then. */
    @ParameterizedTest
    @ValueSource(strings = {"SELECT -> INSERT INTO t VALUES (1)", "BEGIN; INSERT INTO t VALUES (1) -> COMMIT"})
    void clientEndsWithABackendThatIsTerminatedDuringItsCommit(String steps) throws Exception {
        String[] sql = steps.split(" -> ", 2);
        client.run(sql[0]);
        TestNode leader = CLUSTER.leader();
        String backend = " FROM pg_stat_activity WHERE pid = " + client.key().processId();

        try (var _ = leader.pauseSessions("backend_type = 'walsender'")) {
            client.start(sql[1]);
            leader.awaitInPostgres("wait_event IS NOT DISTINCT FROM 'SyncRep'" + backend);
            leader.awaitInPostgres("pg_terminate_backend(pid, 10000)" + backend);
        }

        assertThat(client.answer()).contains("E[57P01").endsWith("closed");
    }

    @Test
    void idleListenerGetsNotifications() throws IOException {
        client.run("SET omnisql.read_level = local", "LISTEN news", "SELECT 1");

        try (WireClient other = WireClient.open(CLUSTER, CLUSTER.leader())) {
            other.run("NOTIFY news, 'hello'");
        }

        assertThat(client.answerUpTo("A")).isEqualTo("A[news hello]");
    }

    @Test
    void secondByteOfACharacterIsNotTakenForABackslash() {
        client.run("SET client_encoding = 'SJIS'", "SET omnisql.read_level = local");
        String endsLikeBackslash = "\u0095\\";

        client.send(
                FrontendMessage.query("SELECT E'" + endsLikeBackslash + "'; SET app.x = '" + endsLikeBackslash + "'"));

        assertThat(client.answer()).endsWith("C[SET] Z[I]");
        client.run("INSERT INTO t VALUES (1, current_setting('app.x'))", "SET client_encoding = 'UTF8'");
        assertThat(client.value("SELECT v FROM t")).isEqualTo("表");
    }

    @Test
    void driverWritesAndReadsLargeObjectsByFunctionCalls() throws SQLException {
        var data = new byte[300_001];
        new Random(1).nextBytes(data);
        try (Connection connection = CLUSTER.connect(CLUSTER.follower())) {
            connection.setAutoCommit(false);
            LargeObjectManager objects = connection.unwrap(PGConnection.class).getLargeObjectAPI();
            long id = objects.createLO();
            try (LargeObject object = objects.open(id, LargeObjectManager.WRITE)) {
                object.write(data);
            }
            connection.commit();

            try (LargeObject object = objects.open(id, LargeObjectManager.READ)) {
                assertThat(object.read(data.length + 1)).isEqualTo(data);
            }
        }
    }

    @Test
    void clientCannotSendTheMessagesOfNodes() {
        client.send(new Control.Start(
                        Guards.plain(false),
                        Duration.ofSeconds(1),
                        new Control.Watch(Control.Watch.Kind.WRITE, "0".repeat(32)))
                .encode());

        assertThat(client.answer()).startsWith("E[08P01").endsWith("closed");
    }

    @Test
    void sessionsOnAllServersEndWithTheirClient() throws IOException {
        client.run("SET omnisql.read_level = local", "SELECT 1", "BEGIN", "INSERT INTO t VALUES (1)");

        client.close();

        String sessions = "SELECT count(*) FROM pg_stat_activity WHERE usename = '" + CLUSTER.role() + "'";
        for (TestNode node : CLUSTER.cluster().running()) {
            await().atMost(TestCluster.TIMEOUT)
                    .until(() -> node.queryPostgres(sessions).equals(List.of("0")));
        }
    }
}
