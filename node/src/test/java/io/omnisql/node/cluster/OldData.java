package io.omnisql.node.cluster;

import static io.omnisql.testkit.TestCluster.execute;
import static io.omnisql.testkit.TestCluster.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import io.omnisql.postgres.server.Names;
import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.Program;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Stores the same objects and rows in a cluster of an old release and in a plain PostgreSQL, and compares the two after the upgrade. */
final class OldData implements AutoCloseable {
    /** What both old releases accept. The older one replaces the functions of time and chance in it. */
    private static final String COMMON = """
            CREATE TYPE mood AS ENUM ('sad', 'glad')
            CREATE TABLE item (id serial PRIMARY KEY, name text UNIQUE, mood mood DEFAULT 'glad')
            CREATE TABLE note (number int GENERATED ALWAYS AS IDENTITY, text text)
            CREATE TABLE event (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), at timestamptz DEFAULT now(), \
            day date DEFAULT current_date, exact timestamptz DEFAULT current_timestamp(3), wall time DEFAULT localtime(0), \
            dice int DEFAULT random(1, 6), share float8 DEFAULT random())
            CREATE VIEW recent AS SELECT id, localtimestamp AS seen FROM event WHERE at > clock_timestamp() - interval '1 day'
            CREATE FUNCTION age_of(t timestamptz) RETURNS interval LANGUAGE sql STABLE AS $$ SELECT now() - t + (current_date - current_date) * interval '1 s' $$
            CREATE ROLE reporter LOGIN PASSWORD 'of the reporter'
            GRANT SELECT ON item TO reporter
            INSERT INTO item (name) VALUES ('one'), ('two')
            INSERT INTO note (text) VALUES ('without a key')""";

    /** What only the later release accepts. It has replaced the functions of large objects and signals. */
    private static final String LATER = """
            CREATE TABLE file (name text, content oid DEFAULT lo_creat(-1))
            INSERT INTO file VALUES ('large', lo_from_bytea(4711, 'a large object'))
            CREATE MATERIALIZED VIEW cancelled AS SELECT pg_cancel_backend(id) FROM item WHERE false
            CREATE DOMAIN stamp AS timestamptz DEFAULT omnisql.now()
            CREATE TABLE reading (day int, value int) PARTITION BY RANGE (day)
            CREATE TABLE first_readings PARTITION OF reading FOR VALUES FROM (0) TO (10)
            BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO reading VALUES (1, 2); COMMIT""";

    private static final String KEYED_WRITE = "INSERT INTO item (name) VALUES ('keyed') RETURNING id, name";

    /** An old release may have run initdb of another minor version, so these are compared with a database that it has left alone. */
    private static final List<String> BUILT_IN = List.of(
            "SELECT oid, oid::regprocedure, pronamespace, prosrc, proacl, proconfig FROM pg_proc WHERE pronamespace = 11 ORDER BY 1",
            "SELECT objoid, classoid, objsubid, privtype FROM pg_init_privs ORDER BY 1, 2, 3");

    private static final List<String> CATALOGS = List.of(
            """
            SELECT * FROM (SELECT regexp_replace(concat_ws(' ', pg_describe_object(classid, objid, objsubid), deptype,
                pg_describe_object(refclassid, refobjid, refobjsubid)), '_\\d+', '', 'g') FROM pg_depend) AS d (text)
            WHERE text !~ 'pg_omnisql|idempotency_keys|pg_toast' ORDER BY 1""",
            "SELECT nspname, nspowner::regrole, nspacl FROM pg_namespace WHERE nspname !~ '^pg_(omnisql|temp|toast_temp)' ORDER BY 1",
            "SELECT rolname, rolcreaterole, rolcreatedb, rolpassword IS NULL FROM pg_authid ORDER BY oid",
            "SELECT datname, datdba::regrole FROM pg_database WHERE datname = 'omnisql'",
            "SELECT pg_get_viewdef('pg_prepared_xacts')",
            "SELECT typname, typdefault FROM pg_type WHERE typdefault IS NOT NULL ORDER BY 1",
            """
            SELECT (SELECT count(*) FROM pg_event_trigger), (SELECT count(*) FROM pg_publication),
                (SELECT count(*) FROM pg_replication_origin), (SELECT count(*) FROM pg_db_role_setting)""");

