package io.omnisql.node.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.gateway.WritePlanner.Planned;
import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.planning.SimpleWritePlanner;
import io.omnisql.node.planning.SimpleWritePlannerTest;
import io.omnisql.node.postgres.TestPostgres;
import io.omnisql.node.sql.ReplicatedStatement;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Statements whose execution on several nodes could give different results. The classifier must send them to one node
 * as a transaction. All other writes must give equal results on two databases with equal content but different history.
 */
class DeterminismTest {
    private static final List<TestPostgres> servers = new ArrayList<>();
    private static final List<PostgresSession> databases = new ArrayList<>();
    private static @Nullable SimpleWritePlanner planner;

    @BeforeAll
    static void createTwoDatabasesWithEqualContentAndDifferentHistory() throws IOException {
        for (int i = 0; i < 2; i++) {
            TestPostgres server = TestPostgres.start();
            servers.add(server);
            DatabaseBootstrap.prepare(server.instance());
            PostgresSession session = server.session(DatabaseBootstrap.DATABASE);
            databases.add(session);
            session.execute("CREATE ROLE app");
            session.execute(text("determinism-schema.sql"));
            session.execute("SET session_replication_role = replica; UPDATE stamped SET at = '2024-01-01';"
                    + " RESET session_replication_role");
        }
        // The second database has moved rows and was vacuumed and analysed.
        PostgresSession second = databases.get(1);
        for (String table : List.of("acc", "plain", "pair", "keyed", "raw")) {
            second.execute("BEGIN; DELETE FROM " + table + "; ROLLBACK");
            second.execute("BEGIN; CREATE TEMP TABLE moved ON COMMIT DROP AS SELECT * FROM " + table
                    + "; ALTER TABLE " + table + " DISABLE TRIGGER ALL; DELETE FROM " + table + "; INSERT INTO " + table
                    + " SELECT * FROM moved ORDER BY md5(moved::text); ALTER TABLE " + table
                    + " ENABLE TRIGGER ALL; COMMIT");
            second.execute("VACUUM ANALYZE " + table);
        }
        planner = new SimpleWritePlanner(servers.getFirst().instance(), () -> 1);
    }

    @AfterAll
    static void stop() {
        if (planner != null) {
            planner.close();
        }
        databases.forEach(PostgresSession::close);
        servers.forEach(TestPostgres::close);
    }

    static Stream<Arguments> table() throws IOException {
        return text("determinism.txt")
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split("\\|", 3))
                .map(parts -> Arguments.of(parts[0].strip(), parts[1].strip(), parts[2].strip()));
    }

    @Tag("reference-defect-13")
    @ParameterizedTest(name = "{0}: {1}: {2}")
    @MethodSource("table")
    void runsAsATransactionOrGivesBothDatabasesTheSameContent(String hazard, String expected, String sql)
            throws Exception {
        Planned planned = SimpleWritePlannerTest.plan(Objects.requireNonNull(planner), sql);

        assertThat(planned)
                .isInstanceOf(expected.equals("STATEMENT") ? Planned.Ready.class : Planned.Transaction.class);
        if (planned instanceof Planned.Ready(List<ReplicatedStatement> statements)) {
            assertThat(contentAfter(databases.get(1), statements.getFirst()))
                    .isEqualTo(contentAfter(databases.get(0), statements.getFirst()));
        }
    }

    /** Returns the content of all tables after the statement, and rolls it back. */
    private static List<String> contentAfter(PostgresSession session, ReplicatedStatement statement)
            throws IOException {
        List<String> content = new ArrayList<>();
        String[] values = statement.parameters().stream()
                .map(parameter -> new String(Objects.requireNonNull(parameter.value()), StandardCharsets.UTF_8))
                .toArray(String[]::new);
        session.execute("BEGIN");
        try {
            for (@Nullable String[] row : session.rows(statement.sql(), values)) {
                content.add("returned " + String.join(",", row));
            }
            for (@Nullable
            String[] table : session.rows(
                    "SELECT format('%I', relname) FROM pg_class WHERE relkind = 'r' AND relnamespace = 'public'::regnamespace ORDER BY 1")) {
                for (@Nullable String[] row : session.rows("SELECT t::text FROM " + table[0] + " t ORDER BY 1")) {
                    content.add(table[0] + row[0]);
                }
            }
        } finally {
            session.execute("ROLLBACK");
            // Sequences are not rolled back, but both databases use the same number of values.
        }
        return content;
    }

    private static String text(String resource) throws IOException {
        try (InputStream in = Objects.requireNonNull(DeterminismTest.class.getResourceAsStream(resource), resource)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
