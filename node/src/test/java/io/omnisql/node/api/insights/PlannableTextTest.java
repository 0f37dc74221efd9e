package io.omnisql.node.api.insights;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PlannableTextTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /* omnisql: key=1; */ SELECT "é"/**/FROM t -- a; b | SELECT "é" FROM t
            PREPARE basket (int) AS TABLE t                     | TABLE t
            SELECT now() - INTERVAL $1 day, date$2, t.date $3   | SELECT now() - $1::INTERVAL day, date$2, t.date $3
            SELECT timestamp with time zone $1 AT TIME ZONE $2  | SELECT $1::timestamp with time zone AT TIME ZONE $2
            SELECT EXTRACT($1 FROM born)                        | SELECT pg_catalog.extract($1::text, born)
            """)
    void textBecomesWhatExplainAccepts(String text, String plannable) {
        assertThat(PlannableText.of(text)).contains(new PlannableText(plannable));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "SELECT 1; DELETE FROM t",
                "SELECT ';",
                "ANALYZE SELECT 1",
                "CALL p()",
                "PREPARE a AS SELECT 1; COMMIT"
            })
    void onlyOneQueryOrChangeIsPlanned(String text) {
        assertThat(PlannableText.of(text)).isEmpty();
    }

    @Test
    void onlyTheNamedPlaceholderGetsAType() {
        assertThat(new PlannableText("SELECT f($1, $11, a$1)").withText(1).sql())
                .isEqualTo("SELECT f($1::text, $11, a$1)");
    }
}
