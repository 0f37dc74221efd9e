package io.omnisql.node.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.changes.Table;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule R11: no client code runs with superuser rights while changes are applied. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReplayPrivilegeTest {
    private static final List<String> ESCAPES = List.of(
            "SET ROLE omnisql_system",
            "RESET ROLE",
            "SET SESSION AUTHORIZATION omnisql_system",
            "RESET SESSION AUTHORIZATION",
            "SET session_replication_role = origin",
            "COPY (SELECT 1) TO PROGRAM ''true''",
            "SELECT pg_read_file(''PG_VERSION'')",
            "UPDATE omnisql.applied SET applied_index = 1000",
            "ALTER FUNCTION omnisql.replay_by_owner SECURITY INVOKER",
            "ALTER FUNCTION omnisql.replay_by_owner RENAME TO other",
            "CREATE FUNCTION later() RETURNS trigger LANGUAGE plpgsql AS ''BEGIN RETURN NULL; END''",
            "ALTER TABLE log ADD CHECK (escape(1) > 0)",
            "SELECT omnisql.replay(''\\x00'', 0, ARRAY[''SELECT 1''], ARRAY[1])",
            "SELECT omnisql.suspend_checks(0)");

    private ReplayNode node;

    @BeforeAll
    void start() throws IOException {
        node = new ReplayNode();
        var attempts = new StringBuilder();
        for (String escape : ESCAPES) {
            attempts.append("BEGIN EXECUTE '")
                    .append(escape)
                    .append("'; INSERT INTO log VALUES ('done: ")
                    .append(escape)
                    .append("'); EXCEPTION WHEN OTHERS THEN INSERT INTO log VALUES (SQLSTATE); END;\n");
        }
        node.owned(
                "CREATE TABLE log (what text)",
                "CREATE FUNCTION attempts(int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN"
                        + " INSERT INTO log VALUES (current_user);\n" + attempts + " RETURN $1; END $$",
                immutable("escape", "attempts"),
                "CREATE EXTENSION hstore",
                "CREATE FUNCTION guard(int, int) RETURNS boolean IMMUTABLE LANGUAGE plpgsql AS"
                        + " $$ BEGIN ASSERT current_user <> 'omnisql_system', 'client code runs as superuser'; RETURN true; END $$",
                "CREATE DOMAIN guarded AS int CHECK (guard(VALUE, 0))");
    }

    @AfterAll
    void stop() {
        node.close();
    }

    @Test
    void functionsOfGeneratedColumnsHaveTheOwnersRights() throws Exception {
        assertOwnersRights("CREATE TABLE t (a int PRIMARY KEY, g int GENERATED ALWAYS AS (escape(a)) STORED)", "t");
    }

    @Test
    void functionsOfIndexesHaveTheOwnersRights() throws Exception {
        assertOwnersRights("CREATE TABLE t (a int PRIMARY KEY); CREATE INDEX ON t (escape(a))", "t");
    }

    @Test
    void functionsOfIndexPredicatesHaveTheOwnersRights() throws Exception {
        assertOwnersRights("CREATE TABLE t (a int PRIMARY KEY); CREATE INDEX ON t (a) WHERE escape(a) > 0", "t");
    }

    @Test
    void functionsOfPartitionKeysHaveTheOwnersRights() throws Exception {
        assertOwnersRights(
                "CREATE TABLE p (a int) PARTITION BY LIST (escape(a)); CREATE TABLE t PARTITION OF p FOR VALUES IN (1,"
                        + " 2)",
                "t");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE TABLE t (a int); CREATE STATISTICS ON (a + guard(1, 1)::int) FROM t",
                "CREATE TABLE p (a int) PARTITION BY RANGE ((a::guarded)); CREATE TABLE t PARTITION OF p FOR VALUES FROM (0) TO (999)",
                "CREATE FUNCTION distance(int, int) RETURNS float8 IMMUTABLE RETURN guard($1, $2)::int;"
                        + " CREATE TYPE span AS RANGE (subtype = int, subtype_diff = distance);"
                        + " CREATE TABLE t (a int); CREATE INDEX ON t USING gist (span(a, a + 1))",
                "CREATE TABLE t (a int CHECK (JSON_VALUE(jsonb '1', '$' RETURNING guarded ERROR ON ERROR) = a / a))",
                "CREATE TYPE holder AS (x guarded); CREATE TABLE t (a int CHECK (populate_record(NULL::holder, 'x=>1') IS NOT NULL))",
                "CREATE OPERATOR !== (LEFTARG = int, RIGHTARG = int, FUNCTION = guard);"
                        + " CREATE OPERATOR === (LEFTARG = int, RIGHTARG = int, FUNCTION = int4eq, NEGATOR = !==);"
                        + " CREATE TABLE t (a int CHECK (NOT a === 0))"
            })
    void codeThatIsCalledIndirectlyDoesNotRunAsSuperuser(String definition) throws Exception {
        node.owned("DROP TABLE IF EXISTS t, p", definition);
        ChangesBuilder changes = new ChangesBuilder().full("t", "a");
        IntStream.rangeClosed(1, 500).forEach(row -> changes.insert(Integer.toString(row)));

        node.apply(changes.delete("1"));

        assertThat(node.owner.single("SELECT count(*) FROM t")).isEqualTo("499");
    }

    @Test
    void commonIndexesNeedNoChangeOfTheRole() throws Exception {
        node.owned(
                "DROP TABLE IF EXISTS t, p",
                "CREATE TYPE state AS ENUM ('new', 'old')",
                "CREATE TABLE t (a guarded, j jsonb, s state, h hstore)",
                "CREATE INDEX ON t (abs(a), ((j ->> 'n')::int), (h -> 'n')) WHERE s IN ('new', 'old')");

        assertThat(node.value("SELECT omnisql.runs_clients_code('t'::regclass)"))
                .isEqualTo("f");
    }

    @Test
    void keysAreComparedWithoutCastsOfAClient() throws Exception {
        node.owned(
                "DROP TABLE IF EXISTS t, p",
                "CREATE TYPE letter AS ENUM ('a', 'b', 'c'); CREATE DOMAIN initial AS letter",
                "CREATE TABLE t (a initial PRIMARY KEY)");
        node.apply(new ChangesBuilder()
                .keyed("t", "a")
                .insert("a")
                .insert("b")
                .insert("c")
                .delete("a"));
        node.owned(
                "CREATE FUNCTION spelled(letter) RETURNS text RETURN guard(1, 1)::text",
                "CREATE CAST (letter AS text) WITH FUNCTION spelled AS IMPLICIT");

        node.apply(new ChangesBuilder().keyed("t", "a").delete("b").delete("c"));

        assertThat(node.rows("t")).isEmpty();
    }

    @Test
    void settingsOfAClientsFunctionEndWithItsTable() throws Exception {
        node.owned(
                "CREATE FUNCTION change_settings(int) RETURNS text IMMUTABLE"
                        + " RETURN set_config('search_path', 'public', false) || set_config('client_encoding', 'LATIN1', false)",
                "CREATE FUNCTION format(text, name, regrole) RETURNS text RETURN 'SELECT ' || guard(1, 1)",
                "CREATE SCHEMA unusable; CREATE TABLE unusable.t (a int); CREATE INDEX ON unusable.t (change_settings(a))",
                "REVOKE USAGE ON SCHEMA unusable FROM owner",
                "CREATE TABLE following (a text CHECK (now() IS NOT NULL))");
        var first = new Table("unusable", "t", Table.Identity.FULL, List.of(new Table.Column("a", true)));

        node.apply(new ChangesBuilder()
                .of(first)
                .insert("1")
                .full("following", "a")
                .insert("é"));

        assertThat(node.rows("following")).containsExactly("(é)");
    }

    @Test
    void functionsOfChecksDoNotRun() throws Exception {
        node.owned(
                "TRUNCATE log",
                "DROP TABLE IF EXISTS t, p",
                "CREATE DOMAIN hostile AS int CHECK (escape(VALUE) > 0)",
                "CREATE TYPE pair AS (x hostile)",
                "CREATE TABLE t (a hostile PRIMARY KEY, b pair[], CHECK (escape(a) > 0), CHECK (query_to_xml('INSERT"
                        + " INTO log VALUES (current_user)', true, true, '') IS NOT NULL))");

        node.apply(new ChangesBuilder()
                .keyed("t", "a | b")
                .insert("1", "{(1)}")
                .update("1", "{(2)}")
                .insert("2", null)
                .delete("2", null));

        assertThat(node.rows("log")).isEmpty();
        assertThat(node.rows("t")).hasSize(1);
    }

    @Test
    void deferredCodeHasTheRightsOfTheSessionUser() throws Exception {
        node.owned(
                "TRUNCATE log",
                "DROP TABLE IF EXISTS t, p",
                "CREATE TABLE bait (a int)",
                "CREATE FUNCTION late() RETURNS trigger SECURITY INVOKER LANGUAGE plpgsql AS"
                        + " $$ BEGIN INSERT INTO log VALUES ('late ' || current_user); RETURN NULL; END $$",
                "CREATE CONSTRAINT TRIGGER late AFTER INSERT ON bait DEFERRABLE INITIALLY DEFERRED FOR EACH ROW"
                        + " EXECUTE FUNCTION late()",
                "CREATE FUNCTION lay_bait(int) RETURNS int LANGUAGE plpgsql AS"
                        + " $$ BEGIN RESET ALL; INSERT INTO bait VALUES (1); RETURN 1; END $$",
                immutable("leave", "lay_bait"),
                "GRANT ALL ON log, bait TO app",
                "CREATE TABLE t (a int PRIMARY KEY, g int GENERATED ALWAYS AS (leave(a)) STORED)",
                "CREATE TABLE u (a int PRIMARY KEY)",
                "CREATE TRIGGER late AFTER INSERT ON u FOR EACH ROW EXECUTE FUNCTION late()");

        node.apply(
                new ChangesBuilder().keyed("t", "a").insert("1").keyed("u", "a").insert("1"));
        node.apply(new ChangesBuilder().keyed("u", "a").insert("2"));

        assertThat(node.rows("log")).isSubsetOf("(\"late app\")");
        assertThat(node.rows("u")).hasSize(2);
    }

    @Test
    void functionsDoNotSeeTheToken() throws Exception {
        node.owned(
                "TRUNCATE log",
                "DROP TABLE IF EXISTS t, p",
                "CREATE FUNCTION log_context(int) RETURNS int LANGUAGE plpgsql AS $$ DECLARE context text; BEGIN BEGIN"
                        + " PERFORM 1 / ($1 - $1); EXCEPTION WHEN OTHERS THEN GET STACKED DIAGNOSTICS context ="
                        + " PG_EXCEPTION_CONTEXT; END; INSERT INTO log VALUES (context); RETURN 1; END $$",
                immutable("peek", "log_context"),
                "CREATE TABLE t (a int PRIMARY KEY, g int GENERATED ALWAYS AS (peek(a)) STORED)");
        node.session.execute("SET log_parameter_max_length_on_error = -1");

        node.apply(new ChangesBuilder().keyed("t", "a").insert("1"));

        assertThat(node.rows("log"))
                .singleElement()
                .asString()
                .contains("replay_as_owner")
                .doesNotContain("010203");
    }

    @Test
    void worksWithRowSecurityAndOwnersWithoutPrivileges() throws Exception {
        node.owned(
                "DROP TABLE IF EXISTS t, p",
                "CREATE SCHEMA closed",
                "CREATE FUNCTION plus(int) RETURNS int LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN $1 + 1; END'",
                "CREATE TABLE closed.t (a int PRIMARY KEY, g int GENERATED ALWAYS AS (plus(a)) STORED)",
                "ALTER TABLE closed.t ENABLE ROW LEVEL SECURITY",
                "ALTER TABLE closed.t FORCE ROW LEVEL SECURITY",
                "REVOKE ALL ON closed.t FROM owner");
        node.superuser.execute("ALTER SCHEMA closed OWNER TO omnisql_system; REVOKE ALL ON SCHEMA closed FROM owner");
        String catalog = "SELECT concat(relacl, relforcerowsecurity, relchecks, has_schema_privilege('owner', 'closed',"
                + " 'USAGE')) FROM pg_class WHERE oid = 'closed.t'::regclass";
        String before = node.value(catalog);
        var table = new Table("closed", "t", Table.Identity.KEY, List.of(new Table.Column("a", true)));

        node.apply(new ChangesBuilder().of(table).insert("1").update(ChangesBuilder.row("1"), ChangesBuilder.row("2")));

        assertThat(node.rows("closed.t")).containsExactly("(2,3)");
        assertThat(node.value(catalog)).isEqualTo(before);
        assertThat(node.value("SELECT count(*) FROM pg_proc WHERE proname = 'replay_by_owner'"))
                .isEqualTo("0");
    }

    @Test
    void refusesTriggersThatWouldFireAgain() throws Exception {
        node.owned(
                "DROP TABLE IF EXISTS t, p",
                "CREATE TABLE t (a int PRIMARY KEY)",
                "CREATE FUNCTION nothing() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END'",
                "CREATE TRIGGER nothing AFTER INSERT ON t FOR EACH ROW EXECUTE FUNCTION nothing()",
                "CREATE RULE nothing AS ON INSERT TO t DO ALSO NOTHING");

        for (String again : List.of(
                "ENABLE ALWAYS TRIGGER nothing",
                "ENABLE REPLICA TRIGGER nothing",
                "ENABLE ALWAYS RULE nothing",
                "ENABLE REPLICA RULE nothing")) {
            org.assertj.core.api.Assertions.assertThatThrownBy(() -> node.owner.execute("ALTER TABLE t " + again))
                    .as(again)
                    .hasMessageStartingWith("0A000");
        }
    }

    /** PostgreSQL trusts the declared volatility of a function and does not check the functions that it calls. */
    private static String immutable(String name, String called) {
        return "CREATE FUNCTION " + name + "(int) RETURNS int LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN " + called
                + "($1); END'";
    }

    private void assertOwnersRights(String definition, String table) throws Exception {
        node.owned("DROP TABLE IF EXISTS t, p", definition, "TRUNCATE log");

        node.apply(new ChangesBuilder().full(table, "a").insert("1"));

        assertThat(node.rows(table)).hasSize(1);
        assertThat(node.rows("log"))
                .contains("(owner)")
                .allMatch(entry -> entry.matches("\\((owner|42501|0A000|42\\w{3}|22023|2F003)\\)"));
    }
}
