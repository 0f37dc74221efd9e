package io.omnisql.node.cluster;

import static io.omnisql.node.cluster.TestCluster.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.node.pgclient.PostgresSession;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.PGStatement;

/** Statements in transactions. After each test the complete databases of all nodes are compared. */
class TransactionsIT {
    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    @BeforeAll
    static void startThreeNodes() throws IOException {
        cluster = TestCluster.start(folder, 3);
    }

    @BeforeEach
    void createSchema() throws SQLException {
        run(1, "DROP SCHEMA IF EXISTS test CASCADE", "CREATE SCHEMA test");
    }

    @AfterEach
    void databasesAreEqual() {
        new DatabaseComparison(cluster).assertEqual();
    }

    private static Connection connect(int node) throws SQLException {
        Connection connection = cluster.connect(node, "leader");
        execute(connection, "SET search_path = test");
        return connection;
    }

    /** Starts a transaction. */
    private static Connection begin(int node) throws SQLException {
        Connection connection = connect(node);
        connection.setAutoCommit(false);
        return connection;
    }

    /** Executes each statement in its own transaction. */
    private static void run(int node, String... statements) throws SQLException {
        try (Connection connection = cluster.connect(node, "leader")) {
            execute(connection, "SET search_path = test");
            execute(connection, statements);
        }
    }

    private static List<String> rows(int node, String sql) throws SQLException {
        try (Connection connection = cluster.connect(node, "linearizable")) {
            execute(connection, "SET search_path = test");
            return TestCluster.query(connection, sql);
        }
    }

