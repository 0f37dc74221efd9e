package io.omnisql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.Program;
import io.omnisql.testkit.SharedCluster;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** pgBadger counts the same statements and errors in the leader's log as in that of a plain PostgreSQL. */
@Tag("long")
class PgBadgerIT {
    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster();

    private static final String SCHEMA = """
            CREATE TABLE t (n int);
            CREATE FUNCTION checked(n int) RETURNS int LANGUAGE plpgsql AS
              'BEGIN IF n = 1 THEN RAISE serialization_failure; END IF; RETURN n; END'""";

    /** pgbench goes on only after failures of serialization. The pause lets the node restore the text in pg_stat_activity. */
    private static final String SCRIPT = """
            \\set n random(1, 4)
            \\set m random(1, 4)
            SET work_mem = '5MB';
            INSERT INTO t VALUES (checked(:n));
            \\if :n = 2 and :m = 2
            \\sleep 300 ms
            \\endif
            SELECT count(*) FROM t;
            BEGIN;
            UPDATE t SET n = checked(:m);
            END;
            """;

    private static final String LOGGING = "ALTER DATABASE %s SET log_min_duration_statement = 0";
    private static final String FIRST = "SELECT 'first of pgbench'";
    private static final String LAST = "SELECT 'last of pgbench'";

    @TempDir
    Path folder;

    @Test
    void countsAreThoseOfAPlainPostgres() throws IOException, SQLException {
        assumeTrue(Program.isInstalled("pgbadger"), "pgbadger is not installed");
        PostgresPrograms.assumeAvailable();
        List<String> expected;
        try (var plain = new PlainPostgres();
                Connection superuser = plain.connectAsSuperuser("postgres")) {
            TestCluster.execute(superuser, LOGGING.formatted(TestCluster.DATABASE));
            Path data =
                    Path.of(TestCluster.query(superuser, "SHOW data_directory").getFirst());
            expected = counts(plain.url(), data.resolveSibling("log"));
        }
        TestNode leader = CLUSTER.leader();
        leader.executeInPostgres(LOGGING.formatted(CLUSTER.database()));

        List<String> counted =
                counts(CLUSTER.uri(CLUSTER.follower()), leader.postgresData().resolveSibling("log/postgresql.log"));

        assertThat(expected).hasSize(4).noneMatch(line -> line.endsWith(" 0"));
        assertThat(counted).isEqualTo(expected);
    }

    private List<String> counts(String uri, Path log) throws IOException {
        Files.writeString(folder.resolve("script"), SCRIPT);
        run(PostgresPrograms.path("psql"), "-X", "-c", SCHEMA, "-c", FIRST, uri);
        for (String protocol : List.of("simple", "extended", "prepared")) {
            run(
                    PostgresPrograms.path("pgbench"),
                    "-n",
                    "-t",
                    "20",
                    "--random-seed=7",
                    "-M",
                    protocol,
                    "-f",
                    "script",
                    uri);
        }
        run(PostgresPrograms.path("psql"), "-X", "-c", LAST, uri);
        String all = await().atMost(TestCluster.TIMEOUT)
                .until(() -> Files.readString(log, StandardCharsets.ISO_8859_1), text -> text.contains(LAST));
        Files.writeString(
                folder.resolve("run.log"),
                all.substring(all.indexOf('\n', all.indexOf(FIRST)) + 1, all.lastIndexOf('\n', all.indexOf(LAST)) + 1));
        return run("pgbadger", "-q", "-f", "stderr", "--prefix", "%m [%p] ", "-x", "text", "-o", "-", "run.log")
                .lines()
                .filter(line -> line.matches("Number of (unique normalized )?(queries|events): .*"))
                .toList();
    }

    private String run(String... command) {
        Program.Result result = Program.run(folder, TestCluster.TIMEOUT, command);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }
}
