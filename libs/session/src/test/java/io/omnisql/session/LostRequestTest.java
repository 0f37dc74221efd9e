package io.omnisql.session;

import static io.omnisql.session.SessionFixture.until;
import static io.omnisql.session.WireClient.EXECUTE;
import static io.omnisql.session.WireClient.SYNC;
import static io.omnisql.session.WireClient.bind;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.session.ClientMessage.Close;
import io.omnisql.session.ClientMessage.Describe;
import io.omnisql.session.ClientMessage.Parse;
import io.omnisql.session.ClientMessage.Query;
import io.omnisql.session.ClientMessage.Target;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** After a refused or lost request, the session is in a state that one PostgreSQL could have, or it ends. */
@Timeout(60)
class LostRequestTest {
    private static final String SHORT_WAIT = "omnisql.timeout=100ms";
    private static final Duration LIMIT = Duration.ofMillis(1500);
    private static final Parse PREPARE = new Parse("s", "TABLE t", List.of());

    @AutoClose
    static SessionFixture fixture;

    @BeforeAll
    static void start() throws IOException, SQLException {
        fixture = new SessionFixture("""
                CREATE TABLE t (id serial);
                CREATE FUNCTION enter() RETURNS text RETURN set_config('app.tenant', 'b', false);
                CREATE FUNCTION job() RETURNS void LANGUAGE sql AS 'INSERT INTO t SELECT 1 FROM pg_advisory_xact_lock_shared(1)';
                CREATE PROCEDURE work() LANGUAGE sql AS 'SELECT job()';
                CREATE VIEW working AS SELECT job()::text""");
    }

    @AfterEach
    void reset() throws IOException, SQLException {
        fixture.reset();
        fixture.change("TRUNCATE t");
    }

    @Test
    void errorArrivesAlthoughPostgresSkipsTheQueryBehindIt() throws IOException {
        WireClient client = fixture.open();

        client.send(FrontendMessage.run("SELECT 1 / 0", List.of()).appendBuffer(FrontendMessage.query("SELECT 2")));

        assertThat(client.answerUpTo("E")).contains("E[22012");
        assertThat(client.exchange(SYNC)).isEqualTo("Z[I]");
    }

    /** The block has read a generated id, so it cannot continue. */
    private static WireClient inLostBlock() throws IOException {
        WireClient client = fixture.open();
        client.exchange(PREPARE, SYNC);
        client.run("BEGIN", "INSERT INTO t DEFAULT VALUES RETURNING id");
        fixture.cluster.beginTerm();
        return client;
    }

    @ParameterizedTest
    @ValueSource(strings = {"DEALLOCATE s", "SAVEPOINT p; DEALLOCATE s; RELEASE p", "TABLE t", ""})
    void commitOfALostBlockFailsWhateverHasPrecededIt(String sql) throws IOException {
        WireClient client = inLostBlock();

        client.query(sql);
        client.exchange(new Close(Target.STATEMENT, "s"), SYNC);
        client.exchange(new Parse("undo", "ROLLBACK", List.of()), SYNC);

        assertThat(client.exchange(new Parse("end", "COMMIT", List.of()), new Describe(Target.STATEMENT, "end"), SYNC))
                .matches("1 t n Z\\[[TE]]");
        assertThat(client.exchange(bind("end"), EXECUTE, SYNC))
                .startsWith("E[40001")
                .endsWith("Z[I]");
    }

    @Test
    void freeingAStatementInALostBlockWorksAndLeavesTheErrorToTheNextStatement() throws IOException, SQLException {
        WireClient closing = inLostBlock();
        WireClient deallocating = inLostBlock();

        assertThat(closing.exchange(new Close(Target.STATEMENT, "s"), SYNC)).isEqualTo("3 Z[T]");
        assertThat(deallocating.query("DEALLOCATE s")).isEqualTo("C[DEALLOCATE] Z[T]");

        for (WireClient client : List.of(closing, deallocating)) {
            assertThat(client.query("INSERT INTO t VALUES (1)"))
                    .startsWith("E[40001")
                    .endsWith("Z[E]");
            client.run("ROLLBACK");
            assertThat(client.exchange(PREPARE, SYNC)).isEqualTo("1 Z[I]");
        }
        assertThat(fixture.direct("TABLE t")).isEmpty();
    }

