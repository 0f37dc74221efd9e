package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.omnisql.node.pgclient.PostgresSession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Concurrent DDL statements and writes. A DDL statement may invalidate the plan of a write before the write is applied.
 */
class DdlIT {
    private static final int WRITES = 150;
    private static final int DEFINITIONS = 12;

    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    private long differencesBefore;

    @BeforeAll
    static void startThreeNodes() throws IOException {
        // Autovacuum takes object ids for large statistics. Then ids can differ between nodes (decision 18).
        cluster = TestCluster.start(folder, 3, Map.of("OMNISQL_POSTGRES_PARAMETERS_AUTOVACUUM_NAPTIME", "1h"));
    }

    @BeforeEach
    void emptyTheSchema() throws IOException, SQLException {
        run(1, "DROP SCHEMA public CASCADE", "CREATE SCHEMA public");
        forceNextSkip(cluster.awaitLeader()); // An earlier test may have restarted a node.
        differencesBefore = differences();
    }

    /** How often the nodes have reported different data. They repair them, so a comparison of the databases does not show that. */
    private static long differences() throws IOException {
        long count = 0;
        for (int node : cluster.ids()) {
            count += Files.readAllLines(cluster.node(node).logFile()).stream()
                    .filter(line -> line.contains("data differ"))
                    .count();
        }
        return count;
    }

