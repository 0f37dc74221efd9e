package io.omnisql.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.node.api.client.SqlWithParameters;
import io.omnisql.postgres.login.ReadLevel;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StatementPlanTest {
    private static StatementPlan plan(String... texts) throws RequestRefused {
        return StatementPlan.of(Arrays.stream(texts).map(SqlWithParameters::of).toList(), false);
    }

    @Test
    void splitsATextWithSeveralStatements() throws RequestRefused {
        assertThat(plan("SELECT ';'; SELECT 2;").pipeline())
                .extracting(SqlWithParameters::sql)
                .map(String::strip)
                .containsExactly("SELECT ';';", "SELECT 2;");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT ';', 'it''s;', \"a;\"\"b\";",
                "SELECT '\\';",
                "SELECT E'\\';', e'a''\\';';",
                "SELECT E'a'\n'\\';';",
                "SELECT $$;$$, $x$ $$; $x$, $1;",
                "SELECT 1 AS a$b$;",
                "SELECT /* ; /* ; */ ; */ 1 -- ;\n;",
                "CREATE RULE r AS ON INSERT TO t DO (NOTIFY a; NOTIFY b);",
                "CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT CASE WHEN true THEN 1 END; SELECT 2; END;",
                "CREATE OR REPLACE PROCEDURE p() BEGIN ATOMIC END;",
                "SELECT begin atomic FROM t;"
            })
    void endsAStatementOnlyAtItsOwnSemicolon(String first) throws RequestRefused {
        StatementPlan plan = plan(first + " TABLE näxt");

        assertThat(plan.requested(plan.pipeline()))
                .extracting(SqlWithParameters::sql)
                .containsExactly(first, " TABLE näxt");
    }

    @Test
    void refusesSeveralStatementsThatShareParameters() {
        var both = SqlWithParameters.of("SELECT $1; SELECT $1", "a");

        assertThatThrownBy(() -> StatementPlan.of(List.of(both), false))
                .isInstanceOf(RequestRefused.class)
                .hasMessageContaining("one statement");
    }

    @Test
    void usesTheStrictestReadLevel() throws RequestRefused {
        StatementPlan plan =
                plan("/* omnisql: read_level=local */ SELECT 1", "/* omnisql: read_level=linearizable */ SELECT 2");

        assertThat(plan.asked()).contains(ReadLevel.LINEARIZABLE);
        assertThat(plan.pipeline().getFirst().sql()).isEqualTo("/* omnisql  read_level=local */ SELECT 1");
        assertThat(plan("SELECT 'omnisql: read_level=local'").asked()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"LOCK TABLE t", "DO $$ BEGIN NULL; END $$", "CALL p()"})
    void putsABlockAroundStatementsThatNeedOne(String sql) throws RequestRefused {
        StatementPlan plan = plan("SELECT 1", sql);

        assertThat(plan.pipeline())
                .extracting(SqlWithParameters::sql)
                .containsExactly("BEGIN", "SELECT 1", sql, "COMMIT");
        assertThat(plan.requested(List.of("begin", "a", "b", "commit"))).containsExactly("a", "b");
        assertThat(Stream.of(0, 1, 2, 3).map(plan::failedIndex)).containsExactly(0, 0, 1, 1);
    }

    @Test
    void countsTheStatementsOfAllTexts() throws RequestRefused {
        String half = "SELECT 1;".repeat(SqlCallReader.STATEMENTS_MAX / 2);

        assertThat(plan(half, half).count()).isEqualTo(SqlCallReader.STATEMENTS_MAX);
        assertThatThrownBy(() -> plan(half, half, "SELECT 1")).hasMessageContaining("at most");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "BEGIN",
                "SELECT 1; /* then */ commit",
                "SET timezone = 'UTC'",
                "LISTEN c",
                "VACUUM",
                "COPY t TO STDOUT",
                "SHOW omnisql.node",
                "PREPARE p AS DELETE FROM t",
                "VACUUM FULL"
            })
    void refusesStatementsThatNeedASession(String sql) {
        assertThatThrownBy(() -> plan(sql))
                .isInstanceOfSatisfying(
                        RequestRefused.class,
                        refused -> assertThat(refused.error().sqlState()).isEqualTo("0A000"));
    }

    @Test
    void omnisqlSettingsAreRefusedWithAHint() {
        assertThatThrownBy(() -> plan("SET omnisql.max_staleness = '1s'"))
                .isInstanceOfSatisfying(
                        RequestRefused.class,
                        refused -> assertThat(refused.error().hint())
                                .contains("read_level", "max_staleness", "not_before", "timeout", "idempotency_key"));
    }

    @Test
    void refusesAnEmptyStatement() {
        assertThatThrownBy(() -> plan(" -- nothing"))
                .isInstanceOf(RequestRefused.class)
                .hasMessageContaining("empty");
    }
}
