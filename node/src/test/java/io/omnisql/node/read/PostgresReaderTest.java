package io.omnisql.node.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.apply.AppliedNode;
import io.omnisql.node.apply.Commands;
import io.omnisql.node.gateway.SqlReader;
import io.omnisql.node.gateway.SqlReader.Reading;
import io.omnisql.node.gateway.StatementResult;
import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.settings.Limits;
import io.omnisql.node.sql.ReplicatedStatement;
import io.omnisql.node.sql.ReplicatedStatement.Grouping;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PostgresReaderTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private static List<StatementResult> read(PostgresReader reader, Map<String, String> settings, String... sql)
            throws Exception {
        List<ReplicatedStatement> statements = Stream.of(sql)
                .map(text -> new ReplicatedStatement(text, Grouping.SHARED, List.of(), List.of()))
                .toList();
        return reader.read(new Reading("app", "app", settings, statements))
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS);
    }

    private static PostgresReader reader(AppliedNode node) {
        return reader(node, TIMEOUT);
    }

    private static PostgresReader reader(AppliedNode node, Duration timeout) {
        return new PostgresReader(
                node.postgres.instance(),
                node.appliedIndex,
                node.applier()::catalogVersion,
                Limits.defaults(),
                timeout);
    }

    @Test
    void readsWithTheClientsSettingsAndResetsThem() throws Exception {
        try (var node = AppliedNode.start();
                var reader = reader(node)) {
            node.apply(Commands.id(1).sql("INSERT INTO t VALUES (1, 'one')"));

            List<StatementResult> results = read(
                    reader, Map.of("timezone", "Asia/Tokyo"), "SELECT v FROM t", "SELECT current_setting('timezone')");
            List<StatementResult> after = read(reader, Map.of(), "SELECT current_setting('timezone') || session_user");

            assertThat(text(results.getFirst())).startsWith("T").contains("one", "SELECT 1");
            assertThat(text(results.getLast())).contains("Asia/Tokyo");
            assertThat(text(after.getFirst())).contains("UTCapp");
        }
    }

    @Test
    void refusesToWrite() throws Exception {
        try (var node = AppliedNode.start();
                var reader = reader(node)) {
            List<StatementResult> write =
                    read(reader, Map.of(), "SELECT 1", "INSERT INTO t VALUES (1, 'a')", "SELECT 2");
            List<StatementResult> escape = read(reader, Map.of(), "SET TRANSACTION READ WRITE");

            assertThat(write).hasSize(2);
            assertThat(write.getLast().sqlState()).isEqualTo("25006");
            assertThat(escape.getFirst().sqlState()).isEqualTo("25001");
            assertThat(node.value("SELECT count(*) FROM t")).isEqualTo("0");
        }
    }

    @Test
    void cancelsSlowAndTooLargeReads() throws Exception {
        try (var node = AppliedNode.start();
                var reader = reader(node)) {
            List<StatementResult> slow = read(reader, Map.of(), "SELECT pg_sleep(60)");
            List<StatementResult> large =
                    read(reader, Map.of(), "SELECT repeat('x', 1000) FROM generate_series(1, 100000)");
            List<StatementResult> after = read(reader, Map.of(), "SELECT 7");

            assertThat(slow.getFirst().sqlState()).isEqualTo("57014");
            assertThat(large.getFirst().sqlState()).isEqualTo("54000");
            assertThat(text(after.getFirst())).contains("7");
        }
    }

    /** Several large results at once could exceed a small heap. */
    @Test
    void onlyLargeResultsWaitForMemory() throws Exception {
        String large = "SELECT repeat('x', 2000000)";
        var memory = new ResultMemory(16 << 20, 16 << 20);
        try (var node = AppliedNode.start();
                var reader = new PostgresReader(
                        node.postgres.instance(),
                        node.appliedIndex,
                        node.applier()::catalogVersion,
                        Limits.defaults(),
                        TIMEOUT,
                        memory)) {
            try (var other = memory.claim(System.nanoTime() + TIMEOUT.toNanos())) {
                assertThat(other.covers(1 << 20)).isTrue();

                assertThat(read(reader, Map.of(), large).getFirst().sqlState()).isEqualTo("53200");
                assertThat(text(read(reader, Map.of(), "SELECT 7").getFirst())).contains("7");
            }
            for (int i = 0; i < 3; i++) {
                assertThat(read(reader, Map.of(), large).getFirst().sqlState()).isNull();
            }
        }
    }

    /** Memory was once reserved for any size in a message header. */
    @Test
    void tooLargeRowIsRefusedImmediately() throws Exception {
        try (var node = AppliedNode.start();
                var reader = reader(node, Duration.ofSeconds(25))) {
            List<StatementResult> results =
                    read(reader, Map.of(), "SELECT 1", "SELECT repeat('x', 100000000)", "SELECT 2");

            assertThat(results).hasSize(2);
            assertThat(results.getLast().sqlState()).isEqualTo("54000");
        }
    }

    @Test
    void neverReadsAnOlderStateAfterACrashOfPostgres() throws Exception {
        try (var node = AppliedNode.start();
                var reader = reader(node)) {
            read(reader, Map.of(), "SELECT 1");
            for (int i = 1; i <= 300; i++) {
                node.decide(Commands.id(i).sql("INSERT INTO t VALUES ($1, 'a')", Integer.toString(i)));
            }
            node.awaitAll();
            node.postgres.kill();
            node.postgres.instance().awaitReady(Duration.ofSeconds(30));

            String answer = "";
            while (!answer.contains("SELECT 1")) {
                answer = text(read(reader, Map.of(), "SELECT count(*) FROM t").getFirst());
            }

            assertThat(answer).contains("300");
        }
    }

    private static StatementResult whoReads(SqlReader reader, String sessionUser, String role) throws Exception {
        var request = new ReplicatedStatement("SELECT current_user", Grouping.SHARED, List.of(), List.of());
        return reader.read(new Reading(sessionUser, role, Map.of(), List.of(request)))
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS)
                .getFirst();
    }

    @Test
    void clientsNeverReadAsSuperuser() throws Exception {
        try (var node = AppliedNode.start();
                var reader = reader(node)) {
            // given two superusers, each with an idle session
            String system = node.postgres.instance().superuser();
            try (PostgresSession session = node.postgres.session("omnisql")) {
                session.execute("CREATE ROLE operator LOGIN SUPERUSER");
            }
            assertThat(text(whoReads(reader, system, system))).contains(system);
            assertThat(text(whoReads(reader, "operator", "operator"))).contains("operator");

            // then
            SqlReader forClients = reader.forClients();
            for (String[] roles :
                    new String[][] {{system, system}, {system, "app"}, {"app", system}, {"operator", "app"}}) {
                assertThat(whoReads(forClients, roles[0], roles[1]).sqlState())
                        .as("session of %s, role %s", roles[0], roles[1])
                        .isEqualTo("42501");
            }
            assertThat(whoReads(forClients, "operator", "operator").sqlState())
                    .as("a new session")
                    .isEqualTo("42501");
            assertThat(text(whoReads(forClients, "app", "app"))).contains("app");
        }
    }

    private static String text(StatementResult result) {
        return new String(result.wire(), StandardCharsets.UTF_8);
    }
}
