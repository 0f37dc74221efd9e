package io.omnisql.router.statement;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.postgres.sql.Classifier;
import io.omnisql.postgres.sql.Dialect;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QueryRelationTest {
    private static Optional<QueryRelation> of(String sql) {
        byte[] text = sql.getBytes(UTF_8);
        return QueryRelation.of(
                Outline.of(text, Classifier.classify(text, Dialect.STANDARD).getFirst()), text);
    }

    private static String withSingleSpaces(String sql) {
        return sql.strip().replaceAll(" +", " ");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            CREATE TABLE t AS SELECT 1 AS a                           | CREATE TABLE t AS SELECT 1 AS a
            create table if not exists s.t (a, b) as values (1, 2)    | CREATE TABLE s.t (a, b) AS values (1, 2)
            CREATE UNLOGGED TABLE t WITH (fillfactor = 50) AS TABLE u | CREATE UNLOGGED TABLE t WITH (fillfactor = 50) AS TABLE u
            CREATE LOCAL TEMP TABLE t ON COMMIT DROP AS TABLE u       | CREATE TEMPORARY TABLE t ON COMMIT DROP AS TABLE u
            CREATE TABLE pg_temp.t AS TABLE u WITH DATA               | CREATE TEMPORARY TABLE pg_temp.t AS TABLE u
            CREATE MATERIALIZED VIEW "as" AS TABLE u                  | CREATE MATERIALIZED VIEW "as" AS TABLE u
            CREATE TABLE U&"!0061" UESCAPE '!' (a) AS TABLE u         | CREATE TABLE U&"!0061" UESCAPE '!' (a) AS TABLE u
            SELECT a INTO t FROM u                                    | CREATE TABLE t AS SELECT a FROM u
            SELECT a INTO TEMP TABLE t FROM u                         | CREATE TEMPORARY TABLE t AS SELECT a FROM u
            SELECT a INTO temp FROM u                                 | CREATE TABLE temp AS SELECT a FROM u
            SELECT u.into, 1 AS into INTO t FROM u                    | CREATE TABLE t AS SELECT u.into, 1 AS into FROM u
            """)
    void separatesTheRelationFromItsQuery(String sql, String definition) {
        QueryRelation relation = of(sql).orElseThrow();

        assertThat(withSingleSpaces(relation.withoutData())).isEqualTo(definition + " WITH NO DATA");
        assertThat(relation.hasData()).isTrue();
    }

    @Test
    void noticesThatNoDataAreWanted() {
        QueryRelation relation = of("CREATE TABLE t AS TABLE u WITH NO DATA").orElseThrow();

        assertThat(relation.hasData()).isFalse();
        assertThat(relation.query()).hasToString("TABLE u");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            CREATE TABLE t AS (TABLE u)                                            | INSERT INTO x TABLE u
            CREATE TABLE t AS WITH w AS (TABLE u) TABLE w                          | INSERT INTO x WITH w AS (TABLE u) TABLE w
            CREATE TABLE t AS WITH w AS (DELETE FROM u RETURNING a) TABLE w        | WITH w AS (DELETE FROM u RETURNING a) INSERT INTO x TABLE w
            WITH w AS (INSERT INTO u TABLE v RETURNING a) SELECT a INTO t FROM w   | WITH w AS (INSERT INTO u TABLE v RETURNING a) INSERT INTO x SELECT a FROM w
            EXPLAIN ANALYZE VERBOSE CREATE TABLE t AS TABLE u                      | EXPLAIN ANALYZE VERBOSE INSERT INTO x TABLE u
            EXPLAIN (ANALYZE off, COSTS off, ANALYSE) CREATE TABLE t AS TABLE u    | EXPLAIN (ANALYZE off, COSTS off, ANALYSE) INSERT INTO x TABLE u
            """)
    void insertsTheRowsOfTheQuery(String sql, String insert) {
        assertThat(withSingleSpaces(of(sql).orElseThrow().insertInto("x"))).isEqualTo(insert);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE TABLE t (a int GENERATED ALWAYS AS (1) STORED)",
                "CREATE VIEW v AS TABLE u",
                "SELECT 1 AS into",
                "INSERT INTO t TABLE u",
                "EXPLAIN CREATE TABLE t AS TABLE u",
                "EXPLAIN (ANALYZE, ANALYZE 'off') CREATE TABLE t AS TABLE u"
            })
    void leavesOtherStatementsAlone(String sql) {
        assertThat(of(sql)).isEmpty();
    }
}
