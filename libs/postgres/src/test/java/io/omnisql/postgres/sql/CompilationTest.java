package io.omnisql.postgres.sql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CompilationTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "DECLARE x price.p%TYPE; BEGIN END",
                "DECLARE x price%ROWTYPE; BEGIN END",
                "DECLARE x date.d%TYPE; BEGIN END",
                "DECLARE x name%ROWTYPE; BEGIN END",
                "DECLARE n int := 1; x CONSTANT mood := 'ok'; BEGIN END",
                "DECLARE x zone; BEGIN END",
                "DECLARE x double; BEGIN END",
                "DECLARE x \"Text\"; BEGIN END",
                "DECLARE x text COLLATE mine; BEGIN END",
                "DECLARE \"begin\" mood; BEGIN END",
                "DECLARE n int; DECLARE x mood; BEGIN END",
                "DECLARE c CURSOR (m mood) FOR SELECT m; BEGIN END",
                "BEGIN IF a THEN <<inner>> DECLARE x mood[]; BEGIN END; END IF; END",
                "DECLARE x alias.id%TYPE; BEGIN END",
                "DECLARE x cursor.position%TYPE; BEGIN END",
                "DECLARE n int; BEGIN CALL counted(n); END"
            })
    void findsWhatTheFirstCallFixes(String source) {
        assertThat(Compilation.of(source)).isEqualTo(Footprint.COMPILED);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT a.b % 2 FROM price a",
                "BEGIN NEW.changed := now(); RETURN NEW::price; END",
                "DECLARE r record; n CONSTANT numeric(5, 2) NOT NULL := price.of(1) % 2; t text[] DEFAULT a.b; BEGIN x := y.z; END",
                "DECLARE d double precision = a.b; t timestamp(3) with time zone; v character varying; BEGIN END",
                "DECLARE a ALIAS FOR $1; c NO SCROLL CURSOR FOR SELECT p.n FROM price p; BEGIN END",
                "BEGIN RETURN (SELECT call.id FROM phone.call); END",
                "BEGIN RAISE 'unknown: declare x mood'; /* declare x mood; */ END"
            })
    void otherCodeIsTheSameForEachCaller(String source) {
        assertThat(Compilation.of(source)).isEqualTo(Footprint.NONE);
    }
}