    private final TestCluster cluster;
    private final PlainPostgres plain = new PlainPostgres();
    private List<String> keyedResult = List.of();

    OldData(TestCluster cluster) throws IOException {
        this.cluster = cluster;
    }

    /** Stores a bit of everything that the release supports. */
    void storeSchema(Release release) throws SQLException {
        store(COMMON.lines().toArray(String[]::new));
        if (release != Release.STATEMENTS) {
            store(LATER.lines().toArray(String[]::new));
        }
        keyedResult = writeWithKey();
        storeInPlainPostgres(KEYED_WRITE);
    }

    void store(String... statements) throws SQLException {
        cluster.execute(statements);
        storeInPlainPostgres(statements);
    }

    void storeInPlainPostgres(String... statements) throws SQLException {
        try (Connection connection = plain.connect()) {
            for (String statement : statements) {
                execute(connection, statement.replace("omnisql.", ""));
            }
        }
    }

    private List<String> writeWithKey() throws SQLException {
        try (Connection connection = cluster.leader().connect("leader")) {
            execute(connection, "SET omnisql.idempotency_key = 'from before the upgrade'");
            return query(connection, KEYED_WRITE);
        }
    }

    /** Checks the upgraded cluster, and that it takes writes. Needs a complete PostgreSQL for pg_dump, which comes last. */
    void assertKept() throws SQLException {
        assertThat(writeWithKey()).as("the repetition of a write").isEqualTo(keyedResult);
        try (Connection reporter =
                        cluster.leader().connect("reporter", Names.DATABASE, Map.of("password", "of the reporter"));
                Connection expected = plain.connect()) {
            assertThat(query(reporter, "TABLE item")).isEqualTo(query(expected, "TABLE item"));
        }
        assertEqualCatalogs();
        store("INSERT INTO item (name) VALUES ('after the upgrade')", "INSERT INTO note (text) VALUES ('after')");
        cluster.execute("BEGIN", "INSERT INTO event DEFAULT VALUES", "SELECT age_of(now()) FROM recent", "ROLLBACK");
        cluster.execute("ALTER ROLE app SET omnisql.read_level = 'local'", "ALTER ROLE app RESET ALL");
        cluster.assertEqualDumps();
        String password = TestCluster.PASSWORD.replace(" ", "%20");
        assertIterableEquals(
                dump("postgresql://app:" + password + "@127.0.0.1:" + plain.port() + "/omnisql"),
                dump(cluster.uri(cluster.awaitLeader())));
    }

    private void assertEqualCatalogs() throws SQLException {
        try (Connection actual = cluster.leader().connectToPostgres();
                Connection untouched = cluster.leader().connectToPostgres("template1");
                Connection expected = plain.connectAsSuperuser(Names.DATABASE)) {
            for (String catalog : BUILT_IN) {
                assertIterableEquals(query(untouched, catalog), query(actual, catalog), catalog);
            }
            for (String catalog : CATALOGS) {
                List<String> rows = query(actual, catalog).stream()
                        .map(row -> row.replace(Names.SUPERUSER, "postgres"))
                        .toList();
                assertIterableEquals(query(expected, catalog), rows, catalog);
            }
        }
    }

    private static List<String> dump(String uri) {
        Program.Result dump = Program.run(Path.of("."), Duration.ofMinutes(1), PostgresPrograms.path("pg_dump"), uri);
        assertThat(dump.exitCode()).as(dump.output()).isZero();
        // pg_dump writes a random key, and only later minor versions give each column an option with a position of
        // their WAL.
        return dump.output()
                .lines()
                .filter(line -> !line.matches("\\\\(un)?restrict .*|.* SET \\(pg_attver=\\d+\\);"))
                .toList();
    }

    @Override
    public void close() throws IOException {
        plain.close();
    }
}
