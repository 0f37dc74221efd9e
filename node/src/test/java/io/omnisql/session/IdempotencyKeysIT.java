package io.omnisql.session;

import static io.omnisql.session.WireClient.EXECUTE;
import static io.omnisql.session.WireClient.SYNC;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.session.ClientMessage.Bind;
import io.omnisql.session.ClientMessage.Parse;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.Program;
import io.omnisql.testkit.SharedCluster;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** All attempts of a write with the same key write once, and get the first result. */
@Tag("long")
class IdempotencyKeysIT {
    private static final String INSERT = "INSERT INTO t (v) VALUES ('a') RETURNING id";

    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster();

    private WireClient first;
    private WireClient second;
    private String setKey;

    @BeforeEach
    void connect(TestInfo test) throws IOException {
        first = WireClient.open(CLUSTER, CLUSTER.follower());
        second = WireClient.open(CLUSTER, CLUSTER.leader());
        setKey = "SET omnisql.idempotency_key = '" + test.getDisplayName() + "'";
        first.run(
                "DROP TABLE IF EXISTS t",
                "CREATE TABLE t (id serial PRIMARY KEY, v text UNIQUE DEFERRABLE INITIALLY DEFERRED)",
                setKey);
        second.run(setKey);
    }

    @AfterEach
    void disconnect() throws IOException {
        first.close();
        second.close();
    }

    @Test
    void secondAttemptGetsTheFirstResultInAnyProtocolAndFormat() {
        assertThat(first.query(INSERT)).isEqualTo("T D[1] C[INSERT 0 1] Z[I]");

        assertThat(second.query(INSERT)).isEqualTo("T D[1] C[INSERT 0 1] Z[I]");
        second.run(setKey);
        assertThat(second.prepared(INSERT)).isEqualTo("1 2 T D[1] C[INSERT 0 1] Z[I]");
        second.run(setKey);
        var binary = new Bind("", "kept", List.of(), List.of(), List.of(1));
        assertThat(second.exchange(new Parse("kept", INSERT, List.of()), binary, EXECUTE, SYNC))
                .isEqualTo("1 2 D[\0\0\0\1] C[INSERT 0 1] Z[I]");
        assertThat(second.value("SELECT count(*), (SELECT string_agg(name, ',') FROM pg_prepared_statements) FROM t"))
                .isEqualTo("1|kept");
    }

    @Test
    void keyCoversOnePipelineAndSurvivesQueriesBeforeIt() {
        first.run("SELECT version()", "TABLE t");
        var parse = new Parse("", "INSERT INTO t (v) VALUES ($1) RETURNING id", List.of());

        for (WireClient client : List.of(first, second)) {
            assertThat(client.exchange(
                            parse, WireClient.bind("", "a"), EXECUTE, WireClient.bind("", "b"), EXECUTE, SYNC))
                    .isEqualTo("1 2 D[1] C[INSERT 0 1] 2 D[2] C[INSERT 0 1] Z[I]");
        }

        assertThat(first.value("SHOW omnisql.idempotency_key")).isEmpty();
        assertThat(first.value("INSERT INTO t (v) VALUES ('c') RETURNING id")).isEqualTo("3");
    }

    @Test
    void keyCoversAFunctionThatWrites() throws IOException {
        try (WireClient owner = WireClient.open(CLUSTER, CLUSTER.leader())) {
            owner.run("CREATE FUNCTION add() RETURNS int LANGUAGE sql AS 'INSERT INTO t DEFAULT VALUES RETURNING id'");
        }

        assertThat(first.value("SELECT add()")).isEqualTo("1");
        assertThat(second.value("SELECT add()")).isEqualTo("1");
    }

    @Test
    void concurrentAttemptWaitsForTheFirstOne() throws IOException {
        try (WireClient holder = WireClient.open(CLUSTER, CLUSTER.leader())) {
            holder.run("BEGIN", "LOCK t");
            first.start(INSERT);
            second.start(INSERT);
            CLUSTER.leader().awaitInPostgres("count(*) = 2 FROM pg_locks WHERE NOT granted");
            holder.run("COMMIT");
        }

        assertThat(List.of(first.answer(), second.answer())).containsOnly("T D[1] C[INSERT 0 1] Z[I]");
    }

