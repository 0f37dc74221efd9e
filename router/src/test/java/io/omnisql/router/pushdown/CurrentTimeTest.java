package io.omnisql.router.pushdown;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.router.statement.Tokens;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CurrentTimeTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            at < now()                                    | at < (SELECT now())
            at >= now() - interval '1 day' ORDER BY at    | at >= (SELECT now() - interval '1 day') ORDER BY at
            CURRENT_DATE - 7 <= day OR a                  | (SELECT CURRENT_DATE - 7) <= day OR a
            (at > date_trunc('day', now())) AND a         | (at > (SELECT date_trunc('day', now()))) AND a
            at BETWEEN now() - $1::interval AND now()     | at BETWEEN (SELECT now() - $1::interval) AND (SELECT now())
            """)
    void wholeOperandsBecomeSubqueries(String condition, String changed) {
        String head = "SELECT now() FROM t WHERE ";

        assertThat(CurrentTime.asSubqueries(Tokens.of(head + condition)).orElseThrow())
                .isEqualToIgnoringWhitespace(head + changed);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT at < now() FROM t",
                "SELECT count(*) FILTER (WHERE at < now()) FROM t",
                "SELECT a FROM t WHERE a GROUP BY a HAVING max(at) < now()",
                "DELETE FROM t WHERE a RETURNING at < now()",
                "SELECT a FROM t WHERE at < now() - age",
                "SELECT a FROM t WHERE at < now() AT TIME ZONE zone",
                "SELECT a FROM t WHERE at < clock_timestamp()",
                "SELECT a FROM t WHERE at < own.now()",
                "SELECT a FROM t WHERE at < 'now()'"
            })
    void anythingElseStays(String sql) {
        assertThat(CurrentTime.asSubqueries(Tokens.of(sql))).isEmpty();
    }
}
