package io.omnisql.router.pushdown;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.router.statement.Tokens;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UpsertTest {
    private static final String OF_ENGINE = "INSERT INTO r.t1(k, n) VALUES ($1, $2) ON CONFLICT DO NOTHING RETURNING n";

    private static Upsert upsert(String sql) {
        return Upsert.of(Tokens.of(sql)).orElseThrow();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            s.t    | DO NOTHING                         | t   | DO NOTHING
            t AS o | DO UPDATE SET n = 1                | o   | DO UPDATE SET n = 1 WHERE CASE WHEN omnisql.check_first_write(o.xmin) THEN (true) ELSE false END
            "T"    | WHERE a DO UPDATE SET n = 1 WHERE b| "T" | WHERE a DO UPDATE SET n = 1 WHERE CASE WHEN omnisql.check_first_write("T".xmin) THEN (b) ELSE false END
            """)
    void groupsGetTheClauseOfTheClient(String table, String clause, String alias, String checked) {
        Upsert upsert = upsert("INSERT INTO %s VALUES (1, 2) ON CONFLICT (k) %s RETURNING n".formatted(table, clause));

        assertThat(upsert.forEngine())
                .isEqualToIgnoringWhitespace(
                        "INSERT INTO %s VALUES (1, 2) ON CONFLICT DO NOTHING RETURNING n".formatted(table));
        assertThat(upsert.forGroup(OF_ENGINE).orElseThrow())
                .isEqualToIgnoringWhitespace(
                        "INSERT INTO r.t1 AS %s (k, n) VALUES ($1, $2) ON CONFLICT (k) %s RETURNING n"
                                .formatted(alias, checked));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO t VALUES (1) ON CONFLICT DO NOTHING",
                "INSERT INTO t VALUES ('ON CONFLICT (k)')",
                "UPDATE t SET n = 1"
            })
    void onlyAConflictTargetMakesAnUpsert(String sql) {
        assertThat(Upsert.of(Tokens.of(sql))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"INSERT INTO r.t1(k) VALUES ($1)", "SELECT k FROM r.t1"})
    void otherStatementsOfTheEngineStay(String sql) {
        assertThat(upsert("INSERT INTO t TABLE u ON CONFLICT ON CONSTRAINT c DO NOTHING")
                        .forGroup(sql))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            VALUES ($1) ON CONFLICT (k) DO UPDATE SET n = '$2' RETURNING $2 | false
            VALUES (1) ON CONFLICT (k) DO UPDATE SET n = $1                 | true
            """)
    void onlyParametersOfTheClauseCount(String rest, boolean hasParameters) {
        assertThat(upsert("INSERT INTO t " + rest).hasParameters()).isEqualTo(hasParameters);
    }
}