    @Test
    void failedWriteDoesNotUseUpItsKey() {
        assertThat(first.query("INSERT INTO t (v) VALUES ('a'), ('a')"))
                .startsWith("E[23505")
                .endsWith("Z[I]");
        first.run(setKey);
        assertThat(first.query(
                        "INSERT INTO t (v) SELECT n FROM generate_series(1, 50) n RETURNING repeat('x', 100000)"))
                .contains("E[54000");

        assertThat(second.query(INSERT)).contains("C[INSERT 0 1]");
        assertThat(second.value("SELECT count(*) FROM t")).isEqualTo("1");
    }

    @Test
    void usedKeyIsRefusedForARequestOfAnotherShape() {
        first.run(INSERT);

        assertThat(second.prepared("DELETE FROM t RETURNING v")).contains("E[22023");
        assertThat(second.value("SELECT count(*) FROM t")).isEqualTo("1");
    }

    @Test
    void keyCoversAPipelineWithAPause() throws IOException {
        first.send(new Parse("", INSERT, List.of()), WireClient.bind(""), EXECUTE);
        assertThat(first.isSilentFor(Duration.ofSeconds(1))).isTrue();

        assertThat(first.exchange(SYNC)).isEqualTo("1 2 D[1] C[INSERT 0 1] Z[I]");
        assertThat(second.value(INSERT)).isEqualTo("1");
    }

    @Test
    void keyIsRefusedForAWriteAfterAFlush() {
        first.send(new Parse("", INSERT, List.of()), WireClient.bind(""), new ClientMessage.Flush());
        assertThat(first.answerUpTo("2")).isEqualTo("1 2");

        first.send(EXECUTE, SYNC);

        assertThat(first.answerUpTo("EZ")).contains("0A000");
        assertThat(second.value("SELECT count(*) FROM t")).isEqualTo("0");
    }

    @Test
    void keyIsRefusedForCopy() {
        assertThat(first.query("COPY t FROM STDIN")).startsWith("E[0A000");
    }

    @Test
    void expiredKeyIsDeletedAndWritesAgain() throws SQLException {
        first.run(
                "INSERT INTO t DEFAULT VALUES",
                "SET omnisql.idempotency_key = 'other'",
                "INSERT INTO t DEFAULT VALUES");
        try (Connection superuser = CLUSTER.leader().connectToPostgres(CLUSTER.database())) {
            TestCluster.execute(
                    superuser, "UPDATE pg_omnisql.idempotency_keys SET expires = expires - interval '24 hours'");

            second.run("INSERT INTO t DEFAULT VALUES");

            assertThat(second.value("SELECT count(*) FROM t")).isEqualTo("3");
            assertThat(TestCluster.query(superuser, "SELECT count(*) FROM pg_omnisql.idempotency_keys"))
                    .containsExactly("1");
        }
    }

    @Test
    void storeOfAnEarlierReleaseKeepsItsKeys() throws SQLException {
        first.run("INSERT INTO t DEFAULT VALUES");
        try (Connection superuser = CLUSTER.leader().connectToPostgres(CLUSTER.database())) {
            TestCluster.execute(
                    superuser,
                    "DROP FUNCTION pg_omnisql.claim_key(bytea, timestamptz), pg_omnisql.store_result(bytea, bytea, boolean, timestamptz, timestamptz)");
        }

        second.run("INSERT INTO t DEFAULT VALUES");

        assertThat(second.value("SELECT count(*) FROM t")).isEqualTo("1");
    }

