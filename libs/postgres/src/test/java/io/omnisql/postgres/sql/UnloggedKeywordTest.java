package io.omnisql.postgres.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UnloggedKeywordTest {
    private static Optional<String> removed(String sql) {
        return UnloggedKeyword.removed(sql.getBytes(StandardCharsets.UTF_8))
                .map(text -> new String(text, StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            CREATE UNLOGGED TABLE unlogged (unlogged int)      | CREATE          TABLE unlogged (unlogged int)
            SELECT 1; create/**/Unlogged sequence s            | SELECT 1; create/**/         sequence s
            EXPLAIN ANALYZE CREATE UNLOGGED TABLE t AS TABLE u | EXPLAIN ANALYZE CREATE          TABLE t AS TABLE u
            SELECT 1 INTO UNLOGGED TABLE t                     | SELECT 1 INTO          TABLE t
            SELECT 1 INTO UNLOGGED "from"                      | SELECT 1 INTO          "from"
            ALTER TABLE t SET UNLOGGED, ADD a int              | ALTER TABLE t SET LOGGED  , ADD a int
            SELECT 1; ALTER SEQUENCE s SET UNLOGGED;           | SELECT 1; ALTER SEQUENCE s SET LOGGED  ;
            """)
    void keywordGoesAndAllOtherBytesKeepTheirPlaces(String sql, String expected) {
        assertThat(removed(sql)).contains(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO unlogged VALUES ('CREATE UNLOGGED TABLE t ()')",
                "MERGE INTO unlogged u USING t ON true WHEN MATCHED THEN DELETE",
                "SELECT 1 INTO unlogged FROM t",
                "SELECT 1 INTO unlogged.t",
                "UPDATE t SET unlogged = true",
                "SELECT set unlogged, 1 FROM t",
                "ALTER TABLE t ADD set unlogged",
                "CREATE UNLOGGED VIEW v AS SELECT 1",
                "CREATE FUNCTION f() RETURNS void LANGUAGE sql AS $$CREATE UNLOGGED TABLE t ()$$",
                "SELECT 'a\\'; CREATE UNLOGGED TABLE t (); --'"
            })
    void namesAndWhatMayBeAStringStay(String sql) {
        assertThat(removed(sql)).isEmpty();
    }
}
