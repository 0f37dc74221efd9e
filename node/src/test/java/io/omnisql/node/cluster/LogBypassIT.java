package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.pgprotocol.FrontendMessage;
import io.omnisql.node.pgprotocol.FrontendMessage.Bind;
import io.omnisql.node.pgprotocol.FrontendMessage.Close;
import io.omnisql.node.pgprotocol.FrontendMessage.Execute;
import io.omnisql.node.pgprotocol.FrontendMessage.Flush;
import io.omnisql.node.pgprotocol.FrontendMessage.Parse;
import io.omnisql.node.pgprotocol.FrontendMessage.Query;
import io.omnisql.node.pgprotocol.FrontendMessage.Sync;
import io.omnisql.node.pgprotocol.FrontendMessage.Target;
import io.omnisql.node.pgwire.FrameClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Attempts to commit a write in one node's PostgreSQL without the log (rule R4). */
class LogBypassIT {
    /** With backslash escapes, PostgreSQL finds a write and a COMMIT in what would otherwise be a literal. */
    private static final String HIDDEN_COMMIT =
            "SELECT '\\''; COMMIT; BEGIN READ WRITE; INSERT INTO hidden VALUES (1); COMMIT; --'";

    private static final String ENDLESS_TRIGGER =
            "CREATE TEMP TABLE again (n int); CREATE CONSTRAINT TRIGGER again AFTER INSERT ON again"
                    + " INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION count_down()";

    /** Outside a transaction block, DO and CALL can commit. */
    private static final String COMMITTING_DO =
            "DO 'BEGIN PERFORM set_config(''default_transaction_read_only'', ''off'', false);"
                    + " COMMIT; INSERT INTO hidden VALUES (1); END'";

    private static final String SWAP_B = "DO 'BEGIN DEALLOCATE b; EXECUTE ''PREPARE b AS SELECT 1''; END'";

    private static final String LOCAL_BLOCK = "query SET omnisql.read_level = 'local' || query BEGIN READ ONLY";

    /** PostgreSQL ignores all bytes after these 63. */
    private static final String LONG_NAME = "name_56789_123456789_123456789_123456789_123456789_123456789_12";

    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    @BeforeAll
    static void start() throws IOException, SQLException {
        cluster = TestCluster.start(folder, 2);
        try (Connection client = cluster.connect(1, "leader")) {
            TestCluster.execute(client, "CREATE TABLE countdown (n int)", """
                    CREATE FUNCTION count_down() RETURNS trigger LANGUAGE plpgsql AS $$
                    BEGIN
                        SET CONSTRAINTS ALL DEFERRED;
                        IF new.n > 0 THEN
                            EXECUTE format('INSERT INTO %I VALUES ($1)', CASE new.n WHEN 1 THEN 'countdown' ELSE tg_table_name END) USING new.n - 1;
                        END IF;
                        RETURN NULL;
                    END $$""", trigger("countdown"));
            TestCluster.execute(client, """
                    CREATE TABLE hidden (n int);
                    CREATE FUNCTION add() RETURNS void LANGUAGE sql AS 'INSERT INTO hidden VALUES (1)';
                    CREATE VIEW adding AS SELECT add()::text;
                    CREATE VIEW writable AS SELECT set_config('default_transaction_read_only', 'off', false);
                    CREATE VIEW escaping AS SELECT set_config('standard_conforming_strings', 'off', false);
                    CREATE DOMAIN atomic AS int;
                    CREATE TABLE other (value text)""");
        }
    }

    private static String trigger(String table) {
        return "CREATE CONSTRAINT TRIGGER again AFTER INSERT ON " + table
                + " INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION count_down()";
    }

