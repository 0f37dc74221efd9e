package io.omnisql.router.pushdown;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.router.statement.Tokens;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FilteredCopyTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            COPY t FROM STDIN                        | true
            COPY s."t" (a, b) FROM stdin (FORMAT csv)| true
            COPY t TO STDOUT                         | false
            COPY t FROM 'file'                       | false
            COPY t FROM STDIN WHERE a > 1            | false
            COPY t FROM STDIN (DEFAULT 'x')          | false
            COPY t FROM STDIN ("default" 'x')        | false
            COPY t (U&"a") FROM STDIN                | false
            """)
    void groupsFilterOnlyPlainData(String sql, boolean isFiltered) {
        assertThat(FilteredCopy.of(Tokens.of(sql)).isPresent()).isEqualTo(isFiltered);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            COPY t FROM STDIN (FREEZE)                       | COPY t FROM STDIN (FREEZE off)
            COPY t FROM STDIN WITH (FORMAT csv, freeze on)   | COPY t FROM STDIN WITH (FORMAT csv, FREEZE off)
            COPY t FROM STDIN (NULL 'freeze')                |
            COPY t FROM STDIN                                |
            """)
    void freezeIsTurnedOff(String sql, @Nullable String changed) {
        assertThat(FilteredCopy.withoutFreeze(Tokens.of(sql)).map(String::strip).orElse(null))
                .isEqualTo(changed);
    }
}
