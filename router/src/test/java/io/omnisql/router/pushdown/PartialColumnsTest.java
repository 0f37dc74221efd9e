package io.omnisql.router.pushdown;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.router.statement.Tokens;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PartialColumnsTest {
    private final PartialColumns columns = new PartialColumns(List.of(Tokens.of("t.g")));

    /** The first translation finds the columns, which PostgreSQL would then describe. */
    private String merged(String expression, String type) {
        columns.merged(Tokens.of(expression));
        columns.describe(List.of(new Column("a", type), new Column("b", type)));
        return columns.merged(Tokens.of(expression))
                .replace(GatheredRows.column(1), "A")
                .replace(GatheredRows.column(2), "B")
                .replace("pg_catalog.", "");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            t.g                          | (t.g)                         | A
            count(*)                     | (count(*))                    | (COALESCE(CAST(sum(A) AS bigint), 0))
            max(t.n) FILTER (WHERE t.a)  | (max(t.n) FILTER (WHERE t.a)) | (CAST(max(A) AS bigint))
            sum(t.n) + t.g               | (sum(t.n)), (t.g)             | (CAST(sum(A) AS bigint)) + (B)
            avg(t.n)                     | (sum(t.n)), (count(t.n))      | (sum(A) OPERATOR(/) sum(B))
            count(DISTINCT t.n)          | (t.n)                         | (count(DISTINCT A))
            t.name                       | (t.name)                      | (CAST(any_value(A) AS bigint))
            """)
    void groupsComputeThePartsOfAnExpression(String expression, String parts, String merge) {
        assertThat(merged(expression, "bigint")).isEqualToIgnoringWhitespace(merge);
        assertThat(columns.selectList().replace("pg_catalog.", "")).isEqualTo(parts);
        assertThat(columns.isExact()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            avg(t.n)                               | real
            sum(t.n ORDER BY t.a)                  | bigint
            count(DISTINCT t.n) FILTER (WHERE t.a) | bigint
            count(DISTINCT t.n) + t.name           | bigint
            """)
    void someExpressionsCannotBeMerged(String expression, String type) {
        merged(expression, type);

        assertThat(columns.isExact()).isFalse();
    }
}
