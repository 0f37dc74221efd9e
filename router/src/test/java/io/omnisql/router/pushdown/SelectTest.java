package io.omnisql.router.pushdown;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.router.statement.Tokens;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SelectTest {
    private static Select select(String printed) {
        return new Select(Tokens.of(printed), Set.of(), List.of());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            LIMIT 10                          | 10
            OFFSET 5 LIMIT 10                 | 15
            LIMIT '4000000000'::bigint        | 4000000000
            OFFSET 5                          | -1
            LIMIT ALL                         | -1
            OFFSET (1 + 1) LIMIT 10           | -1
            LIMIT '9223372036854775807'::bigint | -1
            """)
    void onlyPlainNumbersBoundTheRows(String clauses, long rows) {
        assertThat(select("SELECT t.a FROM t " + clauses).rowsNeeded().orElse(-1))
                .isEqualTo(rows);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            t.a                        | t.a     | ``
            (t.a + 1) DESC NULLS LAST  | t.a + 1 | DESC NULLS LAST
            t.a NULLS FIRST            | t.a     | NULLS FIRST
            t."desc" USING ~<~         | t."desc"| USING ~<~
            """)
    void orderHasExpressionAndDirection(String item, String expression, String direction) {
        Select.Ordering ordering = select("SELECT t.a FROM t ORDER BY t.b, " + item + " LIMIT 1")
                .orderBy()
                .getLast();

        assertThat(ordering.expression()).hasToString(expression);
        assertThat(ordering.direction()).hasToString(direction);
    }

    @Test
    void keywordsWithinCallsBeginNoClause() {
        Select select = select(
                "SELECT DISTINCT EXTRACT(year FROM t.at) AS year, count(*) FILTER (WHERE t.a) AS n FROM t GROUP BY (EXTRACT(year FROM t.at))");

        assertThat(select.isDistinct()).isTrue();
        assertThat(select.items())
                .map(Tokens::toString)
                .containsExactly("EXTRACT(year FROM t.at)", "count(*) FILTER (WHERE t.a)");
        assertThat(select.groupBy()).map(Tokens::toString).containsExactly("EXTRACT(year FROM t.at)");
        assertThat(select.text(Select.Clause.FROM, Select.Clause.WHERE)).isEqualTo(" from t");
    }
}