    @Test
    void lostBlockIsNotChainedToOneWithOtherModes() throws IOException {
        WireClient client = fixture.open();
        client.run("BEGIN ISOLATION LEVEL SERIALIZABLE READ ONLY", "TABLE t");
        fixture.cluster.beginTerm();

        assertThat(client.query("ROLLBACK AND CHAIN")).startsWith("E[40001").endsWith("] closed");
    }

    @Test
    void refusedParseDropsTheUnnamedStatement() throws IOException {
        WireClient client = fixture.open(SHORT_WAIT);
        client.prepared("SELECT 'old'");
        fixture.cluster.endTerm();
        assertThat(client.prepared("SELECT 'new'")).startsWith("E[57P03");

        fixture.cluster.beginTerm();

        until(() -> client.exchange(bind(""), EXECUTE, SYNC).startsWith("E[26000"));
    }

    @Test
    void freeingStatementsNeedsNoServer() throws IOException {
        WireClient client = fixture.open(SessionFixture.LEADER);
        client.exchange(PREPARE, SYNC);
        fixture.cluster.endTerm();

        assertThat(client.exchange(new Close(Target.STATEMENT, "s"), SYNC)).isEqualTo("3 Z[I]");
        assertThat(client.prepared("DEALLOCATE ALL")).isEqualTo("1 2 n C[DEALLOCATE ALL] Z[I]");
    }

