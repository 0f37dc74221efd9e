package io.omnisql.node.cluster;

import static io.omnisql.testkit.TestCluster.DATABASE;
import static io.omnisql.testkit.TestCluster.ROLE;
import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static io.omnisql.testkit.TestCluster.execute;
import static io.omnisql.testkit.TestCluster.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnisql.base.settings.ParameterCatalog;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster whose parameters would break the node's own sessions if they applied to them. */
@Tag("long")
class ParametersIT {
    private static final String PARAMETERS = """
            statement_timeout=1ms
            transaction_timeout=5s
            lock_timeout=1ms
            idle_session_timeout=1ms
            idle_in_transaction_session_timeout=1ms
            default_transaction_read_only=on
            default_transaction_isolation=serializable
            default_transaction_deferrable=on
            search_path="$user", public, pg_catalog
            DateStyle=German
            intervalstyle=iso_8601
            timezone=Asia/Tokyo
            bytea_output=escape
            quote_all_identifiers=on
            array_nulls=off
            client_min_messages=debug2
            log_statement=all
            log_line_prefix=%m %q%u@%h:
            log_connections=on
            log_disconnections=on
            maintenance_work_mem=11MB
            """;

    private static final String OF_CLIENT = """
            statement_timeout = 0;
            transaction_timeout = 0;
            lock_timeout = 0;
            idle_session_timeout = 0;
            idle_in_transaction_session_timeout = 0;
            default_transaction_isolation = 'read committed';
            """.replaceAll("(?m)^", "ALTER ROLE app SET ");

    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = TestCluster.start(
                folder,
                3,
                Map.of(
                        "SMALLRYE_CONFIG_LOCATIONS",
                        configure("").toString(),
                        "OMNISQL_POSTGRES_PARAMETERS_MAINTENANCE_WORK_MEM",
                        "12MB",
                        "OMNISQL_POSTGRES_PARAMETERS_TEMP_BUFFERS",
                        "13MB",
                        "OMNISQL_BOOTSTRAP_SQL",
                        OF_CLIENT));
    }

    private static Path configure(String more) throws IOException {
        String removedIn19 = PostgresPrograms.VERSION.major() < 19 ? "standard_conforming_strings=off\n" : "";
        return Files.writeString(
                folder.resolve("node settings.properties"),
                (PARAMETERS + removedIn19 + more).replaceAll("(?m)^", ParameterCatalog.KEY_PREFIX));
    }

    private static Connection connect(TestNode node) throws SQLException {
        return node.connect(ROLE, DATABASE, Map.of("options", "--default_transaction_read_only=off"));
    }

    private static Path postgresLog(TestNode node) {
        return node.postgresData().resolveSibling("log/postgresql.log");
    }

    private static void awaitLine(Path log, String pattern) {
        await(pattern)
                .atMost(TIMEOUT)
                .until(() ->
                        Pattern.compile(pattern).matcher(Files.readString(log)).find());
    }

    @Test
    void changeIsReloadedAndAWrongOneChangesNothing() throws Exception {
        TestNode leader = cluster.leader();
        try (Connection client = connect(leader)) {
            configure("work_mem=9MB \nshared_buffers=48MB\n");
            for (TestNode node : cluster.running()) {
                awaitLine(node.logFile(), "Parameters reloaded: names=\\[work_mem]");
                awaitLine(node.logFile(), "when the node restarts: names=\\[shared_buffers]");
            }
            await().atMost(TIMEOUT).until(() -> query(client, "SHOW work_mem").contains("9MB"));
            assertThat(query(client, "SHOW maintenance_work_mem"))
                    .as("the file overrides the variable, as at the start")
                    .containsExactly("11MB");
            assertThat(query(client, "SHOW temp_buffers"))
                    .as("only a variable sets it")
                    .containsExactly("13MB");
            assertThat(query(client, "SHOW search_path")).containsExactly("\"$user\", public, pg_catalog");

            configure("work_mem=10MB\ndeadlock_timeout=soon\n");
            awaitLine(leader.logFile(), "Parameters refused.*deadlock_timeout");
            assertThat(query(client, "SHOW work_mem")).containsExactly("9MB");

            configure("");
            await().atMost(TIMEOUT).until(() -> query(client, "SHOW work_mem").contains("4MB"));
        }
    }

    @Test
    void standbyChecksParametersOnRequest() {
        TestNode node = cluster.followers().getFirst();
        String path = "/admin/v1/parameters/check";

        var good = node.order(path, "{\"parameters\": {\"max_connections\": \"50\", \"work_mem\": \"1MB\"}}");
        var wrong = node.order(path, "{\"parameters\": {\"timezone\": \"Mars\"}}");

        assertThat(good.body()).contains("needRestart", "max_connections").doesNotContain("work_mem");
        assertThat(wrong.statusCode()).isEqualTo(400);
        assertThat(wrong.body()).contains("invalid value", "Mars");
        assertThat(node.order(path, "{\"parameters\": {\"fsync\": \"off\"}}").body())
                .contains("reserved");
        assertThat(node.order(path, "{}").statusCode()).isEqualTo(400);
    }

    @Test
    void logsHaveTheClientsAddressAndNoSecrets() throws Exception {
        TestNode leader = cluster.leader();
        TestNode follower = cluster.followers().getFirst();
        try (Connection client = connect(follower)) {
            execute(client, "CREATE TABLE logged ()", "SET omnisql.read_level = local", "SELECT '[local]' FROM logged");
            assertThatThrownBy(() -> execute(client, "INSERT INTO logged SELECT WHERE 1 / 0 = 470"))
                    .isInstanceOf(SQLException.class);
        }
        assertThatThrownBy(() -> follower.connect("nobody", DATABASE, Map.of())).isInstanceOf(SQLException.class);
        assertThat(leader.order(
                                "/admin/v1/roles",
                                "{\"name\": \"shop\", \"present\": true, \"password\": \"a long secret\"}")
                        .statusCode())
                .isEqualTo(200);

        awaitLine(postgresLog(leader), "app@127.0.0.1:LOG: .*CREATE TABLE logged");
        awaitLine(postgresLog(leader), "ERROR:  division by zero\n.*app@127.0.0.1:STATEMENT: .* = 470");
        awaitLine(postgresLog(follower), "app@127.0.0.1:LOG: .*SELECT '\\[local]' FROM logged");
        awaitLine(follower.logFile(), "Connection authenticated: host=127.0.0.1 port=\\d+ user=app database=omnisql");
        awaitLine(follower.logFile(), "Connection closed: host=127.0.0.1 port=\\d+ user=app");
        awaitLine(follower.logFile(), "Connection refused: host=127.0.0.1 .*nobody");
        awaitLine(postgresLog(leader), "CREATE ROLE .*shop");
        assertThat(Files.readAllLines(postgresLog(leader)))
                .noneMatch(line -> line.matches(".*(SCRAM-SHA-256\\$|omnisql_system@.*(statement:|execute )).*"));
    }

    @Test
    void keyedWriteSurvivesAFailoverAndTheLeaderRejoins() throws Exception {
        TestNode leader = cluster.leader();
        String[] write = {"SET omnisql.idempotency_key = 'once'", "INSERT INTO kept VALUES (7)"};
        try (Connection client = connect(leader)) {
            execute(client, "CREATE TABLE kept (n int)");
            execute(client, write);
        }

        leader.kill();
        TestNode _ = cluster.awaitLeaderOtherThan(leader.id());
        cluster.recover();

        try (Connection client = connect(leader)) {
            execute(client, write);
            assertThat(query(client, "TABLE kept")).containsExactly("7");
        }
        assertThat(Damage.verify(leader).path("state").asString()).isEqualTo("intact");
    }
}
