package io.omnisql.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.omnisql.cli.Unpacked.Result;
import io.omnisql.cli.Unpacked.Started;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The page "Move from CloudNativePG or Patroni", step by step, from a plain PostgreSQL to one node. Then imports that must fail. */
@Tag("long")
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MoveInIT {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final String PROGRAMS = System.getenv().getOrDefault("OMNISQL_TEST_POSTGRES_PROGRAMS", "");
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```shell\n(.*?)^```$");
    private static final int PORT_OFFSET = Unpacked.freePortOffset();
    private static final String FUNCTIONS = """
            . "$ROOT/scripts/postgresql.sh"
            sql() { psql -XAtq -v ON_ERROR_STOP=1 "$@"; }
            at_source() { PGHOST=$PWD/plain PGPORT=$SOURCE_PORT PGUSER=postgres "$@"; }
            as() { PGHOST=127.0.0.1 PGPORT=$NODE_PORT PGUSER=$1 PGPASSWORD=s3cret "${@:2}"; }
            """;

    private static @Nullable Started node;

    @TempDir
    static Path folder;

    @BeforeAll
    static void startSourceAndNode() throws Exception {
        assumeFalse(
                PROGRAMS.isEmpty(), "set OMNISQL_TEST_POSTGRES_PROGRAMS to the bin folder of a complete PostgreSQL");
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        ok("""
                mkdir plain
                printf 'local all all trust\\nhost all all 127.0.0.1/32 scram-sha-256\\n' >hba
                start_plain_postgresql "$PWD/plain" "$SOURCE_PORT" "-c listen_addresses=127.0.0.1 -c hba_file=$PWD/hba"
                at_source sql -f "$ROOT/cli/src/test/resources/import-source.sql"
                """);
        Started started = start("exec omnisql start --data cluster --port-offset " + PORT_OFFSET);
        node = started;
        awaitText(started, started.err(), "Web console");
        ok("omnisql status --wait --timeout 300");
    }

    @AfterAll
    static void stopBoth() throws Exception {
        try {
            if (node != null) {
                node.stop();
            }
        } finally {
            ok("[ ! -f plain/data/postmaster.pid ] || stop_plain_postgresql \"$PWD/plain\"");
        }
    }

    @Test
    @Order(1)
    void checkListsWhatWouldNotWorkAndChangesNothing() throws Exception {
        assertThat(refused(step(1)))
                .contains(
                        "error: database shop: only a superuser can create extension \"pgstattuple\"",
                        "role legacy: its MD5 password is not copied",
                        "role postgres: it becomes an ordinary role",
                        "BYPASSRLS is not copied",
                        "its membership in \"pg_monitor\" is not copied",
                        "the setting log_statement is not copied",
                        "publication feed is not copied",
                        "privileges on FUNCTION pg_ls_dir(text) are not copied");

        assertThat(ok(step(2))).contains("found no error");
        assertThat(
                        ok(
                                "omnisql psql -XAtc \"SELECT to_regrole('clerk'), count(*) FROM pg_database WHERE datname ~ '='\""))
                .isEqualTo("|0");
    }

    @Test
    @Order(2)
    void importKeepsPasswordsOwnersPrivilegesAndSettings() throws Exception {
        assertThat(ok(step(3) + step(4)))
                .contains(
                        "database shop: the row counts are equal: tables=3 rows=103",
                        "database a=b 'c': the row counts are equal: tables=1 rows=1");

        assertThat(ok("""
                as clerk sql shop -c 'SELECT count(*), public.is_super() FROM sale' -c 'TABLE public.refunds' -c 'SHOW search_path' \
                  -c 'SHOW work_mem' -c 'SHOW TimeZone' -c "SELECT pg_has_role('pg_monitor', 'USAGE')"
                """).lines())
                .containsExactly("10|f", "1", "\"$user\", sales, \"A, \"\"b\"", "7MB", "Asia/Tokyo", "t");
        assertThat(ok("""
                as shop sql shop -c "SELECT nextval('sales.sale_id_seq'), has_database_privilege('legacy', oid, 'CONNECT'),
                  datdba::regrole, pg_has_role('app', 'shop', 'USAGE') FROM pg_database WHERE datname = 'shop'"
                """)).isEqualTo("101|f|shop|f");
        ok("omnisql api roles '{\"name\": \"shop\", \"memberOf\": [\"pg_read_all_data\"]}'");
        assertThat(schema("as shop"))
                .contains("CREATE SCHEMA sales;", "CREATE SCHEMA \"public x\";")
                .isEqualTo(schema("at_source"));
    }

    @Test
    @Order(3)
    void repeatedImportChangesNothingAndRepeatsTheWarnings() throws Exception {
        assertThat(ok("omnisql import --source-file uri --all-databases --roles"))
                .contains(
                        "was imported before; nothing was changed",
                        "role legacy: its MD5 password is not copied",
                        "role postgres: it becomes an ordinary role",
                        "BYPASSRLS is not copied",
                        "publication feed is not copied");
    }

    @Test
    @Order(4)
    void writeDuringTheImportRollsItBack() throws Exception {
        ok("""
                at_source sql -c 'ALTER SYSTEM RESET default_transaction_read_only' -c 'SELECT pg_reload_conf()'
                at_source sql -c 'SET default_transaction_read_only = off' -c 'CREATE DATABASE busy' \
                  -c 'ALTER DATABASE busy SET default_transaction_read_only = off'
                at_source sql busy -c "SELECT lo_from_bytea(0, 'x')" -c 'CREATE TABLE visit ()'""");

        Result result = importDuringInsert();
        assertThat(result.exitCode()).as("%s", result).isEqualTo(2);
        assertThat(result.out()).contains("public.visit differ: source=1 target=0", "Stop the writes at the source");

        assertThat(ok("omnisql import --source-file uri --database busy --require-equal-counts"))
                .contains("the row counts are equal: tables=1 rows=1");
    }

    @Test
    @Order(5)
    void codeOfTheSourceNeverRunsAsSuperuser() throws Exception {
        assertThat(refused("""
                at_source sql busy -c "CREATE FUNCTION peek(text) RETURNS text LANGUAGE internal AS 'pg_read_file_all'"
                OMNISQL_IMPORT_SOURCE="$(cat uri) dbname=busy" omnisql import"""))
                .contains("refuses function public.peek(text): permission denied for language internal");
        assertThat(refused("""
                omnisql psql -c 'ALTER ROLE postgres RENAME TO former_postgres'
                omnisql api superuser - <<<'{"enabled": true, "password": "s3cret-of-the-superuser"}'
                PGUSER=postgres PGPASSWORD=s3cret-of-the-superuser omnisql import --source-file uri""")).contains("must not run as superuser");
    }

    /** pg_dump takes its snapshot before it reads large objects, which the check leaves out. The insert commits when it waits there. */
    private static Result importDuringInsert() throws Exception {
        Started writer = start("""
                at_source sql busy <<'SQL'
                BEGIN;
                LOCK pg_largeobject;
                INSERT INTO visit DEFAULT VALUES;
                \\echo locked
                SET statement_timeout = '5min';
                DO $$ BEGIN
                  WHILE NOT EXISTS (SELECT FROM pg_locks WHERE relation = 'pg_largeobject'::regclass AND NOT granted) LOOP
                    PERFORM pg_sleep(0.05);
                  END LOOP;
                END $$;
                COMMIT;
                SQL""");
        awaitText(writer, writer.out(), "locked");
        Result result = run("omnisql import --source-file uri --database busy");
        assertThat(writer.await().exitCode()).as("%s", result).isZero();
        return result;
    }

    private static void awaitText(Started program, Path output, String text) throws IOException {
        Awaitility.await()
                .atMost(Unpacked.DEADLINE)
                .until(() -> Files.readString(output).contains(text)
                        || !program.process().isAlive());
        assertThat(output).content().as("%s", Files.readString(program.err())).contains(text);
    }

    /** The definitions, owners and privileges in the database shop, except those that the check has warned of. */
    private static List<String> schema(String connection) throws Exception {
        return ok(connection + " pg_dump --schema-only --no-publications shop")
                .lines()
                .filter(line -> !line.matches("|--.*|\\\\(un)?restrict .*|GRANT .*(pg_ls_dir|pgstattuple).*"))
                .toList();
    }

    /** The commands of one numbered section of the page. */
    private static String step(int number) throws IOException {
        String page = Files.readString(ROOT.resolve("docs/move-in.md"));
        int start = page.indexOf("\n## " + number + ". ");
        String commands = BLOCK.matcher(page.substring(start, page.indexOf("\n## ", start + 1)))
                .results()
                .map(block -> block.group(1))
                .collect(Collectors.joining());
        assertThat(commands).contains("omnisql");
        return commands;
    }

    private static String ok(String script) throws Exception {
        return output(script, 0);
    }

    private static String refused(String script) throws Exception {
        return output(script, 2);
    }

    private static String output(String script, int exitCode) throws Exception {
        Result result = run(script);
        assertThat(result.exitCode()).as("%s%n%s", script, result).isEqualTo(exitCode);
        return result.out();
    }

    private static Result run(String script) throws Exception {
        Result result = start(script).await();
        assertThat(result.out() + result.err()).doesNotContain("s3cret", "SCRAM-SHA-256$");
        return result;
    }

    private static Started start(String script) throws IOException {
        Path out = Files.createTempFile(folder, "out", "");
        Path err = Files.createTempFile(folder, "err", "");
        int sourcePort = 15434 + PORT_OFFSET;
        var builder = new ProcessBuilder("bash", "-eo", "pipefail", "-c", FUNCTIONS + script)
                .directory(folder.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("PG"));
        builder.environment()
                .putAll(Map.of(
                        "ROOT",
                        ROOT.toString(),
                        "PATH",
                        ROOT.resolve("bin") + ":" + PROGRAMS + ":" + System.getenv("PATH"),
                        "OMNISQL_DATA",
                        folder.resolve("cluster").toString(),
                        "OMNISQL_POSTGRES_PROGRAMS_FOLDER",
                        PROGRAMS,
                        "OMNISQL_JAVA_OPTS",
                        "-XX:TieredStopAtLevel=1",
                        "NODE_PORT",
                        Integer.toString(15430 + PORT_OFFSET),
                        "SOURCE_PORT",
                        Integer.toString(sourcePort),
                        "source",
                        "host=127.0.0.1 port=" + sourcePort + " user=postgres dbname=postgres",
                        "password",
                        "s3cret"));
        Process process = builder.start();
        process.getOutputStream().close();
        return new Started(process, out, err);
    }
}