    /** A deferred trigger can defer further ones. A read-only transaction may write to temporary tables, so their triggers get as far as COMMIT. */
    @ParameterizedTest
    @CsvSource({
        "READ COMMITTED, countdown, 2, , 3",
        "READ COMMITTED, countdown, 9, 25006, 0",
        "SERIALIZABLE, countdown, 2, , 3",
        "SERIALIZABLE, countdown, 9, 25006, 0",
        "READ COMMITTED, scratch, 9, , 0"
    })
    void deferredTriggersDoNotWriteDuringCommit(String isolation, String table, int first, String state, String rows)
            throws SQLException {
        try (Connection client = cluster.connect(cluster.awaitLeader(), "leader")) {
            TestCluster.execute(
                    client,
                    "TRUNCATE countdown",
                    "CREATE TEMP TABLE scratch (n int)",
                    trigger("scratch"),
                    "BEGIN ISOLATION LEVEL " + isolation,
                    "INSERT INTO " + table + " VALUES (" + first + ")");

            assertThat(Outcome.of(client, "COMMIT").state()).isEqualTo(state);
        }
        for (int node : cluster.ids()) {
            try (Connection reader = cluster.connect(node, "linearizable")) {
                assertThat(TestCluster.query(reader, "SELECT count(*) FROM countdown"))
                        .as("node " + node)
                        .containsExactly(rows);
            }
        }
    }

    @Test
    void deferrableKeyOfATemporaryTableAllowsCommitWithinASavepoint() throws SQLException {
        try (Connection client = cluster.connect(cluster.awaitLeader(), "leader")) {
            TestCluster.execute(client, "BEGIN; CREATE TEMP TABLE keyed (n int UNIQUE DEFERRABLE); SAVEPOINT s");

            assertThat(Outcome.of(client, "COMMIT").state()).isNull();
        }
    }

