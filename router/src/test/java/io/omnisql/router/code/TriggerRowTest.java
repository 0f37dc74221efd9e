package io.omnisql.router.code;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TriggerRowTest {
    /** A star stands for all columns. */
    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            BEGIN NEW.a := 1; IF NEW.b = 2 THEN NEW."C" = 3; END IF; RETURN NEW; END           => C a
            BEGIN /* the new row */ NEW.tags[1] := NEW.b; RETURN COALESCE(NEW, OLD); END       => tags
            BEGIN SELECT x, y INTO STRICT v, NEW.a FROM t WHERE k = NEW.b; RETURN NEW; END     => a
            BEGIN INSERT INTO audit VALUES (NEW.a, NEW.*); RETURN NULL; END                    => ``
            DECLARE _new record; BEGIN _new := NEW; _new.a = now(); RETURN _new; END           => a
            BEGIN NEW := jsonb_populate_record(NEW, '{}'); RETURN NEW; END                     => *
            BEGIN RETURN NEW #= hstore('a', '1'); END                                          => *
            DECLARE r t; BEGIN SELECT NEW.* INTO r; RETURN r; END                              => *
            DECLARE r t := f(NEW); BEGIN RETURN r; END                                         => *
            DECLARE r ALIAS FOR NEW; BEGIN r := f(); RETURN NEW; END                           => *
            BEGIN CALL fill(NEW); RETURN NEW; END                                              => *
            """)
    void findsTheColumnsThatItMaySet(String code, String columns) {
        assertThat(String.join(
                        " ",
                        TriggerRow.assignedBy(code).stream()
                                .map(column -> column.equals(TriggerRow.ANY_COLUMN) ? "*" : column)
                                .sorted()
                                .toList()))
                .isEqualTo(columns);
    }
}
