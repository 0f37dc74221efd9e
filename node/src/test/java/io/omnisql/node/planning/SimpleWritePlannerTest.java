package io.omnisql.node.planning;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.apply.AppliedNode;
import io.omnisql.node.apply.Commands;
import io.omnisql.node.gateway.AppliedResult;
import io.omnisql.node.gateway.ClientFacts;
import io.omnisql.node.gateway.WriteCommand;
import io.omnisql.node.gateway.WriteCommand.WriteStatement;
import io.omnisql.node.gateway.WritePlanner.Planned;
import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.sql.ReplicatedStatement;
import io.omnisql.node.sql.ReplicatedStatement.Parameter;
import io.omnisql.node.sql.RequestId;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Plans writes with the catalog of a real PostgreSQL. */
public class SimpleWritePlannerTest {
    private static SimpleWritePlanner planner(AppliedNode node) {
        return new SimpleWritePlanner(node.postgres.instance(), node.applier()::catalogVersion);
    }

    public static Planned plan(SimpleWritePlanner planner, String sql, String... values) throws Exception {
        return plan(planner, Map.of(), sql, values);
    }

    private static Planned plan(SimpleWritePlanner planner, Map<String, String> settings, String sql, String... values)
            throws Exception {
        return plan(
                planner,
                settings,
                sql,
                Arrays.stream(values)
                        .map(value -> new Parameter(0, 0, value.getBytes(StandardCharsets.UTF_8)))
                        .toList());
    }