    private static void assertState(String sqlState, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        SQLException.class,
                        e -> assertThat(e.getSQLState()).as(e.getMessage()).isEqualTo(sqlState));
    }

    @Test
    void rollbackToASavepointKeepsEarlierChanges() throws SQLException {
        run(1, "CREATE TABLE item (id int PRIMARY KEY, name text DEFAULT random()::text)");
        try (Connection connection = begin(2)) {
            execute(connection, "INSERT INTO item VALUES (1)");
            Savepoint outer = connection.setSavepoint();
            execute(
                    connection,
                    "INSERT INTO item VALUES (2)",
                    "CREATE TABLE gone (id int)",
                    "INSERT INTO gone VALUES (1)");
            Savepoint inner = connection.setSavepoint();
            assertState("23505", () -> execute(connection, "INSERT INTO item VALUES (1)"));
            connection.rollback(inner);
            execute(connection, "UPDATE item SET name = 'changed' WHERE id = 2");
            connection.rollback(outer);
            execute(connection, "INSERT INTO item VALUES (3)");
            connection.commit();
        }

        assertThat(rows(3, "SELECT id FROM item ORDER BY id")).containsExactly("1", "3");
    }

    @Test
    void failedDeferredConstraintRollsBackTheTransaction() throws SQLException {
        run(
                1,
                "CREATE TABLE parent (id int PRIMARY KEY)",
                "CREATE TABLE child (id int PRIMARY KEY, parent int REFERENCES parent DEFERRABLE INITIALLY DEFERRED)");
        try (Connection connection = begin(2)) {
            execute(connection, "INSERT INTO child VALUES (1, 7)");
            assertState("23503", connection::commit);
            execute(connection, "INSERT INTO child VALUES (2, 8)", "INSERT INTO parent VALUES (8)");
            connection.commit();
        }

        assertThat(rows(3, "SELECT * FROM child")).containsExactly("2|8");
    }

    @Test
    void triggersAndCascadesRunOnce() throws SQLException {
        run(
                1,
                "CREATE TABLE parent (id int PRIMARY KEY)",
                "CREATE TABLE child (id int PRIMARY KEY, parent int REFERENCES parent ON UPDATE CASCADE ON DELETE CASCADE)",
                "CREATE TABLE audit (id serial PRIMARY KEY, what text, at timestamptz DEFAULT clock_timestamp(), chance float)",
                "CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN"
                        + " INSERT INTO test.audit (what, chance) VALUES (TG_OP || coalesce(OLD.id, 0), random()); RETURN NULL; END $$",
                "CREATE TRIGGER note AFTER INSERT OR UPDATE OR DELETE ON child FOR EACH ROW EXECUTE FUNCTION note()");
        try (Connection connection = begin(3)) {
            execute(
                    connection,
                    "INSERT INTO parent SELECT generate_series(1, 5)",
                    "INSERT INTO child SELECT i, i FROM generate_series(1, 5) i",
                    "UPDATE parent SET id = 10 WHERE id = 5",
                    "DELETE FROM parent WHERE id < 3");
            connection.commit();
        }

        assertThat(rows(2, "SELECT * FROM child ORDER BY id")).containsExactly("3|3", "4|4", "5|10");
        assertThat(rows(1, "SELECT count(*) FROM audit")).containsExactly("8");
    }

    @Test
    void migrationRunsInOneTransaction() throws SQLException {
        run(1, "CREATE TABLE item (id serial PRIMARY KEY, name text)", "INSERT INTO item (name) VALUES ('a'), ('b')");
        try (Connection connection = begin(2)) {
            execute(
                    connection,
                    "CREATE TYPE mood AS ENUM ('good', 'bad')",
                    "ALTER TABLE item ADD COLUMN mood mood DEFAULT 'good', ADD COLUMN at timestamptz DEFAULT now()",
                    "UPDATE item SET mood = 'bad' WHERE name = 'b'",
                    "CREATE INDEX ON item (lower(name))",
                    "CREATE TABLE copy AS SELECT *, random() AS chance FROM item",
                    "CREATE VIEW moods AS SELECT mood, count(*) FROM item GROUP BY mood",
                    "ALTER TABLE item RENAME name TO title",
                    "CREATE TABLE part (id int, at date) PARTITION BY RANGE (id)",
                    "CREATE TABLE part1 PARTITION OF part FOR VALUES FROM (0) TO (100)",
                    "INSERT INTO part SELECT i, now() FROM generate_series(1, 50) i",
                    "COMMENT ON TABLE item IS 'things'");
            connection.commit();
            execute(connection, "DROP TABLE copy", "TRUNCATE item", "CREATE TABLE never (id int)");
            connection.rollback();
        }

        assertThat(rows(3, "SELECT mood, count FROM moods ORDER BY mood")).containsExactly("good|1", "bad|1");
        run(3, "INSERT INTO item (title) VALUES ('c')");
        assertThat(rows(1, "SELECT id, title, mood FROM item ORDER BY id"))
                .containsExactly("1|a|good", "2|b|bad", "3|c|good");
    }

    @Test
    void sequencesGiveUniqueValues() throws SQLException {
        run(1, "CREATE TABLE item (id bigserial, node int)", "CREATE SEQUENCE cached CACHE 10; CREATE SEQUENCE new");
        for (int turn = 0; turn < 9; turn++) {
            int node = turn % 3 + 1;
            try (Connection connection = begin(node)) {
                execute(connection, "INSERT INTO item (node) SELECT " + node + " FROM generate_series(1, 3)");
                connection.commit();
                execute(connection, "INSERT INTO item (node) VALUES (0)", "SELECT nextval('cached')");
                execute(connection, "SELECT setval('new', 7, false)");
                connection.rollback();
            }
            run(node, "INSERT INTO item (node) VALUES (" + node + ")");
        }

        assertThat(rows(2, "SELECT count(*), count(DISTINCT id) FROM item")).containsExactly("36|36");
    }

    @Test
    void temporaryTablesCursorsAndCopyWorkAsInPostgres() throws Exception {
        run(1, "CREATE TABLE item (id int PRIMARY KEY, name text)");
        try (Connection connection = begin(2)) {
            execute(connection, "CREATE TEMP TABLE loaded (LIKE item) ON COMMIT DROP");
            var copy = connection.unwrap(PGConnection.class).getCopyAPI();
            assertThat(copy.copyIn("COPY loaded FROM STDIN", new StringReader("1\tone\n2\ttwo\n3\t\\N\n")))
                    .isEqualTo(3);
            execute(
                    connection,
                    "INSERT INTO item SELECT * FROM loaded",
                    "DECLARE c CURSOR FOR SELECT * FROM item ORDER BY id");
            assertThat(TestCluster.query(connection, "FETCH 2 FROM c")).containsExactly("1|one", "2|two");
            execute(connection, "UPDATE item SET name = 'deux' WHERE CURRENT OF c");
            connection.commit();
        }
        try (Connection connection = connect(3)) {
            var copy = connection.unwrap(PGConnection.class).getCopyAPI();
            assertThat(copy.copyIn("COPY item FROM STDIN", new StringReader("4\tfour\n")))
                    .isEqualTo(1);
            assertState("22P02", () -> copy.copyIn("COPY item FROM STDIN", new StringReader("5\tfive\nx\tsix\n")));
        }

        assertThat(rows(1, "SELECT * FROM item ORDER BY id")).containsExactly("1|one", "2|deux", "3|null", "4|four");
    }

    @Test
    void failedTransactionRefusesPreparedStatements() throws SQLException {
        run(1, "CREATE TABLE item (id int PRIMARY KEY)", "INSERT INTO item VALUES (1)");
        int follower = cluster.awaitLeader() % 3 + 1;
        try (Connection connection = connect(follower);
                PreparedStatement read = connection.prepareStatement("SELECT id FROM item")) {
            read.unwrap(PGStatement.class).setPrepareThreshold(1);
            assertThat(read.executeQuery().next()).isTrue();
            connection.setAutoCommit(false);
            assertState("23505", () -> execute(connection, "INSERT INTO item VALUES (1)"));

            assertState("25P02", read::executeQuery);
            connection.rollback();
            assertThat(read.executeQuery().next()).isTrue();
            connection.rollback();
        }
    }

    /** Other nodes do not know temporary objects, nor the text of a DDL statement inside a function. */
    @Test
    void ddlOfTemporaryTablesAndInFunctionsIsConsistent() throws SQLException {
        run(
                2,
                "CREATE TABLE item (id int PRIMARY KEY)",
                "CREATE TEMP TABLE loaded AS SELECT 1 AS id",
                "CREATE INDEX ON loaded (id)",
                "ALTER TABLE loaded ADD COLUMN name text",
                "DROP TABLE loaded",
                "BEGIN; CREATE TABLE kept (id int); CREATE TEMP TABLE item (id int); DROP TABLE item; COMMIT",
                "DO $$ BEGIN CREATE TABLE nested AS SELECT 1 AS id; CREATE TEMP TABLE t (id int); DROP TABLE t; END $$",
                "DO $$ BEGIN CREATE TYPE mood AS ENUM ('good'); EXCEPTION WHEN duplicate_object THEN NULL; END $$",
                "CREATE FUNCTION partition(name text) RETURNS void LANGUAGE plpgsql AS"
                        + " $$ BEGIN EXECUTE format('CREATE TABLE %I (id int, mood mood)', name); END $$",
                "SELECT partition('p1')",
                "INSERT INTO p1 VALUES (1, 'good')",
                "DO $$ BEGIN PERFORM test.partition('p2'); END $$",
                "CREATE ROLE reader",
                "GRANT SELECT ON item TO reader",
                "CREATE EXTENSION IF NOT EXISTS hstore SCHEMA public",
                "CREATE TEMP TABLE staged AS SELECT 1 AS id, 'one'::varchar(9) COLLATE \"C\" AS name",
                "CREATE TABLE copied AS SELECT * FROM staged",
                "SELECT * INTO selected FROM staged",
                "ALTER TABLE copied ADD PRIMARY KEY (id)",
                "INSERT INTO copied SELECT i, 'more' FROM generate_series(2, 9) AS i",
                "CREATE FUNCTION is_harmless() RETURNS boolean LANGUAGE plpgsql AS $$ BEGIN"
                        + " IF (SELECT rolsuper FROM pg_roles WHERE rolname = current_user) THEN RAISE 'superuser'; END IF; RETURN true; END $$",
                "ALTER TABLE copied ADD CHECK (is_harmless())",
                "ALTER TABLE copied ADD COLUMN chance float DEFAULT random(), ADD COLUMN number serial");
        try (Connection connection = connect(3);
                PreparedStatement create =
                        connection.prepareStatement("CREATE TABLE numbered AS SELECT ?::int AS id")) {
            create.setInt(1, 17);
            create.execute();
        }
        for (String unclear : List.of(
                "CREATE FUNCTION define() RETURNS void LANGUAGE sql AS 'CREATE TABLE a (id int)'; SELECT define()",
                "DO $$ BEGIN EXECUTE 'CREATE TABLE a (id int); CREATE TABLE b (id int)'; END $$",
                "CREATE TEMP TABLE loaded (id int); DROP TABLE loaded, kept",
                "EXPLAIN ANALYZE CREATE TABLE a AS SELECT 1",
                "CREATE TEMP TABLE loaded (id int); CREATE TABLE a (LIKE loaded)",
                "CREATE TEMP TABLE loaded (id int); GRANT SELECT ON loaded TO PUBLIC")) {
            assertState("0A000", () -> run(2, unclear));
        }

        assertThat(rows(3, "SELECT * FROM p1 NATURAL JOIN nested")).containsExactly("1|good");
        assertThat(rows(1, "SELECT count(*) FROM item")).containsExactly("0");
    }

    @Test
    void statementsOutsideTransactionsSeeCommittedTransactions() throws SQLException {
        run(1, "CREATE TABLE item (id int PRIMARY KEY, n int)", "INSERT INTO item VALUES (1, 0)");
        try (Connection open = begin(1);
                Connection other = connect(2)) {
            for (int i = 0; i < 20; i++) {
                execute(open, "UPDATE item SET n = n + 1 WHERE id = 1");
                open.commit();
                execute(other, "UPDATE item SET n = n + 1 WHERE id = 1");
            }
        }

        assertThat(rows(3, "SELECT n FROM item")).containsExactly("40");
    }

    @Test
    void transactionLostInAFailoverIsNotReportedAsCommitted() throws SQLException {
        run(1, "CREATE TABLE item (id int PRIMARY KEY)");
        int leader = cluster.awaitLeader();
        try (Connection first = begin(leader);
                Connection withSavepoint = begin(leader)) {
            execute(first, "INSERT INTO item VALUES (1)");
            execute(withSavepoint, "INSERT INTO item VALUES (2)");
            Savepoint savepoint = withSavepoint.setSavepoint();
            execute(withSavepoint, "INSERT INTO item VALUES (3)");
            cluster.node(leader).order("/admin/v1/leadership", "{}");
            run(cluster.awaitLeader(), "BEGIN; INSERT INTO item VALUES (4); COMMIT");

            assertState("40001", first::commit);
            assertState("40001", () -> withSavepoint.rollback(savepoint));
        }

        assertThat(rows(3, "SELECT id FROM item ORDER BY id")).containsExactly("4");
    }

    @Test
    void disconnectsDuringCommitDoNotBlockOthers() throws Exception {
        run(1, "CREATE TABLE item (id int PRIMARY KEY)");
        int leader = cluster.awaitLeader();
        for (int i = 0; i < 20; i++) {
            Connection leaving = begin(leader);
            execute(leaving, "INSERT INTO item VALUES (" + i + ")");
            Thread commit = Thread.startVirtualThread(() -> assertThatThrownBy(leaving::commit));
            LockSupport.parkNanos(i * 100_000L); // Each client disconnects at a different time.
            leaving.abort(Runnable::run);
            commit.join();
        }

        run(leader, "SET omnisql.timeout = '5s'", "INSERT INTO item VALUES (20)");
        assertThat(rows(leader, "SELECT id FROM item WHERE id = 20")).containsExactly("20");
    }

    @Test
    void localSessionWithLocksDoesNotBlockItsNode() throws SQLException {
        run(1, "CREATE TABLE item (id int PRIMARY KEY)");
        int follower = cluster.awaitLeader() % 3 + 1;
        assertThat(rows(follower, "SELECT * FROM item")).isEmpty();
        try (PostgresSession reader = cluster.node(follower).connectToPostgres()) {
            TestCluster.query(reader, "BEGIN");
            TestCluster.query(reader, "SELECT * FROM test.item");
            run(1, "BEGIN; ALTER TABLE item ADD COLUMN name text; COMMIT");

            assertThat(rows(follower, "SELECT id, name FROM item")).isEmpty();
        }
    }
}
