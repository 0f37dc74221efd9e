package io.omnisql.postgres.log;

import static io.omnisql.postgres.log.TestLog.parsed;
import static io.omnisql.postgres.log.TestLog.part;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretsTest {
    private static List<String> texts(String written) {
        return parsed(written).stream()
                .flatMap(message -> Secrets.removedFrom(message).parts().stream())
                .map(LogMessage.Part::text)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE ROLE a LOGIN PASSWORD 'secret' VALID UNTIL 'infinity'",
                "alter user a encrypted password'se''cret secret'",
                "ALTER ROLE a PASSWORD E'a\\' secret'",
                "ALTER ROLE a PASSWORD 'a\\' b secret'",
                "ALTER ROLE a PASSWORD 'a\\', secret \\', secret'",
                "ALTER ROLE a PASSWORD 'a\\'; ALTER ROLE b PASSWORD 'a secret'",
                "COMMENT ON ROLE a IS 'a\\''; ALTER ROLE a PASSWORD 'b secret'",
                "CREATE SUBSCRIPTION s CONNECTION 'password=\\'a secret\\'' PUBLICATION p",
                "ALTER ROLE a PASSWORD 'it's a secret dog's'",
                "ALTER ROLE a PASSWORD U&'secret'",
                "ALTER ROLE a PASSWORD $x$ secret $x$",
                "ALTER ROLE a PASSWORD /* new */ -- one\n 'a'\n' secret'",
                "ALTER ROLE a PASSWORD \"a secret\"",
                "ALTER ROLE a PASSWORD p@secret",
                "ALTER ROLE a PASSWORD 'it's-secret'",
                "ALTER ROLE a PASSWORD 'not closed secret",
                "CREATE USER a IDENTIFIED BY 'secret'",
                "SELECT 1 -- ALTER ROLE a PASSWORD 'secret'",
                "DO $$ DECLARE p text := 'secret'; BEGIN EXECUTE format('ALTER ROLE a PASSWORD %L', p); END $$",
                "DO 'BEGIN ALTER ROLE a PASSWORD ''secret''; END'",
                "CREATE SUBSCRIPTION s CONNECTION 'host=a password=secret' PUBLICATION p",
                "CREATE SUBSCRIPTION s CONNECTION 'postgresql://a:secret@b/c' PUBLICATION p",
                "ALTER USER MAPPING FOR a SERVER b OPTIONS (SET \"password\" 'secret')",
                "SELECT 'SCRAM-SHA-256$4096:secret==$secret=:secret='"
            })
    void passwordIsRemovedWhereverItsStatementIsQuoted(String sql) {
        String written = part(1, "LOG", "duration: 1.0 ms  execute S_1: " + sql)
                + part(1, "ERROR", "failed")
                + part(1, "DETAIL", "Failed process was running: " + sql)
                + part(1, "CONTEXT", "SQL statement \"" + sql + "\"")
                + part(1, "QUERY", sql)
                + part(1, "STATEMENT", sql);

        assertThat(texts(written)).hasSize(6).noneMatch(text -> text.contains("secret"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "UPDATE account SET password = $1 WHERE name = 'a'",
                "SELECT password FROM account WHERE name = 'a' -- one",
                "ALTER ROLE a PASSWORD NULL VALID UNTIL 'infinity'"
            })
    void otherStatementsAndTheirValuesStay(String sql) {
        assertThat(texts(part(1, "LOG", "execute a: " + sql) + part(1, "DETAIL", "Parameters: $1 = 'b'")))
                .containsExactly("execute a: " + sql, "Parameters: $1 = 'b'");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "invalid connection string syntax: invalid percent-encoded token: \"50%secret\"",
                "forbidden value %00 in percent-encoded value: \"%00secret\"",
                "unexpected spaces found in \"my secret\", use percent-encoded spaces (%20) instead",
                "missing \"=\" after \"secret\" in connection info string"
            })
    void objectionToAConnectionStringQuotesNoPassword(String objection) {
        assertThat(texts(part(1, "ERROR", objection)))
                .singleElement()
                .asString()
                .doesNotContain("secret");
    }

    @Test
    void planStaysAfterItsBoundValues() {
        String plan = "duration: 1.0 ms  plan:\nQuery Text: SELECT $1\nQuery Parameters: $1 = 'b'\nResult";

        assertThat(texts(part(1, "LOG", plan))).containsExactly(plan);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "duration: 1.0 ms  plan:\nQuery Text: %s\nQuery Parameters: $1 = 'a', $2 = 'secret'",
                "duration: 1.0 ms  plan:\n{\"Query Text\": \"%s\", \"Query Parameters\": \"$2 = 'secret'\"}",
                "AUDIT: SESSION,1,1,WRITE,INSERT,,,\"%s\",\"a,secret\""
            })
    void librariesLogNoTokenOfARouter(String message) {
        String decision = "INSERT INTO omnisql.decision (id, token) VALUES ($1, $2)";

        assertThat(texts(part(1, "LOG", message.formatted(decision))))
                .singleElement()
                .asString()
                .doesNotContain("secret");
    }

    @Test
    void mentionOfAPasswordHidesNeitherItsStatementNorTheOtherSideOfADeadlock() {
        assertThat(texts(part(1, "LOG", "statement: /* password ' */ DROP TABLE a; SELECT 'b'")))
                .containsExactly("statement:  DROP TABLE a; SELECT '********'");
        assertThat(Secrets.removedFrom("Process 1: ALTER ROLE a PASSWORD 'secret'\nProcess 2: SELECT 'b'"))
                .isEqualTo("Process 1: ALTER ROLE a PASSWORD ********\nProcess 2: SELECT 'b'");
    }

    @Test
    void valuesAreRemovedIfTheirStatementIsUnknownOrARoutersOrHasAPassword() {
        String error = part(1, "ERROR", "syntax error at or near \"'secret'\"")
                + part(1, "CONTEXT", "unnamed portal with parameters: $1 = 'secret'");

        assertThat(texts(error
                        + error
                        + part(1, "STATEMENT", "INSERT INTO omnisql.decision (id, token) VALUES ($1, $2)")
                        + error
                        + part(1, "STATEMENT", "SELECT run(format('ALTER ROLE a PASSWORD %L', $1))")))
                .hasSize(8)
                .noneMatch(text -> text.contains("secret"));
    }
}