    @Test
    void freeingAStatementThatTheNewServerRefusesLeavesTheBlockIntact() throws IOException, SQLException {
        WireClient client = fixture.open();
        client.run("CREATE TABLE old ()", "PREPARE s AS TABLE old", "DROP TABLE old");
        fixture.cluster.beginTerm();

        client.run("BEGIN", "INSERT INTO t VALUES (1)", "SAVEPOINT p; DEALLOCATE s; RELEASE p");

        assertThat(client.query("COMMIT")).isEqualTo("C[COMMIT] Z[I]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"BEGIN", "BEGIN; TABLE t", "SELECT enter()", "LISTEN news", "SET app.tenant = 'b'; TABLE t"})
    void sessionEndsIfARefusedRequestWasToChangeIt(String sql) throws IOException {
        WireClient client = fixture.open(SHORT_WAIT);
        client.run("TABLE t");
        fixture.cluster.endTerm();

        client.send(new Query(sql), new Query("DELETE FROM t"));

        assertThat(client.answer()).startsWith("E[57P03").endsWith("] closed");
    }

    /** This node has no standby that could run them. */
    @ParameterizedTest
    @ValueSource(strings = {"DISCARD ALL", "RESET ROLE", "SET omnisql.idempotency_key = 'k'", "UNLISTEN *"})
    void sessionEndsIfItsResetIsRefused(String sql) throws IOException {
        WireClient client = fixture.open(SessionFixture.LEADER, SHORT_WAIT);
        fixture.cluster.endTerm();

        assertThat(client.query(sql)).startsWith("E[57P03").endsWith("] closed");
    }

    @Test
    void sessionEndsIfItsBeginIsCancelledWhileItWaits() throws IOException {
        WireClient client = fixture.open();
        fixture.cluster.endTerm();
        client.start("BEGIN");
        assertThat(client.isSilentFor(Duration.ofMillis(150))).isTrue();

        WireClient.cancel(fixture.cluster.port(SessionFixture.FOLLOWER), client.key());

        assertThat(client.answer()).startsWith("E[57014").endsWith("] closed");
    }

    @Test
    void sessionEndsIfTheNodeFindsAnErrorBehindItsBegin() throws IOException {
        WireClient client = fixture.open();
        assertThat(client.query("SET omnisql.timeout = 'never'")).endsWith("Z[I]");

        assertThat(client.query("BEGIN; SET omnisql.timeout = 'never'"))
                .startsWith("E[22023")
                .endsWith("] closed");
    }

    @Test
    void refusedStatementLeavesTheSessionAndItsCloseTakesEffect() throws IOException {
        WireClient client = fixture.open(SHORT_WAIT);
        client.exchange(PREPARE, SYNC);
        fixture.cluster.endTerm();

        assertThat(client.exchange(new Close(Target.STATEMENT, "s"), new Query("DELETE FROM t")))
                .startsWith("E[57P03")
                .endsWith("Z[I]");

        fixture.cluster.beginTerm();
        until(() -> !client.query("SELECT").startsWith("E[57P03"));
        assertThat(client.exchange(PREPARE, SYNC)).isEqualTo("1 Z[I]");
    }

    @ParameterizedTest
    @CsvSource({
        "SET idle_in_transaction_session_timeout = 1500 -> BEGIN, 25P03",
        "BEGIN -> SET LOCAL idle_in_transaction_session_timeout = 1500, 25P03",
        "SET transaction_timeout = 1500 -> BEGIN, 25P04"
    })
    void blockDoesNotContinueBeyondItsTimeLimit(String steps, String sqlState) throws IOException, SQLException {
        WireClient client = fixture.open();
        client.run(steps.split(" -> ", 2));
        client.run("INSERT INTO t VALUES (1)");

        fixture.cluster.endTerm();
        assertThat(client.isSilentFor(LIMIT)).isTrue();
        fixture.cluster.beginTerm();

        assertThat(client.answer()).startsWith("E[" + sqlState).endsWith("] closed");
        assertThat(fixture.direct("TABLE t")).isEmpty();
    }

    @Test
    void statementTimeoutCountsTheWaitForABackend() throws IOException {
        WireClient client = fixture.open("statement_timeout=1500");
        fixture.cluster.endTerm();

        assertThat(client.query("INSERT INTO t VALUES (1)"))
                .isEqualTo("E[57014 canceling statement due to statement timeout] Z[I]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT job()", "TABLE working"})
    void queryThatMayWriteDoesNotRunWithoutItsIdempotencyKey(String sql) throws IOException {
        WireClient client = fixture.open("omnisql.idempotency_key=k");

        client.send(new Parse("", sql, List.of()), bind(""), EXECUTE, new ClientMessage.Flush());

        assertThat(client.answerUpTo("EC")).startsWith("E[0A000");
    }

    @Test
    void continuedBlockHasOnlyTheRestOfItsTime() throws IOException {
        WireClient client = fixture.open("transaction_timeout=4s");
        client.run("BEGIN", "INSERT INTO t VALUES (1)");
        fixture.cluster.beginTerm();
        assertThat(client.isSilentFor(LIMIT)).isTrue();

        assertThat(client.value("SHOW transaction_timeout")).isEqualTo("4s");

        assertThat(client.query("SELECT pg_sleep(3)")).contains("E[25P04").endsWith("] closed");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO t SELECT 1 FROM pg_advisory_xact_lock_shared(1)",
                "CALL work()",
                "SELECT job()",
                "TABLE working"
            })
    void disconnectStopsAWriteOnlyIfTheSessionHasAskedForThat(String sql) throws IOException, SQLException {
        WireClient checked = fixture.open("client_connection_check_interval=50");
        WireClient unchecked = fixture.open();
        fixture.direct("SELECT pg_advisory_lock(1)");
        checked.start(sql);
        unchecked.start(sql);
        fixture.awaitBlocked(2);

        unchecked.close();
        checked.close();

        fixture.awaitBlocked(1);
        fixture.direct("SELECT pg_advisory_unlock_all()");
        until(() -> fixture.cluster.server(SessionFixture.FOLLOWER).sessions() == 0);
        until(() -> fixture.direct("TABLE t").equals("1"));
    }

    @Test
    void writeOfAClientThatLeavesWithoutWaitingCommits() throws IOException {
        WireClient client = fixture.open();
        fixture.cluster.endTerm();

        client.send(new Query("INSERT INTO t VALUES (1)").encode().appendBuffer(FrontendMessage.TERMINATE));
        client.close();
        fixture.open("omnisql.read_level=local").run("SELECT"); // The node has seen the disconnect by now.
        fixture.cluster.beginTerm();

        until(() -> fixture.direct("TABLE t").equals("1"));
    }
}
