package io.omnisql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transaction ids and asynchronous commits wait for a barrier, also if stored code has them. */
@Timeout(60)
class UndecidedResultsTest {
    private static final int FOLLOWER = 2;
    private static final Duration MOMENT = Duration.ofMillis(300);
    private static final String HASTE =
            "() RETURNS int LANGUAGE sql AS 'SET LOCAL synchronous_commit = off; INSERT INTO plain VALUES (1) RETURNING n'";

    @AutoClose
    static PlainPostgres postgres;

    @AutoClose
    static ScriptedCluster cluster;

    @BeforeAll
    static void start() throws IOException, SQLException {
        postgres = ScriptedCluster.startPostgres();
        cluster = new ScriptedCluster(postgres, null);
        postgres.execute("""
                CREATE TABLE plain (n int);
                CREATE TABLE audit (id bigint DEFAULT txid_current());
                CREATE FUNCTION own_id() RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN Pg_Current_Xact_Id(); END';
                CREATE FUNCTION has_written() RETURNS boolean LANGUAGE sql AS 'SELECT txid_current_if_assigned() IS NOT NULL';
                CREATE VIEW horizon AS SELECT pg_snapshot_xmin(pg_current_snapshot());
                CREATE FUNCTION haste%s;
                CREATE VIEW hasty AS SELECT haste();
                CREATE FUNCTION add() RETURNS int LANGUAGE sql AS 'INSERT INTO plain VALUES (1) RETURNING n';
                CREATE VIEW adding AS SELECT add();
                CREATE TABLE guarded AS SELECT 1 AS n;
                ALTER TABLE guarded ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
                CREATE POLICY audited ON guarded USING (add() = 1);
                CREATE TABLE single AS SELECT 1 AS n;
                CREATE FUNCTION add_for(single) RETURNS int LANGUAGE sql AS 'SELECT add()';
                CREATE PROCEDURE batch() LANGUAGE plpgsql AS 'BEGIN PERFORM add(); COMMIT; END';
                CREATE VIEW reading AS SELECT has_written();
                CREATE SEQUENCE ticket;
                CREATE FUNCTION run(head text, tail text) RETURNS text LANGUAGE plpgsql
                    AS 'DECLARE result text; BEGIN EXECUTE head || tail INTO result; RETURN result; END';
                CREATE TABLE command (head text, tail text);
                CREATE FUNCTION obey() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN EXECUTE NEW.head || NEW.tail; RETURN NULL; END';
                CREATE TRIGGER obey AFTER INSERT ON command FOR EACH ROW EXECUTE FUNCTION obey();
                CREATE TABLE event (n int);
                CREATE FUNCTION relax() RETURNS trigger LANGUAGE plpgsql
                    AS $$BEGIN PERFORM set_config('Synchronous_Commit', 'local', true); RETURN NULL; END$$;
                CREATE TRIGGER relax AFTER INSERT ON event EXECUTE FUNCTION relax()""".formatted(HASTE));
    }

    @BeforeEach
    void reset() {
        cluster.barrier = CompletableFuture.completedFuture(null);
        cluster.barriersWithIds.set(0);
    }