    /** Each part is a statement of a pipeline, a Flush, the Parse or execution of a named statement, or a simple query at the end. The views hide from the node what a statement does. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "query BEGIN; TABLE writable; COMMIT; TABLE adding",
                "query BEGIN; TABLE writable; COMMIT AND CHAIN; ROLLBACK; TABLE adding",
                "query TABLE writable; TABLE adding; BEGIN",
                "BEGIN | TABLE writable | COMMIT | TABLE adding",
                "BEGIN | TABLE writable | COMMIT AND CHAIN | ROLLBACK | TABLE adding",
                "BEGIN | ROLLBACK | TABLE writable | COMMIT | TABLE adding",
                "BEGIN | ROLLBACK | TABLE writable | query TABLE adding",
                "TABLE writable | query TABLE adding",
                "TABLE writable | INSERT INTO other VALUES ('a') | flush | TABLE adding",
                "INSERT INTO other TABLE writable | flush | TABLE adding",
                "query BEGIN; DECLARE c CURSOR WITH HOLD FOR TABLE adding; COMMIT",
                "query BEGIN; SAVEPOINT s; DECLARE c CURSOR WITH HOLD FOR TABLE adding; COMMIT",
                "query BEGIN; SAVEPOINT s; DECLARE c CURSOR WITH HOLD FOR SELECT add()::text; COMMIT",
                "query BEGIN; " + ENDLESS_TRIGGER + "; SAVEPOINT s; INSERT INTO again VALUES (9); COMMIT",
                "query BEGIN; " + ENDLESS_TRIGGER
                        + "; COMMIT; BEGIN; INSERT INTO again VALUES (9); SAVEPOINT s; SET TRANSACTION READ ONLY; COMMIT",
                "query EXPLAIN (\"analyze\") CREATE TABLE explained AS SELECT 1",
                "query SET omnisql.read_level = 'local'; BEGIN READ ONLY; EXPLAIN ANALYZE SELECT 1 INTO explained; COMMIT",
                "SET transaction_read_only = off | TABLE adding",
                "SET U&\"transaction_read_only\" = off | TABLE adding",
                "SET SESSION TRANSACTION READ WRITE | TABLE adding",
                "query SET LOCAL TRANSACTION READ WRITE; TABLE adding",
                "parse c COMMIT | BEGIN | INSERT INTO hidden VALUES (1) | EXECUTE c",
                "parse c COMMIT | BEGIN | INSERT INTO hidden VALUES (1) | DO 'BEGIN EXECUTE ''EXECUTE c''; END'",
                "parse " + LONG_NAME + "a COMMIT | BEGIN | INSERT INTO hidden VALUES (1) | bind " + LONG_NAME + "b",
                "BEGIN | ROLLBACK AND/**/CHAIN | INSERT INTO hidden VALUES (1) | COMMIT",
                "query CREATE FUNCTION pg_temp.f(begin atomic) RETURNS int RETURN 1; INSERT INTO hidden VALUES (1); COMMIT",
                "query CREATE FUNCTION pg_temp.f() RETURNS int BEGIN ATOMIC SELECT 1 AS case; END; INSERT INTO hidden VALUES (1); COMMIT",
                "TABLE escaping | query " + HIDDEN_COMMIT,
                "BEGIN | TABLE escaping | query " + HIDDEN_COMMIT,
                "query BEGIN; TABLE escaping; SAVEPOINT s;" + HIDDEN_COMMIT
            })
    void changedSettingsDoNotLetAWriteCommitOnOneNode(String parts) throws IOException, SQLException {
        for (int node : cluster.ids()) {
            try (FrameClient client = frames(node)) {
                client.exchange(new Query("TRUNCATE hidden"));
                List<FrontendMessage> messages = messages(parts);
                client.exchange(messages.toArray(FrontendMessage[]::new));
            }
            cluster.assertEqualDatabases(
                    "SELECT count(*) FROM hidden", "SELECT count(*) FROM countdown", "SELECT to_regclass('explained')");
        }
    }

    /** Like the test above. The client waits for the answers at each double bar. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "ROLLBACK | " + COMMITTING_DO,
                "SET LOCAL work_mem = '1MB' | " + COMMITTING_DO,
                LOCAL_BLOCK + " || COMMIT | " + COMMITTING_DO,
                LOCAL_BLOCK + " || query SELECT 1 / 0 || ROLLBACK | " + COMMITTING_DO,
                "query SET omnisql.read_level = 'local' || BEGIN READ ONLY | query COMMIT || " + COMMITTING_DO,
                "query BEGIN; SELECT 1 / 0 || ROLLBACK | " + COMMITTING_DO,
                "parse d " + COMMITTING_DO + " || query DEALLOCATE wrong d || bind d",
                "parse d CREATE TABLE explained () || query DEALLOCATE wrong d || BEGIN | INSERT INTO hidden VALUES (1) | bind d | COMMIT",
                LOCAL_BLOCK + " || parse d " + COMMITTING_DO
                        + " || query ROLLBACK || query BEGIN || parse d SELECT 1 | close d || query ROLLBACK || bind d",
                "parse b BEGIN || bind b || query ROLLBACK || query " + SWAP_B + " || bind b | " + COMMITTING_DO,
                "query SET omnisql.read_level = 'local' || parse b BEGIN READ ONLY || bind b || query " + SWAP_B
                        + "; ROLLBACK || bind b | " + COMMITTING_DO,
                "query PREPARE d AS SELECT 1 INTO explained || query EXECUTE d"
            })
    void statementsDoNotEscapeTheNodesChecks(String exchanges) throws IOException, SQLException {
        for (int node : cluster.ids()) {
            try (FrameClient client = frames(node)) {
                client.exchange(new Query("TRUNCATE hidden; DROP TABLE IF EXISTS explained"));
                for (String parts : exchanges.split(" \\|\\| ", -1)) {
                    client.exchange(messages(parts).toArray(FrontendMessage[]::new));
                }
            }
            cluster.assertEqualDatabases("SELECT count(*) FROM hidden", "SELECT to_regclass('explained')");
        }
    }

    @Test
    void statementOfTheSqlCommandPrepareCanBeBound() throws IOException {
        try (FrameClient client = frames(cluster.awaitLeader())) {
            client.exchange(new Parse("other", "SHOW work_mem", List.of()), new Sync());
            client.exchange(new Query("PREPARE q AS SELECT 42"));

            assertThat(client.exchange(bind("q"), new Execute("", 0), new Sync()))
                    .contains("D[42]");
        }
    }

    /** The node changes the text of some statements. That must not turn a comment or a literal into statements. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "default_transaction_read_only = on | BEGIN --%n READ WRITE /*%n; %s --*/",
                "search_path = public | CREATE VIEW detach AS SELECT 1 -concurrently- '%n; %s --'",
                "standard_conforming_strings = off | CREATE ROLE secret PASSWORD 'a\\'; %s --'"
            })
    void rewrittenStatementStaysOneStatement(String setting, String statement) throws IOException, SQLException {
        try (FrameClient client = frames(cluster.awaitLeader())) {
            client.exchange(new Query("TRUNCATE hidden"));
            client.exchange(new Query("SET " + setting));
            client.exchange(new Query(
                    statement.formatted("ROLLBACK; BEGIN READ WRITE; INSERT INTO hidden VALUES (1); COMMIT;")));
        }
        cluster.assertEqualDatabases("SELECT count(*) FROM hidden");
    }

    /** The cursor makes the node's own BEGIN READ WRITE fail after Parse, so PostgreSQL keeps that statement. */
    @ParameterizedTest
    @ValueSource(strings = {"own", "omnisql.call"})
    void clientCannotExecuteAStatementOfTheNode(String ownStatement) throws IOException, SQLException {
        try (FrameClient client = frames(cluster.awaitLeader())) {
            client.exchange(new Query("TRUNCATE hidden"));
            client.exchange(new Parse(ownStatement, "SHOW timezone", List.of()), new Sync());
            client.exchange(new Query("DECLARE \"omnisql.call\" CURSOR WITH HOLD FOR SELECT 1"));
            client.exchange(messages("DO 'BEGIN END'").toArray(FrontendMessage[]::new));
            client.exchange(bind("omnisql.call"), new Execute("", 0), new Sync());
            client.exchange(new Query("INSERT INTO hidden VALUES (1)"));
            client.exchange(new Query("COMMIT"));
        }
        cluster.assertEqualDatabases("SELECT count(*) FROM hidden");
    }

    private static List<FrontendMessage> messages(String parts) {
        List<FrontendMessage> messages = new ArrayList<>();
        for (String part : parts.split(" \\| ", -1)) {
            String[] words = part.split(" ", 3);
            messages.addAll(
                    switch (words[0]) {
                        case "query" -> List.of(new Query(part.substring("query ".length())));
                        case "flush" -> List.of(new Flush());
                        case "parse" -> List.of(new Parse(words[1], words[2], List.of()));
                        case "close" -> List.of(new Close(Target.STATEMENT, words[1]));
                        case "bind" -> List.of(bind(words[1]), new Execute("", 0));
                        default -> List.of(new Parse("", part, List.of()), bind(""), new Execute("", 0));
                    });
        }
        if (!(messages.getLast() instanceof Query)) {
            messages.add(new Sync());
        }
        return messages;
    }

    private static Bind bind(String statement) {
        return new Bind("", statement, List.of(), List.of(), List.of());
    }

    private static FrameClient frames(int node) throws IOException {
        var address = new InetSocketAddress(
                InetAddress.getLoopbackAddress(), cluster.node(node).sqlPort());
        return FrameClient.open(address, "app", TestCluster.PASSWORD, Map.of("database", "omnisql"));
    }

    @ParameterizedTest
    @CsvSource({
        "BEGIN, COMMIT, COMMIT",
        "BEGIN READ ONLY, END, COMMIT",
        "BEGIN, ABORT, ROLLBACK",
        "SELECT 1, COMMIT, COMMIT"
    })
    void namedStatementsStillEndTransactions(String start, String end, String tag) throws IOException {
        for (int node : cluster.ids()) {
            try (FrameClient client = frames(node)) {
                client.exchange(new Query("SET omnisql.read_level = 'local'"));
                client.exchange(new Parse("end", end, List.of()), new Sync());
                for (int i = 0; i < 2; i++) {
                    client.exchange(new Query(start));

                    assertThat(client.exchange(bind("end"), new Execute("", 0), new Sync()))
                            .endsWith("C[" + tag + "] Z[IDLE]");
                }
            }
        }
    }

    @Test
    void failedDeallocateDoesNotHideAStatement() throws IOException, SQLException {
        try (FrameClient client = frames(cluster.awaitLeader())) {
            client.exchange(new Parse("r", "ROLLBACK TO s", List.of()), new Sync());
            client.exchange(new Query("DEALLOCATE wrong r"));
            client.exchange(new Query("BEGIN; INSERT INTO hidden VALUES (1); SAVEPOINT s; SELECT 1 / 0"));
            client.exchange(messages("bind r | COMMIT").toArray(FrontendMessage[]::new));
        }
        cluster.assertEqualDatabases("SELECT count(*) FROM hidden");
    }

    @Test
    void literalOfAPreparedStatementStaysALiteralOnTheLeader() throws IOException {
        try (FrameClient client = frames(cluster.awaitLeader() % 2 + 1)) {
            client.exchange(new Query("SET standard_conforming_strings = off"));
            client.exchange(new Query("PREPARE p AS SELECT 'x\\'; DROP TABLE other; --'"));
            client.exchange(new Query("BEGIN"));

            assertThat(client.exchange(new Query("EXECUTE p"))).contains("D[x'; DROP TABLE other; --]");
        }
    }
}
