package io.omnisql.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.postgres.sql.Classifier;
import io.omnisql.session.ClientMessage.Bind;
import io.omnisql.session.ClientMessage.Close;
import io.omnisql.session.ClientMessage.Describe;
import io.omnisql.session.ClientMessage.Execute;
import io.omnisql.session.ClientMessage.Flush;
import io.omnisql.session.ClientMessage.Parse;
import io.omnisql.session.ClientMessage.Query;
import io.omnisql.session.ClientMessage.Target;
import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.SharedCluster;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A node gives the same answers as a plain PostgreSQL, message by message. */
@Tag("long")
class SameAsPostgresIT {
    /** Each paragraph is a case: its name, then on each line a query of client a or b. */
    private static final Path SCRIPTS = Path.of("src/test/resources/io/omnisql/session/scripts.txt");

    private static final int SEEDS = 30;
    private static final int REQUESTS = 60;
    private static final List<String> STATEMENTS = List.of(
            "INSERT INTO t VALUES ($1, $2)",
            "INSERT INTO t VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET v = excluded.v RETURNING id, v",
            "UPDATE t SET v = v || $2 WHERE id = $1",
            "DELETE FROM t WHERE id = $1",
            "SELECT id, v FROM t WHERE id > $1 ORDER BY id",
            "SELECT id, v, current_setting('app.x', true) FROM t WHERE id <> $1 AND v <> $2 ORDER BY id",
            "SELECT set_config('app.x', $1, false)",
            "SELECT put($1)",
            "SELECT FROM nowhere",
            "");
    private static final List<String> CONTROLS =
            List.of("BEGIN", "BEGIN", "COMMIT", "COMMIT", "ROLLBACK", "ROLLBACK", "SAVEPOINT s", "ROLLBACK TO s");
    private static final List<String> QUERIES = List.of(
            "SELECT 1",
            "DEALLOCATE ALL",
            "DEALLOCATE a",
            "EXECUTE b(1)",
            "PREPARE b AS SELECT $1::int",
            "SET app.x = 'set'",
            "SET DateStyle = 'ISO, DMY'",
            "RESET DateStyle",
            "INSERT INTO t VALUES (100, 'x')",
            "DELETE FROM t WHERE id = 100; SELECT count(*) FROM t");
    private static final List<String> NAMES = List.of("", "", "a", "b");

    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster();

    @AutoClose
    static PlainPostgres plain;

    private static int leaderPort;
    private static int followerPort;

    /** A port, and the read level for its sessions. */
    private record Server(int port, String level) {
        WireClient open() throws IOException {
            return WireClient.open(
                    port,
                    CLUSTER.role(),
                    CLUSTER.database(),
                    "search_path=own",
                    "TimeZone=UTC",
                    "omnisql.read_level=" + level);
        }

        /** Creates the objects again. */
        WireClient openWithTable() throws IOException {
            WireClient owner = open();
            owner.run("""
                    SET LOCAL client_min_messages = error; DROP SCHEMA IF EXISTS own CASCADE; CREATE SCHEMA own;
                    GRANT USAGE ON SCHEMA own TO same_visitor; CREATE TABLE t (id int PRIMARY KEY, v text); INSERT INTO t VALUES (1, 'one');
                    CREATE FUNCTION put(int) RETURNS int LANGUAGE sql AS 'INSERT INTO t VALUES ($1, ''put'') RETURNING id'""");
            return owner;
        }
    }

    @BeforeAll
    static void start() throws IOException, SQLException {
        plain = new PlainPostgres();
        leaderPort = CLUSTER.leader().sqlPort();
        followerPort = CLUSTER.follower().sqlPort();
        try (Connection superuser = plain.connectAsSuperuser("postgres")) {
            TestCluster.execute(
                    superuser,
                    "CREATE ROLE %s LOGIN CREATEDB CREATEROLE PASSWORD '%s'"
                            .formatted(CLUSTER.role(), CLUSTER.password()),
                    "CREATE DATABASE %s OWNER %s".formatted(CLUSTER.database(), CLUSTER.role()));
        }
        for (int port : List.of(plain.port(), leaderPort)) {
            try (WireClient owner = new Server(port, "leader").open()) {
                owner.run("CREATE ROLE same_visitor", "GRANT same_visitor TO CURRENT_USER");
            }
        }
    }