    @Test
    void concurrentDdlAndWritesKeepTheDatabasesEqual() throws Exception {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            run(1, "CREATE TABLE item (id bigint PRIMARY KEY, name text)");
            List<Callable<Void>> work = new ArrayList<>();
            for (int node : cluster.ids()) {
                work.add(() -> write(node));
            }
            work.add(() -> define());

            for (Future<Void> done : threads.invokeAll(work, 2, TimeUnit.MINUTES)) {
                done.get();
            }

            try (Connection connection = cluster.connect(2, "linearizable")) {
                assertThat(TestCluster.query(connection, "SELECT count(*) FROM item"))
                        .containsExactly(Integer.toString(3 * WRITES));
            }
            cluster.assertEqualDatabases("SELECT * FROM item ORDER BY id");
        }
    }

    /**
     * Values that a DDL statement computes are computed on one node only. Otherwise the other nodes could not apply
     * later changes of these rows.
     */
    @Test
    void ddlStatementsComputeTheSameValuesOnAllNodes() throws Exception {
        int leader = cluster.awaitLeader();
        run(
                leader,
                "CREATE TABLE plain (a int); INSERT INTO plain SELECT generate_series(1, 5);"
                        + " ALTER TABLE plain ADD id serial, ADD u uuid DEFAULT gen_random_uuid()",
                "ALTER TABLE plain ALTER a TYPE text USING a || clock_timestamp()::text",
                "CREATE TABLE referenced (a int UNIQUE); CREATE TABLE child (a int REFERENCES referenced (a));"
                        + " INSERT INTO referenced VALUES (1), (2); INSERT INTO child VALUES (1)",
                "ALTER TABLE referenced ADD chance float DEFAULT random()",
                "CREATE TABLE log (at timestamptz) PARTITION BY RANGE (at)",
                "CREATE TABLE log_old PARTITION OF log FOR VALUES FROM (MINVALUE) TO (current_timestamp)",
                "CREATE TABLE log_new (at timestamptz)",
                "CREATE TABLE log_far (at timestamptz)",
                "BEGIN; ALTER TABLE log ATTACH PARTITION log_new"
                        + " FOR VALUES FROM (now() + interval '1 hour') TO (now() + interval '2 hours');"
                        + " ALTER TABLE log ATTACH PARTITION log_far FOR VALUES FROM (now() + interval '2 hours') TO (MAXVALUE); COMMIT",
                "INSERT INTO log VALUES ('2020-01-01'), ('2100-01-01')",
                "CREATE TABLE catalog AS SELECT relname, relpartbound FROM pg_class WHERE relname LIKE 'log%'",
                "CREATE TABLE parent (a int); CREATE TABLE heir () INHERITS (parent); INSERT INTO heir VALUES (1);"
                        + " ALTER TABLE parent ADD at timestamptz DEFAULT now()",
                "PREPARE numbers AS SELECT generate_series(1, 3) AS n; CREATE TABLE number AS EXECUTE numbers");

        cluster.assertEqualDatabases(
                "SELECT * FROM plain ORDER BY id",
                "SELECT * FROM referenced ORDER BY a",
                "SELECT tableoid::regclass, * FROM log ORDER BY at",
                "SELECT relname, pg_get_expr(relpartbound, oid) FROM pg_class WHERE relname LIKE 'log%' ORDER BY 1",
                "SELECT relname, relpartbound::text FROM catalog ORDER BY 1",
                "SELECT * FROM heir",
                "SELECT * FROM number ORDER BY n");
        assertThat(differences()).isEqualTo(differencesBefore);
    }

    /** PostgreSQL allows both at the same time, but the changes of the open transaction contain the old name. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "ALTER TYPE mood RENAME VALUE 'sad' TO 'blue'",
                "ALTER SCHEMA public RENAME TO earlier; CREATE SCHEMA public"
            })
    void renamingWaitsForTransactionsThatUseTheOldName(String rename) throws Exception {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            int leader = cluster.awaitLeader();
            run(leader, "CREATE TYPE mood AS ENUM ('sad')", "CREATE TABLE item (moods mood[])");
            try (Connection writer = cluster.connect(leader, "leader");
                    Statement statement = writer.createStatement()) {
                statement.execute("BEGIN");
                statement.execute("INSERT INTO item VALUES ('{sad}')");
                Future<Void> renaming = threads.submit(() -> {
                    run(leader, rename);
                    return null;
                });
                Awaitility.await("it waits, or is over").until(() -> renaming.isDone() || hasWaitingSession());
                statement.execute("COMMIT");
                renaming.get();
            }

            new DatabaseComparison(cluster).assertEqual();
            assertThat(differences()).isEqualTo(differencesBefore);
        }
    }

    /** Rule R23. The other nodes execute one transaction after the other, so a name could mean another object there. */
    @Test
    void transactionsWithDdlRunOneAfterAnother() throws Exception {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            int leader = cluster.awaitLeader();
            run(leader, "CREATE TABLE item (old int)", "CREATE SCHEMA first");
            try (Connection earlier = cluster.connect(leader, "leader");
                    Statement statement = earlier.createStatement()) {
                statement.execute("BEGIN");
                statement.execute("CREATE TABLE first.other (id int)");
                Future<Void> later = threads.submit(() -> {
                    run(leader, "SET search_path = first, public", "CREATE VIEW first.seen AS TABLE item");
                    return null;
                });
                Awaitility.await("it waits, or is over").until(() -> later.isDone() || hasWaitingSession());
                run(
                        leader,
                        "SET lock_timeout = '20s'",
                        "CREATE TEMP TABLE own (id int)",
                        "CREATE INDEX ON own (id)",
                        "ALTER TABLE own ADD name text",
                        "DROP TABLE own");
                statement.execute("CREATE TABLE first.item (new int)");
                statement.execute("COMMIT");
                later.get();
            }

            cluster.assertEqualDatabases(
                    "SELECT pg_get_viewdef('first.seen')",
                    "SELECT oid, relname FROM pg_class WHERE relnamespace = 'first'::regnamespace ORDER BY relname");
        }
    }

    /** Checks all nodes, because the leader may have changed. */
    private static boolean hasWaitingSession() throws SQLException {
        boolean isWaiting = false;
        for (int id : cluster.ids()) {
            try (PostgresSession observer = cluster.node(id).connectToPostgres()) {
                isWaiting |= !TestCluster.query(observer, "SELECT FROM pg_locks WHERE NOT granted")
                        .isEmpty();
            }
        }
        return isWaiting;
    }

    @Test
    void nodeWithDifferentDataInstallsASnapshot() throws Exception {
        int leader = cluster.awaitLeader();
        int different = leader % 3 + 1;
        run(leader, "CREATE TABLE item (id int PRIMARY KEY, name text); INSERT INTO item VALUES (1, 'a'), (2, 'b')");
        cluster.assertEqualDatabases("SELECT * FROM item ORDER BY id");
        try (PostgresSession session = cluster.node(different).connectToPostgres()) {
            session.execute("SET session_replication_role = replica; SET default_transaction_read_only = off;"
                    + " DELETE FROM item WHERE id = 1");
        }

        run(leader, "BEGIN; UPDATE item SET name = name || '!'; COMMIT");

        Awaitility.await()
                .atMost(Duration.ofSeconds(90))
                .until(() -> cluster.node(different).logTail().contains("Snapshot installed"));
        cluster.awaitReady();
        cluster.assertEqualDatabases("SELECT * FROM item ORDER BY id");
        assertThat(cluster.node(different).folder().resolve("postgresql/pgdata.diverged"))
                .isNotEmptyDirectory();
    }

    /** The other nodes execute DDL statements in a new session of the client's role. */
    @ParameterizedTest
    @CsvSource({"loader, SET local_preload_libraries = missing", "barred, NOLOGIN"})
    void roleThatCannotLogInAnyMoreDoesNotStopOtherNodes(String role, String change) throws Exception {
        int leader = cluster.awaitLeader();
        run(leader, "CREATE ROLE " + role + " LOGIN PASSWORD 'secret'", "GRANT ALL ON SCHEMA public TO " + role);
        try (Connection client =
                DriverManager.getConnection(cluster.node(leader).jdbcUrl(), role, "secret")) {
            run(leader, "ALTER ROLE " + role + " " + change);

            Throwable refusal =
                    catchThrowable(() -> TestCluster.execute(client, "BEGIN", "CREATE TABLE item ()", "COMMIT"));

            assertThat(refusal instanceof SQLException e ? e.getSQLState() : null)
                    .isEqualTo(role.equals("barred") ? "42501" : null);
        }
        new DatabaseComparison(cluster).assertEqual();
    }

    @Test
    void plansInTheLogOfPostgresContainNoToken() throws Exception {
        TestNode leader = cluster.node(cluster.awaitLeader());

        run(leader.id(), "SET debug_print_plan = on", "BEGIN", "SELECT 1", "CREATE TABLE item ()", "COMMIT");

        try (var files = Files.list(leader.folder().resolve("postgresql/log"))) {
            for (Path file : files.toList()) { // A token has 32 bytes and a header of 4.
                assertThat(Files.readAllLines(file)).noneMatch(line -> line.contains(":constvalue 36 ["));
            }
        }
    }

    /** Event triggers do not fire for roles, and the text of a DO block does not show its effects. */
    @Test
    void rolesChangedInADoBlockAreReplicated() throws Exception {
        int leader = cluster.awaitLeader();
        for (int node : List.of(leader, leader % 3 + 1)) {
            String role = "reader_" + node;
            run(
                    node,
                    "CREATE TABLE report_" + node + " (id int)",
                    "BEGIN",
                    "DO $$ BEGIN IF NOT EXISTS (SELECT FROM pg_roles WHERE rolname = '" + role + "') THEN"
                            + " CREATE ROLE " + role + " LOGIN PASSWORD 'first'; END IF; END $$",
                    "GRANT SELECT ON report_" + node + " TO " + role,
                    "DO $$ BEGIN CREATE ROLE team_" + node + "; GRANT team_" + node + " TO " + role + ";"
                            + " ALTER ROLE " + role + " SET search_path = report, public;"
                            + " GRANT INSERT ON report_" + node + " TO team_" + node + "; END $$",
                    "COMMIT");
            cluster.assertEqualDatabases(ROLES, MEMBERS);
            run(
                    node,
                    "DO $$ BEGIN ALTER ROLE " + role + " CONNECTION LIMIT 3; END $$",
                    "ALTER ROLE CURRENT_USER SET work_mem = '5MB'",
                    "ALTER USER current_user PASSWORD '" + TestCluster.PASSWORD + "'",
                    "DO $$ BEGIN REVOKE team_" + node + " FROM " + role + "; REVOKE ALL ON report_" + node
                            + " FROM team_" + node + "; DROP ROLE team_" + node + "; END $$",
                    "DO $$ BEGIN ALTER ROLE " + role + " RENAME TO auditor_" + node + "; END $$");
            cluster.assertEqualDatabases(ROLES, MEMBERS);
        }
        try (Connection connection = cluster.connect(leader, "leader")) {
            assertThat(
                            TestCluster.query(
                                    connection,
                                    "SELECT rolname, rolconnlimit FROM pg_roles WHERE rolname ~ '^(reader|team|auditor)' ORDER BY 1"))
                    .allMatch(row -> row.startsWith("auditor_"))
                    .hasSize(2);
        }
    }

    private static final String ROLES = "SELECT rolname, rolcanlogin, rolconnlimit, rolconfig FROM pg_roles ORDER BY 1";

    private static final String MEMBERS =
            "SELECT roleid::regrole::text, member::regrole::text, admin_option, inherit_option"
                    + " FROM pg_auth_members ORDER BY 1, 2, 3";

    /** Rule R20: drivers cache the ids of types, and a client's session may use several nodes. */
    @Test
    void newObjectsHaveTheSameIdsOnAllNodes() throws Exception {
        int leader = cluster.awaitLeader();
        int follower = leader % 3 + 1;
        run(leader, "CREATE TABLE picture (id int PRIMARY KEY, bytes text)");
        run(leader, USES_IDS_ON_ONE_NODE);
        run(follower, "CREATE TYPE mood AS ENUM ('sad', 'happy')", "/* for names */ CREATE EXTENSION citext");
        cluster.assertEqualDatabases(IDS);

        try (PostgresSession session = cluster.node(follower).connectToPostgres()) {
            session.rows("SELECT omnisql.draw_object_ids(10)"); // As autovacuum does for large statistics.
        }
        run(follower, "CREATE TYPE weather AS ENUM ('rain')");
        cluster.assertEqualDatabases(IDS);

        cluster.node(follower).kill(); // After a crash, PostgreSQL skips ids.
        cluster.node(follower).start();
        cluster.awaitReady();
        forceNextSkip(cluster.awaitLeader());
        run(follower, "CREATE DOMAIN name AS text; CREATE TABLE person (name name, mood mood)");
        cluster.assertEqualDatabases(IDS);

        int lost = cluster.awaitLeader();
        run(lost, USES_IDS_ON_ONE_NODE);
        cluster.node(lost).kill();
        run(lost % 3 + 1, "DO $$ BEGIN CREATE TYPE pair AS (a mood, b name); END $$");
        cluster.node(lost).start();
        cluster.awaitReady();
        cluster.assertEqualDatabases(IDS);
    }

    /** Each large value has an object id. */
    private static final String USES_IDS_ON_ONE_NODE = "BEGIN;"
            + " INSERT INTO picture SELECT i, (SELECT string_agg(md5(i::text || j), '') FROM generate_series(1, 200) j)"
            + " FROM generate_series(1, 1000) i; ROLLBACK";

    private static final String IDS = "SELECT oid, typname FROM pg_type WHERE oid >= 16384"
            + " AND typnamespace = 'public'::regnamespace ORDER BY typname";

    /** The leader skips ids at most once a minute. */
    private static void forceNextSkip(int leader) throws SQLException {
        try (PostgresSession session = cluster.node(leader).connectToPostgres()) {
            TestCluster.query(
                    session, "UPDATE omnisql.object_ids SET skipped_at = skipped_at - interval '1 minute' RETURNING 1");
        }
    }

    private static Void write(int node) throws SQLException {
        try (Connection connection = cluster.connect(node, "local");
                var insert = connection.prepareStatement("INSERT INTO item (id) VALUES (?)")) {
            for (int i = 0; i < WRITES; i++) {
                insert.setLong(1, node * 1_000_000L + i);
                insert.execute();
            }
        }
        return null;
    }

    private static Void define() throws SQLException {
        for (int i = 0; i < DEFINITIONS; i++) {
            String definition = i % 2 == 0
                    ? "ADD COLUMN c" + i + " timestamptz DEFAULT now()"
                    : "ALTER COLUMN name " + (i % 4 == 1 ? "SET DEFAULT gen_random_uuid()::text" : "DROP DEFAULT");
            run(i % 3 + 1, "ALTER TABLE item " + definition);
        }
        return null;
    }

    private static void run(int node, String... statements) throws SQLException {
        try (Connection connection = cluster.connect(node, "leader")) {
            TestCluster.execute(connection, statements);
        }
    }
}
