package io.omnisql.router;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.Program;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/** A reader sees a transaction in all groups or in none. Another router commits at chosen moments of the reader's work. */
@Tag("long")
@Tag("full")
class CommonSnapshotIT {
    private static final String TOTAL = "SELECT sum(cents) FROM purse";
    private static final String REPEATABLE = "BEGIN ISOLATION LEVEL REPEATABLE READ";
    private static final String READ_FIRST_GROUP = "SELECT cents FROM purse WHERE id = 1";
    private static final String TRANSFER =
            "UPDATE purse SET cents = cents - 30 WHERE id = 1; UPDATE purse SET cents = cents + 30 WHERE id = 101";

    @TempDir
    static Path folder;

    @SuppressWarnings("NullAway.Init")
    private static TestDatabase database;

    @SuppressWarnings("NullAway.Init")
    private static TestRouter reading;

    @SuppressWarnings("NullAway.Init")
    private static TestRouter writing;

    @BeforeAll
    static void start() throws Exception {
        database = new TestDatabase(folder);
        database.addGroup(1, Map.of());
        database.addGroup(1, Map.of());
        reading = database.addRouter(Map.of());
        writing = database.addRouter(Map.of());
        writing.execute("""
                CREATE TABLE purse (id int PRIMARY KEY, cents int, "$1" text DEFAULT E'ü''\\\\$2');
                CREATE TABLE report (total bigint);
                CREATE TABLE reloaded (n int);
                INSERT INTO reloaded VALUES (1);
                CREATE FUNCTION count_reloaded() RETURNS bigint LANGUAGE plpgsql AS 'BEGIN PERFORM FROM purse; RETURN (SELECT count(*) FROM reloaded); END';
                INSERT INTO purse VALUES (1, 100), (101, 100);
                CALL omnisql.shard_table('purse', 'id', '{100}');
                CREATE FUNCTION total() RETURNS bigint LANGUAGE sql AS 'SELECT sum(cents) FROM public.purse';
                CREATE TABLE coin (purse int, kind int, PRIMARY KEY (purse));
                CREATE TABLE "Coin's kind, ü" (kind int PRIMARY KEY);
                INSERT INTO coin VALUES (1, 1), (101, 1);
                INSERT INTO "Coin's kind, ü" VALUES (1);
                CALL omnisql.shard_table('coin', 'purse', '{100}');
                CALL omnisql.share_table('"Coin''s kind, ü"');
                CREATE FUNCTION locked_change() RETURNS bigint LANGUAGE plpgsql AS 'DECLARE old int := (SELECT max(cents) FROM purse);
                  BEGIN PERFORM FROM purse FOR UPDATE; RETURN (SELECT max(cents) FROM purse) - old; END'""");
    }

    @AfterAll
    static void stop() throws IOException {
        database.close();
    }

