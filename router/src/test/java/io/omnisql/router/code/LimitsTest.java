package io.omnisql.router.code;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.router.wire.Row;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LimitsTest {
    /** A call of {@code f} in a database that has only this function. */
    private static Reach call(String body) {
        var function = new Row(List.of("CALL", "f", "EXPRESSION", "function f", body, "f"));
        return SchemaCode.NONE.with(List.of(function)).reachOf("SELECT f()".getBytes(UTF_8));
    }

    private static void assertRefusal(Runnable check, @Nullable String problem) {
        if (problem == null) {
            assertThatCode(check::run).doesNotThrowAnyException();
        } else {
            assertThatThrownBy(check::run).hasMessageContainingAll("function f ", problem);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            SELECT 'LISTEN c'                         | false |
            LISTEN c                                  | true  | would listen in only one group
            GRANT one TO other                        | true  | would change roles
            EXPLAIN ANALYZE CREATE TABLE t AS TABLE u | true  | would create a relation in only one group
            SELECT pg_export_snapshot()               | false | would export the snapshot of only one group
            SELECT pg_export_snapshot()               | true  |
            SELECT ctid FROM ONLY unsharded           | false |
            """)
    void limitsOfEveryStatement(String body, boolean hasShardKey, @Nullable String problem) {
        assertRefusal(() -> Limits.check(call(body), hasShardKey), problem);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            SELECT a FROM t GROUP BY a                                         |
            SELECT ctid FROM t                                                 | system columns
            SELECT xmin FROM t                                                 | system columns
            SELECT a FROM ONLY t                                               | ONLY
            SELECT a FROM t FOR UPDATE SKIP LOCKED                             | SKIP LOCKED
            SELECT pg_notify('c', '')                                          | NOTIFY
            LOCK t                                                             | LOCK
            SELECT lastval()                                                   | lastval
            BEGIN DELETE FROM t; EXCEPTION WHEN unique_violation THEN END      |
            BEGIN DELETE FROM t; EXCEPTION WHEN check_violation THEN GET STACKED DIAGNOSTICS c = COLUMN_NAME; END | no names
            SELECT 't'::regclass                                               |
            SELECT 't'::regclass::oid                                          | ids of objects
            BEGIN DELETE FROM t; EXCEPTION WHEN OTHERS THEN END                | a write under a handler
            BEGIN DELETE FROM t; EXCEPTION WHEN insufficient_privilege THEN END | a write under a handler
            BEGIN PERFORM a FROM t GROUP BY a; EXCEPTION WHEN OTHERS THEN END  | GROUP BY under a handler
            """)
    void limitsAcrossGroups(String body, @Nullable String problem) {
        assertRefusal(() -> Limits.checkAcross(call(body)), problem);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            SELECT random()                        |
            SELECT set_config('a.b', 'c', true)    | as a part of DDL
            SELECT pg_advisory_lock(1)             | as a part of DDL
            CREATE TABLE t ()                      | as a part of DDL
            """)
    void limitsOfCodeThatDdlEvaluates(String body, @Nullable String problem) {
        assertRefusal(() -> Limits.checkEvaluation(call(body), false), problem);
    }
}