    @Test
    void keyExpiresOnlyWhenTheClocksOfPrimaryAndClusterAgree() throws SQLException {
        first.run("INSERT INTO t DEFAULT VALUES");
        String store = "SELECT pg_omnisql.store_result('%s', 'result', true, now() + '%2$s', now() + '%2$s')";
        String isKept = "SELECT pg_omnisql.claim_key('%s', now() + '%s') IS NOT NULL";
        try (Connection superuser = CLUSTER.leader().connectToPostgres(CLUSTER.database())) {
            TestCluster.execute(
                    superuser,
                    store.formatted("stored while behind", "30 days"),
                    store.formatted("stored before a jump", "0 days"),
                    "UPDATE pg_omnisql.idempotency_keys SET expires = expires - interval '30 days' WHERE key IN ('stored while behind', 'stored before a jump')",
                    store.formatted("stored while ahead", "-30 days"));

            assertThat(TestCluster.query(superuser, isKept.formatted("stored before a jump", "-30 days")))
                    .containsExactly("t");
            assertThat(TestCluster.query(superuser, isKept.formatted("stored before a jump", "0 days")))
                    .containsExactly("f");
            assertThat(TestCluster.query(superuser, isKept.formatted("stored while behind", "0 days")))
                    .containsExactly("t");
        }
    }

    @Test
    void roleThatMayOnlyInsertHasItsOwnKeysWhichTheOwnerCannotTouch() throws IOException {
        String role = CLUSTER.role() + "_writer";
        first.run(
                "INSERT INTO t VALUES (1)",
                "CREATE ROLE " + role + " LOGIN PASSWORD '" + CLUSTER.password() + "'",
                "GRANT INSERT ON t TO " + role);

        try (WireClient writer = WireClient.open(CLUSTER.follower().sqlPort(), role, CLUSTER.database())) {
            writer.run(setKey, "INSERT INTO t VALUES (2)", setKey, "INSERT INTO t VALUES (2)");
        }

        assertThat(first.value("SELECT count(*) FROM t")).isEqualTo("2");
        assertThat(first.value("SELECT count(*) FROM pg_omnisql.idempotency_keys"))
                .isEqualTo("0");
        for (String sql : List.of(
                "INSERT INTO pg_omnisql.idempotency_keys VALUES (1, '', now(), '')",
                "TRUNCATE pg_omnisql.idempotency_keys",
                "CREATE TABLE pg_omnisql.mine ()",
                "DROP SCHEMA pg_omnisql CASCADE")) {
            assertThat(first.query(sql)).as(sql).startsWith("E[42501");
        }
    }

    @Test
    void storeAppearsWithTheFirstKeyAndRunsNothingOfTheOwner() throws IOException {
        String database = CLUSTER.database() + "_prepared";
        first.run("RESET omnisql.idempotency_key", "CREATE DATABASE " + database);
        int port = CLUSTER.follower().sqlPort();
        try (WireClient owner = WireClient.open(port, CLUSTER.role(), database)) {
            owner.run("""
                    CREATE TABLE t (id int);
                    CREATE FUNCTION public.now() RETURNS timestamptz LANGUAGE sql AS 'SELECT NULL::timestamptz WHERE 1 / 0 = 1';
                    CREATE DOMAIN public.bytea AS int CHECK (false);
                    CREATE TEMP VIEW pg_roles AS SELECT 1 / 0 AS oid;
                    ALTER DATABASE %1$s SET search_path = public, pg_catalog;
                    ALTER DATABASE %1$s SET role = %2$s;
                    ALTER DATABASE %1$s SET default_transaction_read_only = on;
                    SET search_path = public, pg_catalog""".formatted(database, CLUSTER.role()), "INSERT INTO t VALUES (1)");
            String ownerOfStore =
                    "SELECT string_agg(nspowner::regrole::text, ',') FROM pg_namespace WHERE nspname ~ 'omnisql'";
            assertThat(owner.value(ownerOfStore)).isEqualTo("null");

            owner.run(setKey, "INSERT INTO t VALUES (2)", setKey, "INSERT INTO t VALUES (2)");

            assertThat(owner.value("SELECT count(*) FROM t")).isEqualTo("2");
            assertThat(owner.value(ownerOfStore)).isEqualTo("omnisql_system");
        }
    }

    @Test
    void ownerCanStillDumpTheDatabase(@TempDir Path folder) {
        first.run(INSERT);

        Program.Result dump = Program.run(
                folder, Duration.ofMinutes(1), PostgresPrograms.path("pg_dump"), CLUSTER.uri(CLUSTER.follower()));

        assertThat(dump.exitCode()).as(dump.output()).isZero();
        assertThat(dump.output()).contains("CREATE TABLE public.t").doesNotContain("pg_omnisql");
    }
}
