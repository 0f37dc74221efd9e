package io.omnisql.postgres.sql;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.postgres.sql.Statement.Kind;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClassifierTest {
    private static List<Statement> classify(String sql, Dialect dialect) {
        return Classifier.classify(sql.getBytes(ISO_8859_1), dialect);
    }

    private static Statement single(String sql) {
        List<Statement> statements = classify(sql, Dialect.STANDARD);
        assertThat(statements).hasSize(1);
        return statements.getFirst();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            select 1                                                     | READ           |
            (VALUES (1)) UNION TABLE t                                   | READ           |
            SELECT 'insert', "update" FROM t -- FOR UPDATE               | READ           |
            SELECT 1 FROM t FOR NO KEY UPDATE                            | WRITE          |
            WITH gone AS (DELETE FROM t RETURNING 1) TABLE gone          | WRITE          |
            WITH a AS (SELECT 1) INSERT INTO t TABLE a                   | WRITE          |
            SELECT pg_notify('a', 'b')                                   | WRITE          |
            SELECT 1 INTO TEMP t                                         | OTHER          | RESOURCES CREATES
            SELECT pg_catalog."nextval" ('s')                            | READ           | SEQUENCE
            SELECT pg_logical_slot_peek_changes('s', NULL, NULL)         | READ           | SEQUENCE SLOT
            SELECT pg_try_advisory_xact_lock(1)                          | READ           | ADVISORY_LOCK
            SELECT pg_advisory_lock_shared(1)                            | READ           | ADVISORY_LOCK SESSION_LOCK RESOURCES
            SELECT pg_advisory_unlock_all()                              | READ           | RELEASES
            SELECT set_config('a.b', lower('X'), true)                   | READ           | SET_CONFIG
            SELECT set_config('a.b', 'x', NOT true)                      | READ           | SET_CONFIG SETTINGS
            SELECT set_config('Synchronous_Commit', 'off', true)         | READ           | COMMIT_MODE SET_CONFIG
            EXPLAIN UPDATE t SET a = 1                                   | READ           |
            EXPLAIN (ANALYZE) UPDATE t SET a = 1                         | OTHER          |
            EXPLAIN ANALYZE SELECT 1                                     | READ           |
            COPY t (a) FROM STDIN                                        | COPY_IN        |
            COPY (SELECT a FROM t) TO STDOUT                             | READ           |
            COPY (DELETE FROM t RETURNING a) TO STDOUT                   | OTHER          |
            DECLARE c CURSOR WITH HOLD FOR TABLE t                       | READ           | RESOURCES
            START TRANSACTION READ ONLY                                  | BEGIN          | READ_ONLY
            BEGIN ISOLATION LEVEL SERIALIZABLE                           | BEGIN          | NEEDS_PRIMARY SNAPSHOT
            END AND CHAIN                                                | COMMIT         | CHAIN
            COMMIT AND NO CHAIN                                          | COMMIT         |
            PREPARE TRANSACTION 'as'                                     | COMMIT         | TWO_PHASE
            COMMIT PREPARED 'x'                                          | OTHER          |
            ROLLBACK WORK TO s                                           | SUBTRANSACTION |
            SET CONSTRAINTS ALL DEFERRED                                 | SUBTRANSACTION |
            SET LOCAL work_mem = '1MB'                                   | SET            |
            SET LOCAL synchronous_commit TO off                          | SET            | COMMIT_MODE
            SET TIME ZONE 'UTC'                                          | SET            | SETTINGS
            SET SESSION OmniSQL.timeout = 5                              | SET            | OWN_SETTINGS
            RESET ALL                                                    | SET            | RESETS
            DISCARD ALL                                                  | SESSION        | RESETS RELEASES
            CREATE TABLE pg_temp.t ()                                    | OTHER          | RESOURCES CREATES
            CREATE TABLE weather (temp int)                              | OTHER          | CREATES
            LISTEN news                                                  | OTHER          | RESOURCES
            DO $$ BEGIN COMMIT; END $$                                   | OTHER          | SETTINGS OPAQUE
            FROBNICATE                                                   | OTHER          |
            """)
    void findsKindAndTraits(String sql, Kind kind, @Nullable String traits) {
        Statement statement = single(sql);

        assertThat(statement.kind()).isEqualTo(kind);
        assertThat(statement.traits().stream().map(Enum::name).collect(Collectors.joining(" ")))
                .isEqualTo(traits == null ? "" : traits);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ";; SELECT ';' ;",
                "SELECT 'a'';', \"b\"\";\", 'c\\'",
                "SELECT E'a\\';'",
                "SELECT E'a'\n  -- b\n '\\';'",
                "SELECT $a$ $b$ ; $b$ $a$, $1, a$b$",
                "SELECT /* a /* ; */ ; */ 1 -- ;\r",
                "CREATE RULE r AS ON INSERT TO t DO (SELECT 1; SELECT 2)",
                "CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT CASE WHEN true THEN 1 END; SELECT 2; END"
            })
    void onlyATopLevelSemicolonEndsAStatement(String first) {
        assertThat(classify(first + "; COMMIT", Dialect.STANDARD))
                .hasSize(2)
                .last()
                .extracting(Statement::kind)
                .isEqualTo(Kind.COMMIT);
    }

    @Test
    void backslashesFollowTheSettingsOfTheSession() {
        assertThat(classify("SELECT 'a\\'; COMMIT --'", Dialect.STANDARD)).hasSize(2);
        assertThat(classify("SELECT 'a\\'; COMMIT --'", new Dialect(true, "UTF8")))
                .hasSize(1);
        for (String encoding : List.of("SJIS", "BIG5", "GBK", "GB18030")) {
            assertThat(classify("SELECT E'\u0095\\'; COMMIT --'", new Dialect(false, encoding)))
                    .hasSize(2);
        }
        assertThat(classify("SELECT E'\u0095\\'; COMMIT --'", new Dialect(false, "LATIN1")))
                .hasSize(1);
        assertThat(classify("SELECT E'\u00b1\\'; COMMIT --'", new Dialect(false, "SJIS")))
                .hasSize(1);
    }

    @Test
    void findsNamesAndValues() {
        assertThat(single("SET \"omnisql\".Read_Level TO 'Local'"))
                .extracting(Statement::name, Statement::value)
                .containsExactly("omnisql.read_level", "Local");
        assertThat(single("SET omnisql.timeout = DEFAULT").value()).isNull();
        assertThat(single("DEALLOCATE PREPARE \"Mixed\"").name()).isEqualTo("Mixed");
        assertThat(single("SELECT set_config('App.User', 'x', false)").customSettings())
                .containsExactly("app.user");
        assertThat(single("INSERT INTO app.t (a) SELECT app.f(count(*)) FROM u WHERE a IN (1)")
                        .routines())
                .containsExactly("f");
    }

    @Test
    void prepareKeepsItsOwnTextAndClassifiesItsBody() {
        Statement prepare = classify("SELECT 1; PREPARE P (int) AS DELETE FROM t; SELECT 2", Dialect.STANDARD)
                .get(1);

        assertThat(prepare.name()).isEqualTo("p");
        assertThat(prepare.value()).isEqualTo("PREPARE P (int) AS DELETE FROM t;");
        assertThat(requireNonNull(prepare.body()).kind()).isEqualTo(Kind.WRITE);
    }

    @Test
    void onlyALeadingCommentGivesHints() {
        assertThat(single("/* app */ /* omnisql: READ_LEVEL=local, timeout=2s*/ SELECT 1 /* omnisql: not_before=1 */")
                        .hints())
                .isEqualTo(Map.of("read_level", "local", "timeout", "2s"));
    }

    @Test
    void textWithTooManyStatementsIsUnknown() {
        assertThat(classify("SELECT;".repeat(20_000), Dialect.STANDARD)).containsExactly(Statement.UNKNOWN);
    }

    @Timeout(30)
    @ParameterizedTest
    @ValueSource(strings = {"(", "/*", "$a", "E'' ", "prepare as ", "set_config(a.", "/* omnisql: aaaa"})
    void repetitionsTakeLinearTime(String piece) {
        assertThat(classify("SELECT " + piece.repeat(300_000), Dialect.STANDARD))
                .hasSize(1);
    }

    @Test
    void acceptsAnyText() {
        List<String> pieces = List.of(
                "'",
                "\"",
                "$",
                "$a$",
                "E",
                "\\",
                "/*",
                "*/",
                "--",
                "\n",
                ";",
                "(",
                ")",
                ".",
                " ",
                "\u0095",
                "1",
                "set ",
                "prepare ",
                " as ",
                "omnisql:",
                "=",
                "show ");
        for (int seed = 0; seed < 5_000; seed++) {
            String sql = new Random(seed)
                    .ints(12, 0, pieces.size())
                    .mapToObj(pieces::get)
                    .collect(Collectors.joining());

            assertThat(classify(sql, new Dialect(seed % 2 == 0, "SJIS")))
                    .as("seed %d: %s", seed, sql)
                    .hasSizeLessThan(12);
        }
    }
}
