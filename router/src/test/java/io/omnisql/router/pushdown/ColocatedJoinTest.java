package io.omnisql.router.pushdown;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.router.catalog.Range;
import io.omnisql.router.statement.Tokens;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ColocatedJoinTest {
    /** The first two have the same ranges, the third has others, and the last is a reference table. */
    private static final List<Table> TABLES = List.of(
            new Table("a", 1, 1, "k", List.of()),
            new Table("b", 2, 1, "k", List.of()),
            new Table("apart", 3, 2, "k", List.of()),
            new Table("ref", 0, 0, "", List.of()));

    private static Optional<ColocatedJoin> join(String from) {
        return ColocatedJoin.of(new Select(Tokens.of("SELECT 1 FROM " + from), Set.of(), TABLES));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            a                                                     | true
            (a JOIN b ON ((a.k = b.k)))                           | true
            (a x JOIN a y ON ((((x.k)::text = (y.k)::text) AND y.n))) | true
            (a LEFT JOIN b USING (n, k))                          | true
            a, b WHERE ((a.n > 1) AND (b.k = a.k))                | true
            (a LEFT JOIN ref ON ((a.n = ref.n)))                  | true
            (ref CROSS JOIN a)                                    | true
            ref                                                   | false
            a, unknown                                            | false
            a, b                                                  | false
            (a JOIN b USING (n))                                  | false
            (a JOIN b ON ((a.k = b.n)))                           | false
            (a JOIN b ON ((a.k <= b.k)))                          | false
            (a JOIN b ON ((a.k = (b.k + 1))))                     | false
            (a JOIN b ON (((a.k = b.k) OR b.n)))                  | false
            (a JOIN apart ON ((a.k = apart.k)))                   | false
            (a LEFT JOIN b ON (b.n)) WHERE (a.k = b.k)            | false
            (ref LEFT JOIN a ON ((a.n = ref.n)))                  | false
            (a RIGHT JOIN ref ON ((a.n = ref.n)))                 | false
            (a FULL JOIN b ON ((a.k = b.k)))                      | false
            """)
    void rangesJoinAloneOnlyByEqualKeys(String from, boolean isColocated) {
        assertThat(join(from).isPresent()).isEqualTo(isColocated);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            a.k         | true
            (a.k)::text | true
            b.k         | false
            a.n         | false
            (a.k / 2)   | false
            """)
    void onlyAKeyThatIsNeverNullDeterminesTheRange(String expression, boolean determines) {
        ColocatedJoin join = join("(a LEFT JOIN b ON ((a.k = b.k)))").orElseThrow();

        assertThat(join.determinesRange(Tokens.of(expression))).isEqualTo(determines);
    }

    @Test
    void partitionsOfARangeKeepTheNamesOfTheirTables() {
        ColocatedJoin join = join("(a JOIN b y ON ((a.k = y.k))), ref").orElseThrow();

        assertThat(join.within(new Range(7, 1, null, null, 2)))
                .isEqualToIgnoringWhitespace(
                        "(omnisql_ranges.t1_r7 \"a\" JOIN omnisql_ranges.t2_r7 \"y\" ON ((a.k = y.k))), ref");
    }
}
