package io.omnisql.node.replay;

import static io.omnisql.node.replay.ChangesBuilder.UNCHANGED;
import static io.omnisql.node.replay.ChangesBuilder.row;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.node.changes.Table;
import io.omnisql.node.changes.Table.Column;
import io.omnisql.node.changes.Table.Identity;
import io.omnisql.node.pgclient.PostgresError;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ChangeReplayerTest {
    private ReplayNode node;

    @BeforeAll
    void start() throws IOException {
        node = new ReplayNode();
    }

    @AfterAll
    void stop() {
        node.close();
    }

    @BeforeEach
    void empty() throws IOException {
        node.owned("DROP OWNED BY owner CASCADE");
        node.superuser.execute("GRANT ALL ON SCHEMA public TO owner; GRANT CREATE ON DATABASE omnisql TO owner");
    }

    @Test
    void findsRowsByTheirKey() throws Exception {
        node.owned("CREATE TABLE t (a int, b text, v text, PRIMARY KEY (a, b))");

        node.apply(
                new ChangesBuilder()
                        .keyed("t", "a, b | v")
                        .insert("1", "x", "one")
                        .insert("2", "it's \\ \"", "two")
                        .insert("3", "", null)
                        .update("2", "it's \\ \"", "TWO"),
                new ChangesBuilder()
                        .keyed("t", "a, b | v")
                        .delete("1", "x", UNCHANGED)
                        .update(row("3", "", UNCHANGED), row("4", "z", "moved")));

        assertThat(node.rows("t")).containsExactly("(2,\"it's \\\\ \"\"\",TWO)", "(4,z,moved)");
    }

    @Test
    void convertsValuesOfAnyType() throws Exception {
        node.owned(
                "CREATE TYPE mood AS ENUM ('so so', 'good')",
                "CREATE DOMAIN positive AS int CHECK (VALUE > 0)",
                "CREATE TYPE pair AS (x positive, y text)",
                "CREATE FUNCTION wrong(text) RETURNS mood LANGUAGE sql AS $$ SELECT 'good'::mood $$",
                "CREATE CAST (text AS mood) WITH FUNCTION wrong(text) AS ASSIGNMENT",
                "CREATE TABLE t (m mood PRIMARY KEY, p pair, a pair[], d positive, j json, c char(3), v varchar(2), i"
                        + " interval, b bytea, n numeric(5,2), r int4range, s timestamptz, x bit(3), q \"char\", z"
                        + " money)");
        String columns = "m | p, a, d, j, c, v, i, b, n, r, s, x, q, z";
        String[] values = {
            "so so",
            "(1,\"a,b\")",
            "{\"(1,)\",NULL}",
            "5",
            " {\"a\" : 1}",
            "a  ",
            "ab",
            "1 mon -02:00:00",
            "\\x00ff",
            "1.50",
            "[1,5)",
            "2020-06-01 10:00:00+00",
            "101",
            "x",
            "$1.20"
        };
        String[] changed = values.clone();
        changed[2] = "{}";
        changed[5] = "b  ";

        node.apply(new ChangesBuilder().keyed("t", columns).insert(values));
        String inserted = node.value("SELECT concat_ws('|', m, p, a, d, j, c, v, i, b, n, r, x, q, z) FROM t");
        node.apply(new ChangesBuilder().keyed("t", columns).update(changed));

        assertThat(inserted)
                .isEqualTo("so so|(1,\"a,b\")|{\"(1,)\",NULL}|5| {\"a\" : 1}|a  |ab|1 mon -02:00:00|\\x00ff|1.50|[1,5)"
                        + "|101|x|$1.20");
        assertThat(node.value("SELECT a, c, p FROM t")).isEqualTo("{},b  ,(1,\"a,b\")");
    }

    @Test
    void quotesEveryName() throws Exception {
        String name = "we\"ird '; DROP TABLE x; --";
        String quoted = "\"we\"\"ird '; DROP TABLE x; --\"";
        node.owned(
                "CREATE SCHEMA " + quoted,
                "CREATE TABLE " + quoted + "." + quoted + " (" + quoted + " int PRIMARY KEY, \"select\" text)");
        var table = new Table(name, name, Identity.KEY, List.of(new Column(name, true), new Column("select", false)));

        node.apply(new ChangesBuilder()
                .of(table)
                .insert("1", "a")
                .update("1", "b")
                .insert("2", "c")
                .delete("2", null));

        assertThat(node.rows(quoted + "." + quoted)).containsExactly("(1,b)");
    }

    @Test
    void changesExactlyOneOfSeveralEqualRows() throws Exception {
        node.owned(
                "CREATE TYPE pair AS (x int, y int)",
                "CREATE TABLE t (a int, j json, p pair, v text)",
                "ALTER TABLE t REPLICA IDENTITY FULL",
                "CREATE INDEX ON t (a)",
                "INSERT INTO t SELECT 1, '{\"a\": 1}', NULL, '' FROM generate_series(1, 3)",
                "INSERT INTO t VALUES (1, '{\"a\":1}', NULL, ''), (1, '{\"a\": 1}', (NULL, NULL), ''), (NULL, NULL,"
                        + " NULL, NULL)");

        node.apply(new ChangesBuilder()
                .full("t", "a, j, p, v")
                .delete("1", "{\"a\": 1}", null, "")
                .update(row("1", "{\"a\": 1}", null, ""), row("1", UNCHANGED, null, "changed"))
                .update(row(null, null, null, null), row("0", null, null, null))
                .update(row("0", null, null, null), row("0", null, null, null)));

        assertThat(node.rows("t"))
                .containsExactlyInAnyOrder(
                        "(1,\"{\"\"a\"\": 1}\",,\"\")",
                        "(1,\"{\"\"a\"\":1}\",,\"\")",
                        "(1,\"{\"\"a\"\": 1}\",\"(,)\",\"\")",
                        "(1,\"{\"\"a\"\": 1}\",,changed)",
                        "(0,,,)");
    }

    /** With a scan for each row, the test would take minutes. */
    @Test
    @Timeout(60)
    void changesManyRowsWithoutAKeyInFewScans() throws Exception {
        int count = 20_000;
        node.owned(
                "CREATE TABLE t (a int, b text)",
                "INSERT INTO t SELECT i / 2, NULL FROM generate_series(0, " + (count - 1) + ") i");
        var changes = new ChangesBuilder().full("t", "a, b");
        for (int i = count - 1;
                i >= 0;
                i--) { // Starts with the last row, so that a scan for each row would be slowest.
            String a = Integer.toString(i / 2);
            changes.update(row(a, null), row(a, "x" + i));
        }
        for (int i = 1; i < count; i++) {
            changes.delete(Integer.toString(i / 2), "x" + i);
        }

        node.apply(changes);

        assertThat(node.rows("t")).containsExactly("(0,x0)");
    }

    /** An index that does not tell the rows apart leads to a search for each row. */
    @Test
    void searchesRowsWithoutAKeyByTheirShortValues() throws Exception {
        int count = 100;
        String text = "long ".repeat(1000);
        node.owned(
                "CREATE TABLE t (body xml, kind int, number int)",
                "ALTER TABLE t ALTER body SET STORAGE EXTERNAL",
                "CREATE INDEX ON t (kind)",
                "INSERT INTO t SELECT '" + text + "', 1, i FROM generate_series(1, " + count + ") i");
        var changes = new ChangesBuilder().full("t", "body, kind, number");
        for (int i = count; i > 1; i--) {
            changes.delete(text, "1", Integer.toString(i));
        }

        node.apply(changes);

        assertThat(node.value("SELECT number FROM t")).isEqualTo("1");
        assertThat(node.largeValuesRead("t")).isBetween(count - 1L, 4L * count);
    }

    @Test
    void doesNotReadTextsOfAnotherLength() throws Exception {
        int count = 100;
        node.owned(
                "CREATE TABLE t (body text, kind int)",
                "ALTER TABLE t ALTER body SET STORAGE EXTERNAL",
                "CREATE INDEX ON t (kind)",
                "INSERT INTO t SELECT repeat('x', 5000 + i), 1 FROM generate_series(1, " + count + ") i");
        var changes = new ChangesBuilder().full("t", "body, kind");
        for (int i = count; i > 1; i--) {
            changes.delete("x".repeat(5000 + i), "1");
        }

        node.apply(changes);

        assertThat(node.value("SELECT octet_length(body) FROM t")).isEqualTo("5001");
        assertThat(node.largeValuesRead("t")).isBetween(count - 1L, 4L * count);
    }

    @Test
    void acceptsSwappedUniqueValues() throws Exception {
        node.owned(
                "CREATE TABLE t (a int PRIMARY KEY, b int UNIQUE DEFERRABLE)", "INSERT INTO t VALUES (1, 10), (2, 20)");

        node.apply(new ChangesBuilder().keyed("t", "a | b").update("1", "20").update("2", "10"));

        assertThat(node.rows("t")).containsExactly("(1,20)", "(2,10)");
    }

    @Test
    void findsCollisionsInDeferrableConstraints() throws Exception {
        node.owned("CREATE TABLE t (a int PRIMARY KEY, b int UNIQUE DEFERRABLE)", "INSERT INTO t VALUES (1, 10)");

        assertDivergence(new ChangesBuilder().keyed("t", "a | b").insert("2", "10"), "duplicate key value");
        assertThat(node.value("SELECT DISTINCT tgenabled FROM pg_trigger WHERE tgrelid = 't'::regclass"))
                .isEqualTo("O");
    }

    @Test
    void doesNotFireTriggersOrForeignKeys() throws Exception {
        node.owned(
                "CREATE TABLE t (a int PRIMARY KEY)",
                "CREATE TABLE child (a int PRIMARY KEY, t int REFERENCES t ON DELETE CASCADE)",
                "CREATE FUNCTION twice() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO t VALUES (NEW.a +"
                        + " 1); RETURN NEW; END $$",
                "INSERT INTO t VALUES (1)",
                "INSERT INTO child VALUES (1, 1)",
                "CREATE TRIGGER twice AFTER INSERT ON t FOR EACH ROW WHEN (NEW.a < 100) EXECUTE FUNCTION twice()");

        node.apply(new ChangesBuilder().keyed("t", "a").insert("50").delete("1"));

        assertThat(node.rows("t")).containsExactly("(50)");
        assertThat(node.rows("child")).containsExactly("(1,1)");
    }

    @Test
    void writesGeneratedAndIdentityColumnsAsOnTheLeader() throws Exception {
        node.owned(
                "CREATE TABLE t (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, v int, g int GENERATED ALWAYS AS (v"
                        + " * 2) STORED)",
                "CREATE TABLE u (k int PRIMARY KEY, id int GENERATED ALWAYS AS IDENTITY)");

        node.apply(new ChangesBuilder()
                .keyed("t", "id | v")
                .insert("7", "1")
                .update("7", "5")
                .update(row("7", UNCHANGED), row("8", "5"))
                .keyed("u", "k | id")
                .insert("1", "4")
                .update("1", "40"));

        assertThat(node.rows("t")).containsExactly("(8,5,10)");
        assertThat(node.rows("u")).containsExactly("(1,40)");
        assertThat(node.value("SELECT string_agg(attidentity::text, '') FROM pg_attribute WHERE attidentity <> ''"))
                .isEqualTo("aa");
    }

    @Test
    void doesNotRepeatChecksOfTheLeader() throws Exception {
        node.owned(
                "CREATE DOMAIN future AS date CHECK (VALUE > current_date)",
                "CREATE TABLE t (a int PRIMARY KEY CHECK (a > 0), d future[], until timestamptz CHECK (until > now()),"
                        + " writer text CHECK (writer = current_user))");

        node.apply(new ChangesBuilder()
                .keyed("t", "a | d, until, writer")
                .insert("1", "{2001-01-01}", "2001-01-01 00:00:00+00", "x"));

        assertThat(node.rows("t")).hasSize(1);
        for (String violation :
                List.of("0, NULL, NULL, NULL", "2, NULL, '2001-01-01', NULL", "2, '{2001-01-01}', NULL, NULL")) {
            assertThatThrownBy(() -> node.owner.execute("INSERT INTO t VALUES (" + violation + ")"))
                    .hasMessageContaining("violates check constraint");
        }
    }

    @Test
    void truncatesTablesTogether() throws Exception {
        node.owned(
                "CREATE TABLE p (a int PRIMARY KEY) PARTITION BY LIST (a)",
                "CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1)",
                "CREATE TABLE t (id serial PRIMARY KEY, p int REFERENCES p)",
                "INSERT INTO p VALUES (1)",
                "INSERT INTO t (p) VALUES (1), (1)");

        node.apply(new ChangesBuilder()
                .keyed("t", "id | p")
                .insert("3", null)
                .keyed("p1", "a")
                .keyed("p", "a")
                .truncate(true, true)
                .keyed("t", "id | p")
                .insert("1", null));

        assertThat(node.rows("t")).containsExactly("(1,)");
        assertThat(node.rows("p")).isEmpty();
        assertThat(node.value("SELECT nextval('t_id_seq')")).isEqualTo("1");
    }

    @Test
    void keepsTheLatestPositionOfASequence() throws Exception {
        node.owned("CREATE SEQUENCE s");

        node.apply(new ChangesBuilder().sequence("s", 30, 3), new ChangesBuilder().sequence("s", 20, 2));
        node.apply(new ChangesBuilder().sequence("s", 10, 1));

        assertThat(node.value("SELECT nextval('s')")).isEqualTo("31");
        node.superuser.execute("SELECT omnisql.restore_sequences()");
        assertThat(node.value("SELECT nextval('s')")).isEqualTo("31");
    }

    @Test
    void executesDdlBetweenRowChanges() throws Exception {
        node.apply(new ChangesBuilder()
                .define("owner", "CREATE TABLE t (a int PRIMARY KEY)")
                .keyed("t", "a")
                .insert("1")
                .define("owner", "ALTER TABLE t ADD COLUMN since timestamptz DEFAULT now()")
                .missing("t", "since", "2020-01-01 00:00:00+00")
                .keyed("t", "a | since")
                .insert("2", "2021-01-01 00:00:00+00")
                .missing("t", "a", "5")
                .define("owner", "CREATE TABLE copy AS SELECT a FROM t")
                .full("copy", "a")
                .insert("1")
                .insert("2"));

        assertThat(node.value("SELECT a, extract(year FROM since) FROM t ORDER BY a"))
                .isEqualTo("1,2020;2,2021");
        assertThat(node.rows("copy")).containsExactly("(1)", "(2)");
        assertThat(node.value("SELECT tableowner FROM pg_tables WHERE tablename = 'copy'"))
                .isEqualTo("owner");
        assertThat(node.session.single("SELECT concat(current_user, current_setting('session_replication_role'))"))
                .isEqualTo("apporigin");
    }

    /** Rule R9. */
    @Test
    void reportsDivergedData() throws Exception {
        node.owned("CREATE TABLE t (a int PRIMARY KEY, v text)", "INSERT INTO t VALUES (1, 'x')");

        assertDivergence(new ChangesBuilder().keyed("t", "a | v").insert("1", "y"), "\"public\".\"t\"");
        assertDivergence(new ChangesBuilder().keyed("t", "a | v").update("2", "y"), "expected 1 rows, found 0");
        assertDivergence(new ChangesBuilder().keyed("t", "a | v").delete("2", null), "\"public\".\"t\", slot 7");
        assertDivergence(new ChangesBuilder().full("t", "a, v").delete("1", "y"), "expected 1 rows, found 0");
        assertDivergence(new ChangesBuilder().keyed("t", "a").insert("2"), "columns");
        assertDivergence(new ChangesBuilder().keyed("gone", "a").insert("2"), "no such table");
        assertDivergence(
                new ChangesBuilder().define("owner", "ALTER TABLE gone ADD b int"), "DDL statement ALTER TABLE gone");
        assertThat(node.rows("t")).containsExactly("(1,x)");
    }

    @Test
    void lockedRowIsNotReportedAsDiverged() throws Exception {
        node.owned("CREATE TABLE t (a int PRIMARY KEY)", "BEGIN", "LOCK TABLE t");
        node.session.execute("SET lock_timeout = '50ms'");
        try {
            assertThatThrownBy(() ->
                            node.apply(new ChangesBuilder().keyed("t", "a").insert("1")))
                    .isInstanceOfSatisfying(
                            PostgresError.class, e -> assertThat(e.sqlState()).isEqualTo("55P03"));
        } finally {
            node.session.execute("SET lock_timeout = 0");
            node.owned("COMMIT");
        }
    }

    private void assertDivergence(ChangesBuilder changes, String message) {
        assertThatThrownBy(() -> node.apply(changes))
                .isInstanceOf(DivergenceException.class)
                .hasMessageContaining(message);
    }
}
