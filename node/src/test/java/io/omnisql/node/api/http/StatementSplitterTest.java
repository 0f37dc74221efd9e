package io.omnisql.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.api.http.StatementSplitter.Part;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StatementSplitterTest {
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
    void endsAStatementOnlyAtItsOwnSemicolon(String first) {
        assertThat(StatementSplitter.split(first + " TABLE next", 10))
                .extracting(Part::text)
                .containsExactly(first, " TABLE next");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT 'a;", "SELECT E'\\", "SELECT \"a;", "SELECT $a$;", "SELECT $", "/* open"})
    void leavesAnIncompleteTextToPostgres(String sql) {
        assertThat(StatementSplitter.split(sql, 10)).extracting(Part::text).containsExactly(sql);
    }

    @Test
    void findsTheFirstWordBehindCommentsAndEmptyStatements() {
        assertThat(StatementSplitter.split("; ;/* a */ -- b\rCoMmIt;; -- c", 10))
                .singleElement()
                .satisfies(part -> assertThat(part.head()).containsExactly("commit"));
    }
}
