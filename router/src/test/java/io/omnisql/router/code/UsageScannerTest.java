package io.omnisql.router.code;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UsageScannerTest {
    @ParameterizedTest
    @CsvSource(delimiter = '!', quoteCharacter = '`', textBlock = """
            SELECT set_config('App.Id'::text, f(1, true), false)   ! app.id
            SELECT set_config('app.id' || n, 'a', false)           ! ``
            SELECT set_config($1, 'a', false)                      ! ``
            SET SESSION "app.id" TO 1                              ! app.id
            SET LOCAL TIME ZONE 'UTC'                              ! TimeZone
            SET role.id = 1                                        ! role.id
            SET SESSION AUTHORIZATION DEFAULT                      ! ``
            RESET datestyle                                        ! DateStyle
            RESET ALL                                              ! ``
            BEGIN EXECUTE 'SET ROLE ' || name; END                 ! role
            BEGIN EXECUTE 'RESET app.id' || n; END                 ! ``
            BEGIN EXECUTE format('SET app.id%s = 1', n); END       ! ``
            """)
    void findsTheNameOfASettingOnlyIfItIsConstant(String code, String name) {
        assertThat(SettingChanges.ofCommand(code.getBytes(UTF_8)).names()).containsExactly(name);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            SELECT x, y FROM s.a, (b JOIN "C" ON x = y), d ORDER BY x, y FOR UPDATE OF a | READ   | C a b d
            INSERT INTO a (x, y) SELECT x, y FROM b                                      | READ   | a b
            INSERT INTO a VALUES (1) ON CONFLICT (x) DO UPDATE SET y = 1                 | UPDATE | a
            MERGE INTO a USING b ON true WHEN MATCHED THEN DELETE                        | DELETE | a
            SELECT FROM ONLY (s.a), b FETCH FIRST ROW ONLY                               | ONLY   | a
            SELECT FROM unnest(x) WITH ORDINALITY AS w (id, n), a                        | READ   | a
            SELECT FROM a AS values, ONLY b                                              | ONLY   | b
            DO 'BEGIN EXECUTE ''DELETE FROM a''; END'                                    | DELETE | a
            SELECT 'FROM a' /* FROM b */ FROM c                                          | READ   | c
            """)
    void findsTheRelationsOfAStatement(String sql, Reference.Use use, String names) {
        assertThat(SchemaCode.NONE
                        .reachOf(sql.getBytes(UTF_8))
                        .all()
                        .getFirst()
                        .usage()
                        .references())
                .filteredOn(reference -> reference.use() == use)
                .extracting(Reference::name)
                .containsExactlyInAnyOrder(names.split(" ", -1));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            BEGIN SET LOCAL a.b = 1; SET CONSTRAINTS ALL DEFERRED; END        | LOCAL_SETTING
            SELECT set_config('a.b', f(1, true), is_local)                    | LOCAL_SETTING SESSION_SETTING
            BEGIN EXECUTE format('SET ROLE %I', name); END                    | SESSION_SETTING DYNAMIC
            BEGIN EXECUTE concat('UPDATE ', name, ' SET n = 1'); END          | DYNAMIC
            BEGIN RAISE 'no % on %', TG_OP, TG_TABLE_NAME; END                | ``
            BEGIN NEW.source := pg_partition_root(TG_RELID); END              | TRIGGER_ROOT
            BEGIN RAISE NOTICE 'x'; NEW.source := TG_RELID::regclass; END     | OBJECT_NAME TRIGGER_TABLE
            SELECT nextval(('s')::regclass), 'a'::regconfig                   | NEXT_VALUE
            SELECT nextval('s'), ('t'::regclass)::bigint                      | OBJECT_NAME OBJECT_NUMBER NEXT_VALUE
            SELECT CAST(to_regtype('t') AS oid)                               | OBJECT_NAME OBJECT_NUMBER
            SELECT c.relkind = 'r' AND contype = 'p'                          | UNPARTITIONED_KIND
            SELECT relkind = ANY ('{i,r,p}')                                  | UNPARTITIONED_KIND
            SELECT relkind = 'r' OR relkind::text IN ('m', 'p')               | ``
            SELECT relkind = 'v' AND mode = 'r'                               | ``
            DECLARE n int; listen boolean; BEGIN UNLISTEN *; END              | CHANNELS
            DECLARE n int; BEGIN LISTEN news; END                             | LISTEN
            `BEGIN EXECUTE 'LISTEN ' || name; END`                            | LISTEN DYNAMIC
            SELECT pg_catalog.pg_export_snapshot()                            | SNAPSHOT_EXPORT
            SELECT (SELECT 1 WHERE a), f(at => now())                         | TIME
            IF a THEN NEW.at := current_timestamp; END IF                     | TIME
            INSERT INTO t SELECT a, now() - interval '1 day' FROM s           | TIME PAST_TIME WRITE
            UPDATE t SET a = now() - b                                        | TIME PAST_TIME WRITE
            INSERT INTO t VALUES (1) RETURNING at <= now()                    | TIME_CONDITION WRITE
            SELECT a WHERE at < 'now' AND day = current_date                  | TIME_CONDITION DATE
            SELECT a WHERE b IN (SELECT 1) AND at = date_trunc('day', now())  | TIME_CONDITION
            SELECT at <= localtimestamp                                       | TIME_CONDITION
            SELECT a WHERE CASE WHEN b THEN c END AND now() > at              | TIME_CONDITION
            SELECT DISTINCT ON (a) a, now()                                   | TIME
            SELECT at > CURRENT_TIMESTAMP - INTERVAL '7 days'                 | PAST_CONDITION
            SELECT a WHERE (at > (now() - '01:00:00'::interval))              | PAST_CONDITION
            SELECT at > now() - '1 hour'::interval / 3600                     | TIME_CONDITION
            SELECT at > now() - interval '1 second'                           | TIME_CONDITION
            SELECT now() - age                                                | TIME PAST_TIME
            SELECT min(x) AS xmin, CASE WHEN a THEN lock ELSE notify END      | ``
            """)
    void findsTheFeaturesOfCode(String code, String features) {
        assertThat(UsageScanner.ofCode(code.getBytes(UTF_8)).features().stream()
                        .map(Feature::name)
                        .collect(Collectors.joining(" ")))
                .isEqualTo(features);
    }

    @Test
    void takesNoValueOfAStatementForListen() {
        assertThat(UsageScanner.ofStatement(
                                "INSERT INTO song VALUES ('Listen up')".getBytes(UTF_8),
                                UsageScanner.Strings.COMMANDS,
                                Set.of())
                        .features())
                .doesNotContain(Feature.LISTEN);
    }
}