    private static Planned plan(
            SimpleWritePlanner planner, Map<String, String> settings, String sql, List<Parameter> parameters)
            throws Exception {
        var command = new WriteCommand(
                new ClientFacts("app", "app", new TreeMap<>(settings)),
                new RequestId(1, 1, 1),
                null,
                List.of(new WriteStatement(sql, parameters, List.of())),
                Long.MAX_VALUE);
        return planner.plan(command).toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    private static ReplicatedStatement statement(Planned planned) {
        assertThat(planned).isInstanceOf(Planned.Ready.class);
        return ((Planned.Ready) planned).statements().getFirst();
    }

    private static String value(ReplicatedStatement statement, int number) {
        byte[] value = statement.parameters().get(number - 1).value();
        return new String(Objects.requireNonNull(value), StandardCharsets.UTF_8);
    }

    /** The binary value of an array contains the object id of its elements' type, which can differ between nodes. */
    @Test
    void binaryValueOfAUserTypeNeedsATransaction() throws Exception {
        try (var node = AppliedNode.start();
                var planner = planner(node)) {
            List<Parameter> binary = List.of(new Parameter(0, 1, new byte[4]));

            assertThat(plan(planner, Map.of(), "INSERT INTO t VALUES (1, $1)", binary))
                    .isInstanceOf(Planned.Transaction.class);
        }
    }

    @Test
    void usesTablesCreatedThroughTheLog() throws Exception {
        try (var node = AppliedNode.start();
                var planner = planner(node)) {
            assertThat(plan(planner, "INSERT INTO t VALUES (1, 'a')")).isInstanceOf(Planned.Ready.class);

            node.apply(Commands.id(1).ddl("ALTER TABLE t ADD COLUMN pid int DEFAULT pg_backend_pid()"));

            assertThat(plan(planner, "INSERT INTO t VALUES (1, 'a')")).isInstanceOf(Planned.Transaction.class);
        }
    }

    /** The coordinator evaluates now() and generated UUIDs, also in defaults of omitted columns. */
    @Test
    void timeAndRandomValuesAreEvaluatedByTheCoordinator() throws Exception {
        try (var node = AppliedNode.start();
                var planner = planner(node)) {
            node.apply(Commands.id(1)
                    .ddl(
                            "CREATE TABLE made (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), n int, at timestamptz DEFAULT now(),"
                                    + " \"last \"\"Seen\" timestamp)"));
            String sql =
                    "INSERT INTO made (n, \"last \"\"Seen\") VALUES ($1, now()), ($2, CURRENT_TIMESTAMP) RETURNING id";

            ReplicatedStatement planned = statement(plan(planner, sql, "1", "2"));

            assertThat(planned.sql())
                    .isEqualTo(
                            "INSERT INTO made (n, \"last \"\"Seen\", \"id\", \"at\") VALUES ($1, $3, $4, $3), ($2, $3, $5, $3)"
                                    + " RETURNING id");
            AppliedResult result = node.apply(Commands.id(2).statement(planned));
            assertThat(AppliedNode.text(result)).contains(value(planned, 4), value(planned, 5));
            assertThat(
                            node.value(
                                    "SELECT count(*) FROM made WHERE at = \"last \"\"Seen\" AND at BETWEEN now() - interval '1 min' AND now()"))
                    .isEqualTo("2");
        }
    }

    @Test
    void relativeDateIsEvaluatedOnlyForDateColumns() throws Exception {
        try (var node = AppliedNode.start();
                var planner = planner(node)) {
            node.apply(Commands.id(1).ddl("CREATE TABLE d (k int PRIMARY KEY, v text, at date, all_days date[])"));

            assertThat(plan(planner, "INSERT INTO d (k, v) VALUES (1, 'call me now')"))
                    .isInstanceOf(Planned.Ready.class);
            assertThat(plan(planner, "INSERT INTO d (k, v) VALUES ($1, $2)", "1", "today"))
                    .isInstanceOf(Planned.Ready.class);
            for (String column : List.of("at", "all_days")) {
                assertThat(plan(planner, "UPDATE d SET " + column + " = $1 WHERE k = 1", "today"))
                        .isInstanceOf(Planned.Transaction.class);
                assertThat(plan(planner, "UPDATE d SET " + column + " = $1 WHERE k = 1", "2024-01-01"))
                        .isInstanceOf(Planned.Ready.class);
            }
        }
    }

    /** The client may call lastval(), which works only in the session that used the sequence. */
    @Test
    void sequenceValueNeedsATransactionUnlessItIsReturned() throws Exception {
        try (var node = AppliedNode.start();
                var planner = planner(node)) {
            node.apply(Commands.id(1).ddl("CREATE TABLE s (id bigserial PRIMARY KEY, v text)"));

            assertThat(plan(planner, "INSERT INTO s (v) VALUES ('a') RETURNING id"))
                    .isInstanceOf(Planned.Ready.class);
            assertThat(plan(planner, "INSERT INTO s (v) VALUES ('a') RETURNING *"))
                    .isInstanceOf(Planned.Ready.class);
            assertThat(plan(planner, "INSERT INTO s (v) VALUES ('a')")).isInstanceOf(Planned.Transaction.class);
        }
    }

    @Test
    void findsTheTableThatPostgresqlWouldFind() throws Exception {
        try (var node = AppliedNode.start();
                var planner = planner(node)) {
            node.apply(Commands.id(1).ddl("CREATE SCHEMA app"));
            node.apply(Commands.id(2).ddl("CREATE TABLE app.t (k int, v text DEFAULT random()::text)"));
            String sql = "INSERT INTO t (k) VALUES (1)";

            assertThat(plan(planner, sql)).as("$user comes first").isInstanceOf(Planned.Transaction.class);
            assertThat(plan(planner, Map.of("search_path", "public, pg_temp"), sql))
                    .isInstanceOf(Planned.Ready.class);
            assertThat(plan(planner, "INSERT INTO public.t (k) VALUES (1)")).isInstanceOf(Planned.Ready.class);
            assertThat(plan(planner, Map.of("search_path", "nowhere"), sql)).isInstanceOf(Planned.Transaction.class);
        }
    }

    /** PostgreSQL evaluates the constraints of a domain when it parses a literal of this type. */
    @Test
    void executesNoClientCode() throws Exception {
        try (var node = AppliedNode.start();
                var planner = planner(node)) {
            node.apply(Commands.id(1).ddl("CREATE SEQUENCE s"));
            node.apply(Commands.id(2)
                    .ddl("CREATE FUNCTION acts(i int) RETURNS bool LANGUAGE plpgsql AS"
                            + " $$ BEGIN PERFORM setval('public.s', 5000); RETURN true; END $$"));
            node.apply(Commands.id(3).ddl("CREATE DOMAIN trap AS int CHECK (acts(VALUE))"));
            node.apply(Commands.id(4).ddl("CREATE TABLE trapped (i int PRIMARY KEY, d trap[] DEFAULT '{1}')"));
            node.apply(
                    Commands.id(5).sql("SELECT setval('s', 1)")); // The default value was checked when it was created.

            for (String sql : List.of(
                    "INSERT INTO t VALUES (cardinality('{1}'::trap[]), 'a')",
                    "INSERT INTO t VALUES ('{1}'::trap[], 'a')",
                    "INSERT INTO trapped (i) VALUES (1)",
                    "INSERT INTO trapped VALUES (1, '{1}')")) {
                assertThat(plan(planner, sql)).as(sql).isInstanceOf(Planned.Transaction.class);
            }

            assertThat(node.value("SELECT last_value FROM s")).isEqualTo("1");
        }
    }

    /** PostgreSQL prefers a client's operator if the search path says so or if it matches the types better. */
    @Test
    void replicatedStatementsUseNoClientOperators() throws Exception {
        try (var node = AppliedNode.start();
                var planner = planner(node)) {
            String sql = "UPDATE public.t SET v = v || 'a' WHERE k = 1";
            assertThat(plan(planner, Map.of("search_path", "trap, pg_catalog"), sql))
                    .isInstanceOf(Planned.Transaction.class);
            assertThat(plan(planner, sql)).isInstanceOf(Planned.Ready.class);

            node.apply(
                    Commands.id(1)
                            .ddl(
                                    "CREATE FUNCTION joined(a text, b text) RETURNS text LANGUAGE sql AS 'SELECT random()::text'"));
            node.apply(Commands.id(2).ddl("CREATE OPERATOR || (LEFTARG = text, RIGHTARG = text, FUNCTION = joined)"));

            assertThat(plan(planner, sql)).isInstanceOf(Planned.Transaction.class);
        }
    }

    /** The lookup of a table must not wait for a client that has locked it. */
    @Test
    void lockedTableNeedsATransaction() throws Exception {
        try (var node = AppliedNode.start();
                var planner = planner(node);
                PostgresSession client = node.session("app", Map.of())) {
            node.apply(Commands.id(1).ddl("ALTER TABLE t ADD COLUMN n int DEFAULT 1"));
            client.execute("BEGIN; LOCK TABLE t");

            assertThat(plan(planner, "INSERT INTO t VALUES (1, 'a')")).isInstanceOf(Planned.Transaction.class);

            client.execute("ROLLBACK");
            assertThat(plan(planner, "INSERT INTO t VALUES (1, 'a')")).isInstanceOf(Planned.Ready.class);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE TABLE x (k int PRIMARY KEY, v text CHECK (v <> current_user))",
                "CREATE TABLE x (k int PRIMARY KEY, v text); CREATE INDEX ON x (own(v))",
                "CREATE TABLE x (k int PRIMARY KEY, v text, w text GENERATED ALWAYS AS (own(v)) STORED)",
                "CREATE TABLE x (k int PRIMARY KEY, v word)",
                "CREATE TABLE x (k int PRIMARY KEY, v text, c regclass)",
                "CREATE TABLE x (k int PRIMARY KEY, v text, c timetz)",
                "CREATE TABLE x (k int PRIMARY KEY, v text); ALTER TABLE x ENABLE ROW LEVEL SECURITY",
                "CREATE TABLE x (k int PRIMARY KEY, v text); CREATE RULE r AS ON INSERT TO x DO ALSO NOTIFY x",
                "CREATE TABLE x (k int PRIMARY KEY, v text); CREATE TABLE y () INHERITS (x)",
                "CREATE TABLE x (k int PRIMARY KEY, v text) PARTITION BY RANGE (k)",
                "CREATE VIEW x AS SELECT * FROM t",
            })
    void expressionsEvaluatedForARowMayNeedATransaction(String definition) throws Exception {
        try (var node = AppliedNode.start();
                var planner = planner(node);
                PostgresSession client = node.session("app", Map.of())) {
            client.execute("CREATE FUNCTION own(a text) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT a';"
                    + " CREATE DOMAIN word AS text CHECK (own(value) = value)");
            client.execute(definition);

            assertThat(plan(planner, "INSERT INTO x (k, v) VALUES (1, 'a')")).isInstanceOf(Planned.Transaction.class);
        }
    }

    @Test
    void changesOfOtherTablesNeedATransaction() throws Exception {
        try (var node = AppliedNode.start();
                var planner = planner(node)) {
            node.apply(
                    Commands.id(1)
                            .ddl(
                                    "CREATE TABLE kid (id int PRIMARY KEY, k int REFERENCES t ON DELETE CASCADE ON UPDATE CASCADE)"));

            assertThat(plan(planner, "DELETE FROM t WHERE k = 1")).isInstanceOf(Planned.Transaction.class);
            assertThat(plan(planner, "UPDATE t SET k = 2 WHERE k = 1")).isInstanceOf(Planned.Transaction.class);
            assertThat(plan(planner, "UPDATE t SET v = 'b' WHERE k = 1")).isInstanceOf(Planned.Ready.class);
            assertThat(plan(planner, "DELETE FROM kid WHERE id = 1")).isInstanceOf(Planned.Ready.class);
        }
    }
}