    /** Runs statements at the other router, when a group has answered a request of the reader with this text. */
    private static Wire.Trap writeAfter(String text, String sql) {
        var trap = new Wire.Trap(List.of(text), true, () -> {
            try {
                writing.execute(sql);
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        });
        reading.wires().forEach(wire -> wire.set(trap));
        return trap;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            RESET omnisql.shard_snapshot                                        | 200
            SET omnisql.shard_snapshot = separate                               | 230
            SET omnisql.read_level = local                                      | 230
            SET omnisql.read_level = local; SET omnisql.shard_snapshot = common | 200
            """)
    void repeatableReadHasOneSnapshotUnlessASettingWaivesIt(String setting, String total) throws SQLException {
        try (Connection reader = reading.connect()) {
            TestCluster.execute(reader, setting, REPEATABLE, "SAVEPOINT s", READ_FIRST_GROUP, "ROLLBACK TO s");
            writing.execute(TRANSFER);
            assertThat(TestCluster.query(reader, TOTAL)).containsExactly(total);
        }
    }

    @Test
    void settingIsCheckedAndShown() throws SQLException {
        assertThat(reading.query("SHOW omnisql.shard_snapshot")).containsExactly("auto");
        try (Connection reader = reading.connect(Map.of("options", "-c omnisql.shard_snapshot=separate"))) {
            assertThat(TestDatabase.stateOf(reader, "SET omnisql.shard_snapshot = fast"))
                    .isEqualTo("22023");
            assertThat(TestCluster.query(reader, "SHOW omnisql.shard_snapshot")).containsExactly("separate");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                TOTAL,
                "INSERT INTO report " + TOTAL + " RETURNING total",
                "WITH counted AS (" + TOTAL + ") INSERT INTO report TABLE counted RETURNING total",
                "UPDATE reloaded SET n = (" + TOTAL + ") RETURNING n",
                "UPDATE reloaded SET n = (SELECT total()) RETURNING n"
            })
    void statementOfAReadCommittedBlockHasOneSnapshotWithItsEarlierWrites(String sql) throws SQLException {
        try (Connection reader = reading.connect()) {
            TestCluster.execute(reader, "BEGIN", TOTAL, "INSERT INTO purse VALUES (102, 5)");
            Wire.Trap transfer = writeAfter("FETCH ", TRANSFER);
            assertThat(TestCluster.query(reader, sql)).containsExactly("205");
            assertThat(transfer.sprung()).isCompleted();
            String next = "SELECT cents FROM purse WHERE id <> 102 ORDER BY id";
            assertThat(TestCluster.query(reader, next)).isEqualTo(writing.query(next));
            assertThat(TestCluster.query(reader, "SELECT name FROM pg_cursors WHERE name <> ''"))
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void splitQueryHasTheSnapshotsOfTheBarrier(boolean isAutocommit) throws SQLException {
        String sql = "SELECT min(cents), max(cents) FROM purse";
        try (Connection reader = reading.connect()) {
            reader.setAutoCommit(isAutocommit);
            List<String> before = TestCluster.query(reader, sql);
            Wire.Trap transfer = writeAfter("linearizable */ SELECT; COMMIT", TRANSFER);
            assertThat(TestCluster.query(reader, sql)).isEqualTo(before);
            assertThat(transfer.sprung()).isCompleted();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "TRUNCATE coin; INSERT INTO coin VALUES (1, 1), (101, 1)",
                "ALTER TABLE coin ALTER kind TYPE bigint",
                "TRUNCATE \"Coin's kind, ü\"; INSERT INTO \"Coin's kind, ü\" VALUES (1)",
                "CALL omnisql.split_range('coin', 50)"
            })
    void splitQueryIsRepeatedIfATableChangesAfterItsSnapshot(String change) throws Exception {
        long before = reading.metric("omnisql_router_split_queries_total");
        Wire.Trap trap = writeAfter("SELECT; COMMIT", change);
        assertThat(reading.query("SELECT count(*) FROM coin JOIN \"Coin's kind, ü\" USING (kind)"))
                .containsExactly("2");
        assertThat(trap.sprung()).isCompleted();
        assertThat(reading.metric("omnisql_router_split_queries_total")).isEqualTo(before + 1);
    }

    @Test
    void statementThatInsertsBeforeItsFirstReadDoesNotSeeItsRows() throws SQLException {
        try (Connection reader = reading.connect()) {
            reader.setAutoCommit(false);
            String sql =
                    "WITH added AS (INSERT INTO purse VALUES (102, 5) RETURNING id) SELECT (" + TOTAL + ") FROM added";

            assertThat(TestCluster.query(reader, sql)).containsExactly("200");
        }
    }

    @Test
    void portalKeepsItsSnapshotWhileOtherStatementsRun() throws SQLException {
        try (Connection reader = reading.connect();
                Statement statement = reader.createStatement()) {
            reader.setAutoCommit(false);
            statement.setFetchSize(1);
            int total = 0;
            for (ResultSet rows = statement.executeQuery("SELECT cents FROM purse"); rows.next(); ) {
                total += rows.getInt(1);
                writing.execute(TRANSFER);
                assertThat(TestCluster.query(reader, TOTAL)).containsExactly("200");
            }
            assertThat(total).isEqualTo(200);
        }
    }

    @Test
    void parametersOfAScanKeepTheirValues() throws SQLException {
        try (Connection reader = reading.connect()) {
            reader.setAutoCommit(false);
            assertThat(TestCluster.query(reader, """
                    SELECT (SELECT count(*) FROM purse WHERE "$1" = wanted AND "$1" <> '$1')
                    FROM unnest(ARRAY[(SELECT min("$1") FROM purse), NULL, '']) AS wanted""")).containsExactly("2", "0", "0");
        }
    }

    @Test
    void functionSeesWhatWasCommittedBeforeItsRowLock() throws SQLException {
        try (Connection reader = reading.connect()) {
            reader.setAutoCommit(false);
            var _ = writeAfter("FETCH ", TRANSFER);
            assertThat(TestCluster.query(reader, "SELECT locked_change()")).containsExactly("30");
        }
    }

    @Test
    void tableThatIsRewrittenAfterTheSnapshotDoesNotLookEmpty() throws SQLException {
        writing.execute("""
                CREATE TABLE rewritten (n int); INSERT INTO rewritten VALUES (1);
                CREATE FUNCTION count_later() RETURNS bigint LANGUAGE plpgsql AS 'BEGIN PERFORM FROM purse; RETURN (SELECT count(*) FROM rewritten); END'""");
        try (Connection reader = reading.connect()) {
            reader.setAutoCommit(false);
            var _ = writeAfter("FETCH ", "ALTER TABLE rewritten ALTER n TYPE bigint");
            assertThat(TestDatabase.stateOf(reader, "SELECT count_later()")).isEqualTo("40001");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            common   | ALTER TABLE reloaded ALTER n TYPE int USING n + 1
            common   | DROP TABLE reloaded; CREATE TABLE reloaded (n int); INSERT INTO reloaded VALUES (1)
            separate | TRUNCATE reloaded; INSERT INTO reloaded VALUES (1)
            """)
    void autocommitQueryIsRepeatedAfterARewrite(String mode, String sql) throws SQLException {
        try (Connection reader = reading.connect()) {
            TestCluster.execute(reader, "SET omnisql.shard_snapshot = " + mode);
            Wire.Trap rewrite = writeAfter("FETCH ", sql);
            assertThat(TestCluster.query(reader, "SELECT count_reloaded()")).containsExactly("1");
            assertThat(rewrite.sprung()).isCompleted();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                REPEATABLE,
                REPEATABLE + "; LOCK report; SAVEPOINT s",
                REPEATABLE + "; SET CONSTRAINTS ALL DEFERRED",
                REPEATABLE + "; SET LOCAL omnisql.shard_table = purse; SET LOCAL omnisql.shard_key = 1",
                "BEGIN ISOLATION LEVEL SERIALIZABLE"
            })
    void snapshotHasTheWritesThatAFirstLockHasWaitedFor(String begin) {
        Awaitility.await()
                .atMost(TestCluster.TIMEOUT)
                // The barrier can expire on a slow machine.
                .ignoreExceptionsMatching(
                        e -> e instanceof SQLException failure && "40001".equals(failure.getSQLState()))
                .until(() -> {
                    assertThat(readAfterWaitingForATransfer(begin)).isEqualTo(writing.query(READ_FIRST_GROUP));
                    return true;
                });
    }

    private static List<String> readAfterWaitingForATransfer(String begin) throws SQLException {
        try (Connection reader = reading.connect();
                Connection writer = writing.connect()) {
            TestCluster.execute(writer, "BEGIN", TRANSFER);
            TestCluster.execute(reader, "SET lock_timeout = '5min'", begin);
            var lock = CompletableFuture.supplyAsync(() -> TestDatabase.stateOf(reader, "LOCK purse IN SHARE MODE"));
            String waiting = "SELECT FROM pg_locks WHERE relation = 'purse'::regclass AND NOT granted";
            Awaitility.await()
                    .atMost(TestCluster.TIMEOUT)
                    .until(() ->
                            lock.isDone() || !TestCluster.query(writer, waiting).isEmpty());
            TestCluster.execute(writer, "COMMIT");
            assertThat(lock).succeedsWithin(TestCluster.TIMEOUT).isEqualTo("");
            List<String> cents = TestCluster.query(reader, READ_FIRST_GROUP);
            assertThat(TestDatabase.stateOf(writer, "BEGIN; LOCK purse IN ROW EXCLUSIVE MODE NOWAIT"))
                    .isEqualTo("55P03");
            TestCluster.execute(reader, "COMMIT");
            return cents;
        }
    }

    @Test
    void transactionWhoseBarrierExpiresAfterLockCannotGoOn() throws SQLException {
        try (Connection reader = reading.connect()) {
            TestCluster.execute(reader, REPEATABLE, "LOCK report IN ACCESS SHARE MODE", "SAVEPOINT s");
            var _ = writeAfter("linearizable */ SELECT", TRANSFER);
            assertThat(TestDatabase.stateOf(reader, READ_FIRST_GROUP)).isEqualTo("40001");
            TestCluster.execute(reader, "ROLLBACK TO s");
            assertThat(TestDatabase.stateOf(reader, READ_FIRST_GROUP)).isEqualTo("40001");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                TOTAL,
                REPEATABLE + ";" + TOTAL,
                REPEATABLE + ";" + READ_FIRST_GROUP,
                REPEATABLE + "; TRUNCATE report"
            })
    void cancelDuringTheBarrierStopsOnlyItsStatement(String sql) throws SQLException {
        try (Connection reader = reading.connect()) {
            var cancel = new FutureTask<>(() -> {
                reader.unwrap(PGConnection.class).cancelQuery();
                return true;
            });
            var trap = new Wire.Trap(List.of("linearizable */ SELECT"), true, cancel);
            reading.wires().forEach(wire -> wire.set(trap));
            assertThat(TestDatabase.stateOf(reader, sql)).isEqualTo("57014");
            TestCluster.execute(reader, "ROLLBACK");
            assertThat(TestCluster.query(reader, TOTAL)).containsExactly("200");
        }
    }

    @Test
    void routerThatHangsInTheBarrierStopsNoCommitAndTakesNewSnapshots() throws SQLException {
        try (Connection reader = reading.connect()) {
            Wire.Trap transfer = writeAfter("linearizable */ SELECT", TRANSFER);
            TestCluster.execute(reader, REPEATABLE);
            assertThat(TestCluster.query(reader, READ_FIRST_GROUP)).isEqualTo(writing.query(READ_FIRST_GROUP));
            assertThat(transfer.sprung()).isCompleted();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PREPARE TRANSACTION", "COMMIT PREPARED"})
    void readerSeesNoHalfOfACommitWhoseRouterHangs(String phase) throws SQLException {
        try (Connection reader = reading.connect()) {
            TestCluster.execute(reader, TOTAL);
            var total = new FutureTask<>(() -> TestCluster.query(reader, TOTAL));
            var trap = new Wire.Trap(List.of(phase), phase.startsWith("PREPARE"), total);
            writing.wires().forEach(wire -> wire.set(trap));
            writing.execute(TRANSFER);
            assertThat(total).succeedsWithin(TestCluster.TIMEOUT).isEqualTo(List.of("200"));
        }
    }

    @Test
    void dumpMayHaveAnotherApplicationName() throws IOException {
        PostgresPrograms.assumeAvailable();
        String named = "--dbname=host=127.0.0.1 port=%d dbname=omnisql user=%s password='%s' application_name=nightly"
                .formatted(reading.sqlPort(), TestCluster.ROLE, TestCluster.PASSWORD);
        assertThat(outputOf(run("pg_dump", reading.sqlPort(), named, "--table=purse")))
                .contains("\n1\t", "\n101\t");
    }

    @ParameterizedTest
    @CsvSource({"nightly, 1, would miss rows", "omnisql_partial_dump, 0, CREATE TABLE public.purse"})
    void groupRefusesADumpUnlessItAsksForAPartialOne(String application, int exitCode, String output)
            throws IOException {
        PostgresPrograms.assumeAvailable();
        int port = database.group(1).node(1).sqlPort();
        String named = "--dbname=host=127.0.0.1 port=%d dbname=omnisql user=%s password='%s' application_name=%s"
                .formatted(port, TestCluster.ROLE, TestCluster.PASSWORD, application);

        Program.Result result = run("pg_dump", port, named, "--table=purse");

        assertThat(result.output()).contains(output);
        assertThat(result.exitCode()).isEqualTo(exitCode);
    }

    private static Program.Result run(String program, int port, String... options) throws IOException {
        String server = "--dbname=host=127.0.0.1 port=%d dbname=omnisql user=%s password='%s'"
                .formatted(port, TestCluster.ROLE, TestCluster.PASSWORD);
        return Program.run(
                folder,
                TestCluster.TIMEOUT,
                Stream.concat(Stream.of(PostgresPrograms.path(program), server), Stream.of(options))
                        .toArray(String[]::new));
    }

    private static String outputOf(Program.Result result) {
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    /** Without the lines that have versions of programs or columns, or a random key. */
    private static List<String> schemaOfShop(int port) throws IOException {
        return outputOf(run("pg_dump", port, "--schema-only", "--schema=shop"))
                .lines()
                .filter(line -> !line.matches("(--|\\\\).*|.* SET \\(pg_attver=\\d+\\);"))
                .toList();
    }

    @Test
    void plainPostgresRestoresADumpWithOneSnapshot() throws Exception {
        PostgresPrograms.assumeAvailable();
        String shop = """
            CREATE SCHEMA shop;
            CREATE TYPE shop.state AS ENUM ('open', 'paid');
            CREATE TABLE shop.country (id serial PRIMARY KEY, name text);
            CREATE TABLE shop."Bü ""y"".er" (id int PRIMARY KEY, twice int GENERATED ALWAYS AS (2 * id) STORED) WITH (fillfactor = 70);
            CREATE TABLE shop.bill (buyer int NOT NULL REFERENCES shop."Bü ""y"".er", id int GENERATED ALWAYS AS IDENTITY, state shop.state);
            CREATE INDEX ON shop.bill (state);
            CREATE VIEW shop.sale AS SELECT twice, bill.id, state FROM shop.bill JOIN shop."Bü ""y"".er" b ON b.id = buyer;
            ALTER TABLE shop.bill ENABLE ROW LEVEL SECURITY;
            CREATE POLICY paid ON shop.bill USING (state = 'paid');
            GRANT SELECT ON shop.bill TO PUBLIC;
            """;
        writing.execute(shop + """
            CALL omnisql.shard_table('shop."Bü ""y"".er"', 'id', '{100}');
            CALL omnisql.shard_table('shop.bill', 'buyer', together_with => 'shop."Bü ""y"".er"')""", """
            INSERT INTO shop.country (name) VALUES ('Peru');
            INSERT INTO shop."Bü ""y"".er" VALUES (1); INSERT INTO shop.bill (buyer, state) VALUES (1, 'open');
            INSERT INTO shop."Bü ""y"".er" VALUES (101); INSERT INTO shop.bill (buyer, state) VALUES (101, 'paid')""");
        Wire.Trap transfer = writeAfter("FROM public.purse) TO", TRANSFER);
        var _ = outputOf(run("pg_dump", reading.sqlPort(), "--format=custom", "--file=dump"));
        assertThat(transfer.sprung()).isCompleted();
        try (var plain = new PlainPostgres();
                Connection restored = plain.connect()) {
            plain.execute(shop);
            List<String> unsharded = schemaOfShop(plain.port());
            plain.execute("DROP SCHEMA shop CASCADE");
            var _ = outputOf(run("pg_restore", plain.port(), "dump"));
            assertThat(schemaOfShop(plain.port())).isEqualTo(unsharded);
            assertThat(plain.number(TOTAL)).isEqualTo(200);
            plain.execute("INSERT INTO shop.bill (buyer) VALUES (1); INSERT INTO shop.country (name) VALUES ('Chad')");
            assertThat(TestCluster.query(restored, "TABLE shop.sale ORDER BY id"))
                    .containsExactly("2|1|open", "202|67108864|paid", "2|67108865|null");
            assertThat(TestCluster.query(restored, "TABLE shop.country ORDER BY id"))
                    .containsExactly("1|Peru", "2|Chad");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--large-objects",
                "-B --inserts",
                "-B --snapshot=00000003-0000001B-1",
                "-B --serializable-deferrable",
                "-B --jobs=2 --format=directory --file=parts"
            })
    void dumpThatCouldBeIncompleteFails(String options) throws Exception {
        String object = writing.query("SELECT lo_create(0)").getFirst();
        try {
            Program.Result result = run("pg_dump", reading.sqlPort(), options.split(" ", -1));
            assertThat(result.exitCode()).isOne();
            assertThat(result.output()).containsPattern("ERROR: .*router");
        } finally {
            writing.execute("SELECT lo_unlink(" + object + ")");
        }
    }

    @Test
    void transactionInOneGroupNeedsNoOther() throws SQLException {
        try (Connection before = reading.connect();
                Connection after = reading.connect()) {
            TestCluster.execute(before, REPEATABLE, "INSERT INTO report VALUES (-1)");
            database.group(2).leader().kill();
            try {
                TestCluster.execute(before, "COMMIT");
                TestCluster.execute(after, REPEATABLE);
                assertThat(TestCluster.query(after, "SELECT min(total) FROM report"))
                        .containsExactly("-1");
            } finally {
                database.group(2).recover();
            }
            assertThat(TestDatabase.stateOf(after, TOTAL)).isEqualTo("57P03");
            for (TestRouter router : List.of(reading, writing)) {
                router.execute("TRUNCATE report"); // It needs all groups, so the router notes that they are up.
            }
        }
    }

    @Test
    void totalsOfTheBankAreRightWhileRoutersAreKilledAndRangesMove() throws Exception {
        Bank.create(writing);
        var bank = new Bank(List.of(reading, writing));
        try (bank) {
            for (int group : List.of(2, 1)) {
                bank.awaitProgress();
                var trap =
                        new Wire.Trap(List.of(group == 2 ? "COMMIT PREPARED" : "SELECT; COMMIT"), false, writing::kill);
                writing.wires().forEach(wire -> wire.set(trap));
                assertThat(trap.sprung()).succeedsWithin(TestCluster.TIMEOUT);
                writing.start();
                reading.execute("CALL omnisql.move_range('account', 250, " + group + ")");
                writing.awaitReady();
            }
            bank.awaitProgress();
        }
        database.awaitNoPreparedTransactions();
        bank.check();
        assertThat(bank.errors().keySet()).as("%s", bank.errors()).allMatch(state -> state.matches("40...|08..."));
    }
}
