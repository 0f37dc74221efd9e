package io.omnisql.router.statement;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.postgres.sql.Classifier;
import io.omnisql.postgres.sql.Dialect;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.catalog.Range;
import io.omnisql.router.catalog.ShardedTable;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OutlineTest {
    private static final Layout LAYOUT = new Layout(
            1,
            4,
            List.of(),
            List.of(new Range(1, 1, null, "-5", 1), new Range(2, 1, "-5", "100", 2), new Range(3, 1, "100", null, 3)),
            List.of(new ShardedTable(1, 1, "public.kv", "kv", "app", "key", "integer", 1)));

    private static Outline outline(String sql) {
        byte[] text = sql.getBytes(StandardCharsets.UTF_8);
        return Outline.of(text, Classifier.classify(text, Dialect.STANDARD).getFirst());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            SELECT * FROM kv WHERE key = 100                                  | 3
            SELECT * FROM public."kv" k WHERE k.key=-5                        | 2
            UPDATE kv SET n = 500 WHERE key IN ('99'::int4, 7)                | 2
            SELECT * FROM kv JOIN b ON kv.key = b.key WHERE kv.key >= 200     | 3
            INSERT INTO kv VALUES (f(1, ARRAY[2, 3]), 150)                    | 3
            INSERT INTO kv (key, value) VALUES (('7'::int4), 150)             | 2
            INSERT INTO kv (value) VALUES (150)                               | 1
            SELECT * FROM kv WHERE key = 'x'                                  | 1
            INSERT INTO kv (                                                  | 1
            """)
    void guessesTheGroup(String sql, int group) {
        assertThat(requireNonNull(KeyGuess.of(outline(sql), LAYOUT)).group(null))
                .isEqualTo(group);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            INSERT INTO kv VALUES (random(), -150)                        | true
            INSERT INTO public.kv (key, value) VALUES (('7'::int4), 150)  | true
            INSERT INTO kv AS k (key) VALUES ($1) ON CONFLICT DO NOTHING  | true
            INSERT INTO kv (key) VALUES ((100)::int * random())           | false
            INSERT INTO kv (key) VALUES (-random())                       | false
            INSERT INTO kv (key) VALUES (DEFAULT)                         | false
            INSERT INTO kv (value) SELECT value FROM kv WHERE key = 1     | false
            """)
    void knowsWhetherAnInsertComputesItsKey(String sql, boolean isGiven) {
        assertThat(requireNonNull(KeyGuess.of(outline(sql), LAYOUT)).isInsertedAsGiven(outline(sql)))
                .isEqualTo(isGiven);
    }

    @Test
    void queryOfACatalogHasNoKey() {
        assertThat(KeyGuess.of(outline("SELECT oid AS kv FROM pg_class c (key) WHERE key = 150"), LAYOUT))
                .isNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ROLLBACK TO SAVEPOINT a           | ROLLBACK_TO
            ROLLBACK PREPARED 'a'             | UNSUPPORTED
            SET CONSTRAINTS ALL IMMEDIATE     | EVERYWHERE
            SELECT set_config('a.b', '', true)| SETTING
            SHOW omnisql.shard_key            | LOCAL
            SHOW omnisql.applied_index        | SHOW_IN_GROUP
            CALL omnisql.rebalance()          | COMMAND
            CALL rebalance()                  | DATA
            /* first */ GRANT a TO b          | DEFINITION
            """)
    void choosesTheAction(String sql, Action action) {
        assertThat(outline(sql).action()).isEqualTo(action);
    }

    @ParameterizedTest
    @ValueSource(strings = {"'se''cret'", "E'se\\'cret'", "$x$secret$x$", "'se'\n'cret'", "U&'se!0063ret' UESCAPE '!'"})
    void removesAPassword(String literal) {
        byte[] sql =
                ("CREATE ROLE \"ä\" PASSWORD " + literal + " VALID UNTIL 'infinity'").getBytes(StandardCharsets.UTF_8);
        assertThat(Passwords.without(sql))
                .isEqualToNormalizingWhitespace("CREATE ROLE \"ä\" PASSWORD NULL VALID UNTIL 'infinity'");
    }
}
