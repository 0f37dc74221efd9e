package io.omnisql.router.statement;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.postgres.sql.Classifier;
import io.omnisql.postgres.sql.Dialect;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.catalog.Range;
import io.omnisql.router.catalog.ShardedTable;
import io.vertx.core.buffer.Buffer;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeyLookupTest {
    private static final int BIGINT = 20;
    private static final int NUMERIC = 1700;
    private static final String PLAIN = "SELECT * FROM kv WHERE key = $1";
    private static final List<Range> RANGES =
            List.of(new Range(1, 1, null, "-5", 1), new Range(2, 1, "-5", "100", 2), new Range(3, 1, "100", null, 1));

    private static @Nullable KeyLookup lookup(String sql, String keyType, int parameterType) {
        var layout = new Layout(
                1, 4, List.of(), RANGES, List.of(new ShardedTable(1, 1, "public.kv", "kv", "app", "key", keyType, 0)));
        byte[] text = sql.getBytes(UTF_8);
        Outline outline =
                Outline.of(text, Classifier.classify(text, Dialect.STANDARD).getFirst());
        return KeyLookup.of(sql, outline, requireNonNull(KeyGuess.of(outline, layout)), parameterType);
    }

    private static KeyLookup lookup(String sql) {
        return requireNonNull(lookup(sql, "integer", BIGINT));
    }

    private static Parameters parameter(int format, byte[] value) {
        return new Parameters(Buffer.buffer()
                .appendShort((short) 1)
                .appendShort((short) format)
                .appendShort((short) 1)
                .appendInt(value.length)
                .appendBytes(value));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            key=$1 -- end                  | 0 | (key=$1 AND key <= -6) -- end
            key = $1::INTEGER LIMIT 1;     | 2 | (key = $1::INTEGER AND key >= 100) LIMIT 1;
            a OR b AND ("kv".key = $1 OR c)| 1 | a OR b AND (("kv".key = $1 AND "kv".key >= -5 AND "kv".key <= 99) OR c)
            """)
    void addsTheBoundsOfARange(String condition, int range, String bounded) {
        String head = "SELECT * FROM kv WHERE ";
        assertThat(lookup(head + condition).within(RANGES.get(range))).isEqualTo(head + bounded);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "key = $1 + 1",
                "key = $1::smallint::text::int",
                "key = $1[1]",
                "1 + key = $1",
                "(a).key = $1",
                "key >= $1",
                "key IN ($1, 500)",
                "key = $1 IS NULL",
                "key = 7"
            })
    void anythingButACompleteComparisonIsLeftAlone(String condition) {
        assertThat(lookup("SELECT * FROM kv WHERE " + condition, "integer", BIGINT))
                .isNull();
    }

    @Test
    void keyAndParameterMustBeIntegers() {
        assertThat(lookup(PLAIN, "text", BIGINT)).isNull();
        assertThat(lookup(PLAIN, "integer", NUMERIC)).isNull();
    }

    @ParameterizedTest
    @CsvSource({"-6, 1", "-5, 2", "+99, 2", "100, 3", "-9223372036854775808, 1", "0x10,", "1_000,", "' 100',", "'',"})
    void findsTheRangeOfAPlainNumberOnly(String text, @Nullable Long id) {
        Range range = lookup(PLAIN).range(parameter(0, text.getBytes(UTF_8)));
        assertThat(range == null ? null : range.id()).isEqualTo(id);
    }

    @ParameterizedTest
    @CsvSource({"fffa, 1", "fffffffb, 2", "0000000000000064, 3"})
    void findsTheRangeOfABinaryNumber(String hex, long id) {
        Range range = lookup(PLAIN).range(parameter(1, HexFormat.of().parseHex(hex)));
        assertThat(requireNonNull(range).id()).isEqualTo(id);
    }
}
