package io.omnisql.node.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.apply.DatabaseBootstrap;
import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.postgres.TestPostgres;
import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TableScanTest {
    @AutoClose
    static TestPostgres postgres;

    @AutoClose
    PostgresSession session;

    @BeforeAll
    static void start() throws IOException {
        postgres = TestPostgres.start();
        DatabaseBootstrap.prepare(postgres.instance());
    }

    @BeforeEach
    void createTables() throws IOException {
        session = postgres.session(DatabaseBootstrap.DATABASE);
        session.execute("DROP SCHEMA public CASCADE; CREATE SCHEMA public; CREATE TABLE other ();"
                + " CREATE TABLE t (v text); INSERT INTO t VALUES ('a'), ('b')");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            UPDATE t SET v = v WHERE v = 'a'        | ""
            CREATE UNLOGGED TABLE u AS SELECT 1     | ""
            UPDATE t SET v = NULL WHERE v = 'a'     | public.t
            INSERT INTO t VALUES ('c'), ('c')       | public.t
            DROP TABLE t                            | the list of tables
            """)
    void checksumsDependOnReplicatedRowsButNotOnTheirOrder(String change, String difference) throws IOException {
        TableChecksums before = scanDuring("");
        session.execute(change);

        assertThat(String.join(",", scanDuring("").differences(before))).isEqualTo(difference);
    }

    @Test
    void laterWritesAreNotSeen() throws IOException {
        TableChecksums before = scanDuring("");

        assertThat(scanDuring("DELETE FROM t")).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({"TRUNCATE t", "BEGIN; LOCK t"})
    void tableThatCannotBeReadInTheSnapshotIsSkipped(String statement) throws IOException {
        assertThat(scanDuring(statement).byTable()).containsOnlyKeys(TableScan.TABLE_LIST, "public.other");
    }

    @Test
    void tableWithAVeryLargeRowIsSkipped() throws IOException {
        session.execute("INSERT INTO t VALUES (repeat('x', 9000000))");

        assertThat(scanDuring("").byTable()).containsOnlyKeys(TableScan.TABLE_LIST, "public.other");
    }

    @Test
    void ddlStatementEndsTheScan() throws IOException {
        String ddl = "ALTER TABLE t ADD w int; UPDATE omnisql.applied SET definition_index = definition_index + 1";

        assertThat(scanDuring(ddl).byTable()).containsOnlyKeys(TableScan.TABLE_LIST);
    }

    @Test
    void noFunctionOfAClientRuns() throws IOException {
        session.execute("CREATE FUNCTION f() RETURNS text IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN RETURN ''; END $$");
        session.execute("CREATE INDEX ON t ((v || f())); CREATE POLICY p ON t USING (f() = '');"
                + " ALTER TABLE t ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY");
        session.execute(
                "CREATE OR REPLACE FUNCTION f() RETURNS text IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN RAISE 'ran'; END $$");

        assertThat(scanDuring("").byTable()).containsKey("public.t");
    }

    private TableChecksums scanDuring(String statements) throws IOException {
        try (var scan = new TableScan(postgres.instance(), 1)) {
            session.execute(statements);
            return scan.run();
        }
    }
}
