package io.omnisql.router.code;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DynamicCommandsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "EXECUTE 'INSERT INTO ' || name || ' VALUES ($1);' USING NEW",
                "RETURN QUERY EXECUTE format($q$ SELECT * FROM %I $q$, name)",
                "DECLARE q text; BEGIN q := format('DELETE FROM %I', name); q = q || ' WHERE id = $1'; EXECUTE q USING id",
                "DECLARE q text := E'select 1'; BEGIN EXECUTE q; END"
            })
    void codeNamesItsCommands(String code) {
        assertThat(DynamicCommands.areConstant(code.getBytes(UTF_8))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "EXECUTE $1",
                "BEGIN IF command IS NULL THEN command := 'SELECT 1'; END IF; EXECUTE command",
                "DECLARE q ALIAS FOR $1; BEGIN IF q = 'SELECT 1' THEN EXECUTE q",
                "DECLARE q text DEFAULT command; BEGIN IF q IS NULL THEN q := 'SELECT 1'; END IF; EXECUTE q",
                "DECLARE q text := 'SELECT 1'; BEGIN FOREACH q IN ARRAY commands LOOP EXECUTE q",
                "DECLARE q text := E'SELECT 1;\\n'; BEGIN q := q || command; EXECUTE q",
                "EXECUTE 'SELECT 1'; EXECUTE NEW.command",
                "EXECUTE format('%s TO guest', action)",
                "EXECUTE 'EXPLAIN ANALYZE ' || q",
                "EXECUTE format('DO %L', body)",
                "EXECUTE 'SELECT 1; ' || q",
                "EXECUTE format('SELECT 1; %s', q)",
                "DECLARE q text; BEGIN q := 'SELECT 1'; IF given THEN q := command; END IF; EXECUTE q",
                "DECLARE q text; BEGIN q := 'SELECT 1'; SELECT command INTO q; EXECUTE q"
            })
    void callerMayGiveACommand(String code) {
        assertThat(DynamicCommands.areConstant(code.getBytes(UTF_8))).isFalse();
    }
}