    static Stream<Named<List<String>>> scripts() throws IOException {
        return Arrays.stream(Files.readString(SCRIPTS).split("\n\n", -1))
                .map(paragraph -> paragraph.lines().toList())
                .map(lines -> Named.of(lines.getFirst(), lines));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("scripts")
    void scriptsGetTheSameAnswersInBothProtocols(List<String> script) throws IOException {
        List<String> levels =
                script.getFirst().endsWith("(level leader)") ? List.of("leader") : List.of("leader", "linearizable");
        for (boolean isExtended : List.of(false, true)) {
            List<String> expected = run(script, new Server(plain.port(), "leader"), isExtended);
            for (String level : levels) {
                assertThat(run(script, new Server(followerPort, level), isExtended))
                        .as("level %s, extended protocol: %s", level, isExtended)
                        .containsExactlyElementsOf(expected);
            }
        }
    }

    /** The leader's own clients get their commit without a second exchange, in a way that depends on PostgreSQL's version. */
    @Test
    void pipelinesAtTheLeaderCommitAndFailTheSameWay() throws IOException {
        List<String> script = List.of(
                "a commit, an error of a statement and one of the commit",
                "a: CREATE TABLE child (id int REFERENCES t DEFERRABLE INITIALLY DEFERRED)",
                "a: INSERT INTO child VALUES (1)",
                "b: TABLE child",
                "a: INSERT INTO t VALUES (2); INSERT INTO t VALUES (2)",
                "a: INSERT INTO child VALUES (9) RETURNING id",
                "a: SELECT name FROM pg_prepared_statements");

        assertThat(run(script, new Server(leaderPort, "leader"), true))
                .containsExactlyElementsOf(run(script, new Server(plain.port(), "leader"), true));
    }

    private static List<String> run(List<String> script, Server server, boolean isExtended) throws IOException {
        List<String> answers = new ArrayList<>();
        try (WireClient a = server.openWithTable();
                WireClient b = server.open()) {
            for (String line : script.subList(1, script.size())) {
                WireClient client = line.startsWith("a") ? a : b;
                String sql = line.substring("a: ".length());
                answers.add(line + " -> " + normal(isExtended ? client.exchange(pipeline(sql)) : client.query(sql)));
            }
            for (WireClient client : List.of(a, b)) {
                client.run("ROLLBACK", "DISCARD ALL");
            }
            answers.add(b.query("TABLE own.t ORDER BY id"));
        }
        return answers;
    }

    /** A notice is asynchronous. The node lets it overtake the other messages of its own statement. */
    private static String normal(String transcript) {
        return transcript.replaceAll("(?<![^ ])((?:[123ntT] )++)((?:N\\[[^\\]]*+] )++)", "$2$1");
    }

    private static ClientMessage[] pipeline(String sql) {
        List<ClientMessage> messages = new ArrayList<>();
        for (Classifier.Span span : Classifier.split(sql.getBytes(UTF_8), 100)) {
            messages.addAll(WireClient.extended(sql.substring(span.start(), span.end())));
        }
        messages.add(WireClient.SYNC);
        return messages.toArray(ClientMessage[]::new);
    }

    /** Replay one seed with {@code -Dseed=}. */
    static LongStream seeds() {
        Long given = Long.getLong("seed");
        return given == null ? LongStream.range(0, Long.getLong("seeds", SEEDS)) : LongStream.of(given);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void randomRequestsGetTheSameAnswers(long seed) throws IOException {
        var random = new Random(seed);
        Server node = List.of(
                        new Server(followerPort, "local"),
                        new Server(followerPort, "leader"),
                        new Server(leaderPort, "leader"))
                .get((int) (seed % 3));
        try (WireClient here = node.openWithTable();
                WireClient there = new Server(plain.port(), "leader").openWithTable()) {
            List<String> history = new ArrayList<>();
            for (int i = 0; i < REQUESTS; i++) {
                ClientMessage[] request =
                        i % 10 == 9 ? new ClientMessage[] {new Query("COMMIT; TABLE t ORDER BY id")} : request(random);
                String expected = normal(there.exchange(request));
                history.add(Arrays.toString(request) + " -> " + expected);
                assertThat(normal(here.exchange(request)))
                        .as("seed %d:%n%s", seed, String.join("\n", history))
                        .isEqualTo(expected);
            }
        }
    }

    private static ClientMessage[] request(Random random) {
        if (random.nextInt(5) == 0) {
            return new ClientMessage[] {new Query(pick(random.nextInt(3) == 0 ? CONTROLS : QUERIES, random))};
        }
        List<ClientMessage> messages = new ArrayList<>();
        for (int count = 1 + random.nextInt(3); count > 0; count--) {
            add(messages, random);
        }
        messages.add(WireClient.SYNC);
        return messages.toArray(ClientMessage[]::new);
    }

    private static void add(List<ClientMessage> messages, Random random) {
        String name = pick(NAMES, random);
        String portal = random.nextInt(6) == 0 ? "p" : "";
        String sql = pick(STATEMENTS, random);
        switch (random.nextInt(16)) {
            case 0 -> messages.add(new Parse(name, sql, List.of()));
            case 1 ->
                messages.add(
                        random.nextBoolean() ? new Close(Target.STATEMENT, name) : new Close(Target.PORTAL, portal));
            case 2 ->
                messages.add(
                        random.nextBoolean()
                                ? new Describe(Target.STATEMENT, name)
                                : new Describe(Target.PORTAL, portal));
            case 3 -> messages.add(random.nextBoolean() ? new Execute(portal, 0) : new Flush());
            case 4 -> messages.addAll(WireClient.extended(pick(CONTROLS, random)));
            case 5, 6, 7 -> execute(messages, portal, name, 1 + random.nextInt(2), random);
            default -> {
                messages.addAll(List.of(new Close(Target.STATEMENT, name), new Parse(name, sql, List.of())));
                execute(messages, portal, name, sql.contains("$2") ? 2 : sql.contains("$1") ? 1 : 0, random);
            }
        }
    }

    private static void execute(
            List<ClientMessage> messages, String portal, String statement, int parameters, Random random) {
        String[] values = random.ints(parameters, 0, 12)
                .mapToObj(n -> n == 0 ? "no number" : "" + n)
                .toArray(String[]::new);
        messages.add(new Bind(portal, statement, List.of(), WireClient.parameters(values), List.of()));
        if (random.nextBoolean()) {
            messages.add(new Describe(Target.PORTAL, portal));
        }
        messages.add(new Execute(portal, random.nextInt(4) == 0 ? 1 : 0));
    }

    private static <T> T pick(List<T> list, Random random) {
        return list.get(random.nextInt(list.size()));
    }
}
