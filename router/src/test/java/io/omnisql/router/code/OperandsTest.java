package io.omnisql.router.code;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OperandsTest {
    private static boolean usesColumn(String text, boolean isOfClient) {
        var operands = new Operands();
        operands.add(text, isOfClient, text.startsWith("do "));
        return operands.hasAny(Set.of("c"));
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            select a, t."c", c as d from t where c is not null order by c desc => false
            update t set a = 'c', c = now() returning c                        => false
            insert into t (c) values (1) on conflict (a) do update set c = excluded.c => false
            select a, c = now() from t                                         => true
            select greatest(a, c) from t                                       => true
            select d from (select c as d from t) s                             => true
            select a from t where case when b then c = now() end               => true
            update t set a = c                                                 => true
            insert into t (a) select c from t                                  => true
            insert into t (select c from t)                                    => true
            do 'begin perform c from t; end'                                   => true
            """)
    void statementOfAClient(String text, boolean isOperand) {
        assertThat(usesColumn(text, true)).isEqualTo(isOperand);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            begin if new.c is not distinct from old.c then new.c = now(); end if; end => false
            begin new.c := coalesce(new.c, now()); end                                => false
            begin insert into log values (new.c, now()); insert into log select new.c; end => false
            begin x := new.c; end                                                     => true
            begin new.c := now(); if new.a < new.c then return null; end if; end      => true
            begin select c, a into x, y from t; end                                   => true
            select c from t                                                           => true
            """)
    void storedCode(String text, boolean isOperand) {
        assertThat(usesColumn(text, false)).isEqualTo(isOperand);
    }
}