    /** Runs the statements that arrows separate, and asserts that the answer to the last one waits. */
    private static void assertLastWaits(WireClient client, String steps) {
        String[] sql = steps.split(" -> ", -1);
        for (int i = 0; i < sql.length - 1; i++) {
            client.run(sql[i]);
        }
        var barrier = new CompletableFuture<Void>();
        cluster.barrier = barrier;

        client.start(sql[sql.length - 1]);

        await().atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(5))
                .until(() -> barrier.getNumberOfDependents() > 0);
        barrier.complete(null);
        assertThat(client.answer()).contains("C[").doesNotContain("E[");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT txid_current()",
                "BEGIN -> SELECT pg_catalog.pg_current_xact_id()::text IS NULL, txid_current() IS NULL",
                "BEGIN -> INSERT INTO plain VALUES (1) -> SELECT \"pg_current_xact_id_if_assigned\" ()",
                "BEGIN -> SELECT U&\"txid\\005Fcurrent\"()",
                "BEGIN -> SELECT own_id()",
                "BEGIN -> INSERT INTO audit DEFAULT VALUES RETURNING id",
                "BEGIN -> INSERT INTO audit DEFAULT VALUES -> COPY audit TO STDOUT",
                "BEGIN -> DECLARE c CURSOR FOR SELECT txid_current() -> FETCH c",
                "DO $$BEGIN RAISE NOTICE '%', txid_current(); END$$",
                "TABLE horizon"
            })
    void answerThatMayShowATransactionIdWaitsUntilALaterOneIsDecided(String steps) throws IOException {
        try (WireClient client = cluster.open(FOLLOWER)) {
            assertLastWaits(client, steps);

            assertThat(cluster.barriersWithIds).hasPositiveValue();
        }
    }

    @Test
    void answersWithoutUndecidedIdsDoNotWait() throws IOException {
        try (WireClient client = cluster.open(FOLLOWER)) {
            client.run("BEGIN", "SELECT txid_current()");
            cluster.barrier = new CompletableFuture<>();

            client.run(
                    "SELECT 'txid_current()', pg_current_xact_id_if_assigned() IS NOT NULL, has_written()",
                    "INSERT INTO audit DEFAULT VALUES",
                    "COMMIT",
                    "TABLE audit",
                    "INSERT INTO audit DEFAULT VALUES RETURNING id");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT haste()",
                "TABLE hasty",
                "INSERT INTO event VALUES (1)",
                "BEGIN -> INSERT INTO event VALUES (1) -> SELECT 1 -> COMMIT",
                "CREATE FUNCTION own_haste" + HASTE + " -> SELECT own_haste()"
            })
    void commitWaitsIfStoredCodeMayHaveMadeItAsynchronous(String steps) throws IOException {
        try (WireClient client = cluster.open(FOLLOWER)) {
            client.run("SELECT 1");
            cluster.catalogVersion.addAndGet(steps.startsWith("CREATE") ? 1 : 0);

            assertLastWaits(client, steps);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT run('SELECT next', 'val(''ticket'')')",
                "BEGIN -> SELECT run('SELECT next', 'val(''ticket'')')",
                "BEGIN -> DECLARE c CURSOR FOR SELECT run('SELECT next', 'val(''ticket'')') -> FETCH c",
                "INSERT INTO command VALUES ('SET LOCAL synchronous_', 'commit = off')",
                "BEGIN -> INSERT INTO command VALUES ('SET LOCAL synchronous_', 'commit = off') -> SELECT 1 -> COMMIT",
                "SET omnisql.pinning = off -> INSERT INTO command VALUES ('SET LOCAL synchronous_', 'commit = off')"
            })
    void resultsAndCommitsOfUnknownCodeWait(String steps) throws IOException {
        try (WireClient client = cluster.open(FOLLOWER)) {
            client.run("SELECT 1");

            assertLastWaits(client, steps);
        }
    }

    @Test
    void unknownCodeDelaysNeitherTheWritesOfItsBlockNorLaterTransactions() throws IOException {
        try (WireClient client = cluster.open(FOLLOWER)) {
            client.run("INSERT INTO command VALUES ('SEL', 'ECT')");
            cluster.barrier = new CompletableFuture<>();

            client.run("BEGIN", "INSERT INTO command VALUES ('SEL', 'ECT')", "TABLE plain", "ROLLBACK");
            client.run("BEGIN", "INSERT INTO plain VALUES (1)", "COMMIT");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET synchronous_commit = off -> INSERT INTO plain VALUES (1)",
                "BEGIN; SET LOCAL synchronous_commit = local; INSERT INTO plain VALUES (1) -> COMMIT",
                "SELECT 1 -> SELECT haste()",
                "SET synchronous_commit = off -> CALL batch()",
                "SET synchronous_commit = off -> TABLE adding",
                "SET synchronous_commit = off -> TABLE guarded",
                "SET synchronous_commit = off -> SELECT s.add_for FROM single s",
                "SELECT 1 -> SELECT set_config(k, 'off', true), add() FROM (VALUES ('synchronous_commit')) AS wanted (k)"
            })
    void otherSessionsSeeAnAsynchronousCommitOnlyWhenItIsDecided(String steps) throws IOException, SQLException {
        String[] sql = steps.split(" -> ", 2);
        postgres.execute("DELETE FROM plain");
        try (WireClient writer = cluster.open(FOLLOWER);
                WireClient reader = cluster.open(FOLLOWER)) {
            reader.run("TABLE plain");
            writer.run(sql[0]);
            var barrier = new CompletableFuture<Void>();
            cluster.barrier = barrier;
            writer.start(sql[1]);
            awaitRow();

            reader.start("TABLE plain");

            assertThat(reader.isSilentFor(MOMENT)).isTrue();
            barrier.complete(null);
            assertThat(reader.answer()).contains("D[1]");
            assertThat(writer.answer()).doesNotContain("E[");
            cluster.barrier = new CompletableFuture<>();
            assertThat(reader.value("TABLE plain")).as("without a barrier").isEqualTo("1");
        }
    }

    @Test
    void preparedQueryOfAViewThatWritesWaitsForItsAsynchronousCommit() throws IOException {
        try (WireClient client = cluster.open(FOLLOWER, "synchronous_commit=off")) {
            client.prepared("TABLE adding");
            var barrier = new CompletableFuture<Void>();
            cluster.barrier = barrier;

            client.send(WireClient.bind(""), WireClient.EXECUTE, WireClient.SYNC);

            assertThat(client.isSilentFor(MOMENT)).isTrue();
            barrier.complete(null);
            assertThat(client.answer()).contains("D[1]");
        }
    }

    @Test
    void queryOfAViewThatOnlyReadsDoesNotWait() throws IOException {
        try (WireClient client = cluster.open(FOLLOWER, "synchronous_commit=off")) {
            cluster.barrier = new CompletableFuture<>();

            client.run("TABLE reading", "TABLE event");
        }
    }

    @Test
    void parameterNamesTheCommitModeInAnyCase() throws IOException {
        try (WireClient client = cluster.open(FOLLOWER)) {
            client.run("BEGIN", "INSERT INTO plain VALUES (1)");
            client.prepared("SELECT set_config($1, $2, true)", "Synchronous_Commit", "off");

            assertLastWaits(client, "COMMIT");
        }
    }

    /** A second barrier would hold the WAL sender after each read from its socket. */
    @Test
    void replicationConnectionWaitsOnlyForItsOwnBarrier() throws IOException, SQLException {
        try (Connection superuser = postgres.connectAsSuperuser("postgres")) {
            TestCluster.execute(superuser, "ALTER ROLE " + TestCluster.ROLE + " REPLICATION");
        }
        try (WireClient feed = cluster.open(FOLLOWER, "replication=database");
                WireClient writer = cluster.open(FOLLOWER, "synchronous_commit=off", "omnisql.timeout=10min")) {
            writer.start("COPY plain FROM STDIN");
            writer.answerUpTo("G");
            cluster.barriers.set(0);

            feed.run("IDENTIFY_SYSTEM");

            assertThat(cluster.barriers).hasValue(1);
            assertThat(writer.exchange(new ClientMessage.CopyDone())).contains("C[COPY 0]");
        }
    }

    @Test
    void asynchronousCommitOfAClientThatHasLeftIsHiddenUntilItIsDecided() throws IOException, SQLException {
        postgres.execute("DELETE FROM plain");
        try (WireClient reader = cluster.open(FOLLOWER);
                WireClient gate = cluster.open(FOLLOWER)) {
            reader.run("TABLE plain");
            gate.run("BEGIN", "LOCK plain");
            try (WireClient writer = cluster.open(FOLLOWER)) {
                writer.run("SET synchronous_commit = off");
                writer.start("BEGIN; INSERT INTO plain VALUES (1); COMMIT");
                await().until(() -> postgres.number("SELECT count(*) FROM pg_locks WHERE NOT granted") > 0);
            }
            var barrier = new CompletableFuture<Void>();
            cluster.barrier = barrier;
            gate.start("ROLLBACK");
            awaitRow();

            reader.start("TABLE plain");

            assertThat(reader.isSilentFor(MOMENT)).isTrue();
            barrier.complete(null);
            assertThat(reader.answer()).contains("D[1]");
            await("reads without a barrier").until(() -> readsWithoutBarrier(reader));
        }
    }

    private static void awaitRow() {
        await().until(() -> postgres.number("SELECT count(*) FROM plain") > 0);
    }

    private static boolean readsWithoutBarrier(WireClient reader) throws IOException {
        var barrier = new CompletableFuture<Void>();
        cluster.barrier = barrier;
        reader.start("TABLE plain");
        boolean hasWaited = reader.isSilentFor(MOMENT);
        barrier.complete(null);
        assertThat(reader.answer()).contains("D[1]");
        return !hasWaited;
    }

    @Test
    void codeThatAnotherSessionHasJustDefinedCountsAtItsFirstCall() throws IOException, SQLException {
        try (WireClient client = cluster.open(FOLLOWER)) {
            postgres.execute("CREATE FUNCTION unused" + HASTE);
            cluster.catalogVersion.incrementAndGet();
            client.run("SELECT 1");
        }
        try (WireClient client = cluster.open(FOLLOWER)) {
            postgres.execute("CREATE FUNCTION new_haste" + HASTE);
            cluster.catalogVersion.incrementAndGet();

            assertLastWaits(client, "SELECT new_haste()");
        }
    }
}
