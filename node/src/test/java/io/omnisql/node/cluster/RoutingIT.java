package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.pgprotocol.FrontendMessage;
import io.omnisql.node.pgprotocol.FrontendMessage.Bind;
import io.omnisql.node.pgprotocol.FrontendMessage.Close;
import io.omnisql.node.pgprotocol.FrontendMessage.Execute;
import io.omnisql.node.pgprotocol.FrontendMessage.Flush;
import io.omnisql.node.pgprotocol.FrontendMessage.Parse;
import io.omnisql.node.pgprotocol.FrontendMessage.Query;
import io.omnisql.node.pgprotocol.FrontendMessage.Sync;
import io.omnisql.node.pgprotocol.FrontendMessage.Target;
import io.omnisql.node.pgwire.FrameClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/**
 * Statements that look like plain reads, but need the leader. Each paragraph of routing.txt is a case: its name, then on each line a query of
 * client a or b.
 */
class RoutingIT {
    private static final Path CASES = Path.of("src/test/resources/io/omnisql/node/cluster/routing.txt");
    private static final Execute EXECUTE = new Execute("", 0);
    private static final Sync SYNC = new Sync();

    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    @AutoClose
    static PlainPostgres plain;

    @BeforeAll
    static void start() throws IOException, SQLException {
        cluster = TestCluster.start(folder, 2);
        plain = new PlainPostgres();
        for (Connection client : List.of(plain.connect(), cluster.connect(1, "leader"))) {
            try (client) {
                TestCluster.execute(
                        client, "CREATE ROLE visitor", "GRANT visitor TO app", "ALTER ROLE app SET search_path = own");
            }
        }
    }

    static Stream<Named<List<String>>> scripts() throws IOException {
        return Arrays.stream(Files.readString(CASES).split("\n\n"))
                .map(paragraph -> paragraph.lines().toList())
                .map(lines -> Named.of(lines.getFirst(), lines.subList(1, lines.size())));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("scripts")
    void everyNodeAnswersLikePostgres(List<String> script) throws Exception {
        List<String> expected = run(script, plain::connect);

        for (int node : cluster.ids()) {
            for (String protocol : List.of("simple", "extended")) {
                String url = cluster.node(node).jdbcUrl() + "?preferQueryMode=" + protocol;
                assertThat(run(script, () -> DriverManager.getConnection(url, "app", TestCluster.PASSWORD)))
                        .as("node %d, %s protocol", node, protocol)
                        .containsExactlyElementsOf(expected);
            }
        }
    }

    private static List<String> run(List<String> script, Callable<Connection> server) throws Exception {
        try (Connection owner = server.call()) {
            TestCluster.execute(
                    owner,
                    "BEGIN; DROP SCHEMA IF EXISTS own CASCADE; CREATE SCHEMA own; GRANT USAGE ON SCHEMA own TO visitor;"
                            + " CREATE TABLE t (id int PRIMARY KEY, v text); INSERT INTO t VALUES (1, 'one'); COMMIT");
            List<String> answers = new ArrayList<>();
            try (Connection a = server.call();
                    Connection b = server.call()) {
                for (String line : script) {
                    Connection client = line.startsWith("a") ? a : b;
                    answers.add(line + " -> " + Outcome.of(client, line.substring("a: ".length())));
                }
            }
            answers.addAll(TestCluster.query(owner, "TABLE t ORDER BY id"));
            return answers;
        }
    }

    private static int follower() {
        return cluster.awaitLeader() % 2 + 1;
    }

    @ParameterizedTest
    @ValueSource(strings = {"SET ROLE %s", "REINDEX TABLE %s", "EXPLAIN TABLE %s", "PREPARE rows AS TABLE %s"})
    void followerKnowsTheObjectsOfOtherClients(String template) throws Exception {
        for (String protocol : List.of("simple", "extended")) {
            String name = protocol + "_" + template.substring(0, 3);
            String url = cluster.node(follower()).jdbcUrl() + "?preferQueryMode=" + protocol;
            try (Connection creator = cluster.connect(cluster.awaitLeader(), "leader");
                    Connection client = DriverManager.getConnection(url, "app", TestCluster.PASSWORD)) {
                TestCluster.execute(client, "SET search_path = public");
                var answer = new CompletableFuture<Outcome>();
                try (var _ = cluster.node(follower()).pauseApplier()) {
                    TestCluster.execute(
                            creator,
                            "BEGIN; CREATE ROLE %1$s; GRANT %1$s TO app; CREATE TABLE public.%1$s (); COMMIT"
                                    .formatted(name));
                    answer.completeAsync(
                            () -> Outcome.of(client, template.formatted(name)), Thread::startVirtualThread);
                    Awaitility.await("the follower waits")
                            .until(() -> answer.isDone()
                                    || cluster.node(follower())
                                            .get("/q/metrics")
                                            .contains("omnisql_reads_waiting 1"));
                }
                assertThat(answer.get(1, TimeUnit.MINUTES).state()).as(protocol).isNull();
            }
        }
    }

    @Test
    void driverLearnsTheSettingThatAWriteHasChanged() throws SQLException {
        try (Connection client = cluster.connect(follower(), "leader")) {
            TestCluster.execute(client, "DO $$ BEGIN SET application_name = changed; END $$");

            assertThat(client.unwrap(PGConnection.class).getParameterStatus("application_name"))
                    .isEqualTo("changed");
        }
    }

    @Test
    void driverLearnsASettingAfterAWriteInItsOwnSession() throws SQLException {
        try (Connection client = cluster.connect(cluster.awaitLeader(), "leader")) {
            TestCluster.execute(
                    client,
                    "CREATE TABLE public.drawn (v float8)",
                    "INSERT INTO public.drawn SELECT random()",
                    "SET application_name = later");

            assertThat(client.unwrap(PGConnection.class).getParameterStatus("application_name"))
                    .isEqualTo("later");
        }
    }

    @Test
    void notificationOfAFunctionReachesTheListener() throws SQLException {
        try (Connection listener = cluster.connect(cluster.awaitLeader(), "leader");
                Connection client = cluster.connect(follower(), "leader")) {
            TestCluster.execute(
                    listener,
                    "LISTEN news",
                    "CREATE FUNCTION public.publish() RETURNS void LANGUAGE sql AS 'NOTIFY news'");

            TestCluster.execute(client, "SELECT public.publish()");

            assertThat(listener.unwrap(PGConnection.class).getNotifications(20_000))
                    .hasSize(1);
        }
    }

    @Test
    void everyExecutionOfAPreparedStatementChangesTheSetting() throws SQLException {
        try (Connection client = cluster.connect(follower(), "leader");
                PreparedStatement enter = client.prepareStatement("SELECT set_config('app.tenant', ?, false)")) {
            for (int tenant = 0; tenant < 8; tenant++) {
                TestCluster.execute(client, "BEGIN");
                enter.setString(1, Integer.toString(tenant));
                enter.execute();
                TestCluster.execute(client, "COMMIT");

                assertThat(TestCluster.query(client, "SELECT current_setting('app.tenant')"))
                        .containsExactly(Integer.toString(tenant));
            }
        }
    }

    /** PostgreSQL would commit these writes. The node cannot collect them any more, so it must not. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO public.late VALUES (1)",
                "TRUNCATE public.late",
                "DROP TABLE public.late",
                "SELECT lo_create(0)",
                "DO 'BEGIN CREATE ROLE late; END'"
            })
    void writeBeforeReadOnlyDoesNotBypassTheLog(String write) throws SQLException {
        try (Connection client = cluster.connect(follower(), "leader")) {
            TestCluster.execute(
                    client,
                    "CREATE TABLE IF NOT EXISTS public.late (id int)",
                    "BEGIN",
                    write,
                    "SET TRANSACTION READ ONLY");

            assertThat(Outcome.of(client, "COMMIT").state()).isEqualTo("25006");
        }
    }

    private static FrameClient frames(int node) throws IOException {
        var address = new InetSocketAddress(
                InetAddress.getLoopbackAddress(), cluster.node(node).sqlPort());
        return FrameClient.open(address, "app", TestCluster.PASSWORD, Map.of("database", "omnisql"));
    }

    private static Parse parse(String name, String sql) {
        return new Parse(name, sql, List.of());
    }

    private static Bind bind(String name) {
        return new Bind("", name, List.of(), List.of(), List.of());
    }

    /** Each step runs either in a transaction, and so on the leader, or outside one. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nameOfADroppedStatementCanBeUsedAgain(boolean dropsBySql) throws IOException {
        try (FrameClient client = frames(follower())) {
            for (int places = 0; places < 8; places++) {
                assertThat(exchange(client, (places & 1) > 0, parse("s", "SELECT " + places), SYNC))
                        .doesNotContain("E[");
                assertThat(exchange(client, (places & 2) > 0, bind("s"), EXECUTE, SYNC))
                        .contains("D[" + places + "]");
                assertThat(
                                dropsBySql
                                        ? exchange(client, (places & 4) > 0, new Query("DEALLOCATE s"))
                                        : exchange(client, (places & 4) > 0, new Close(Target.STATEMENT, "s"), SYNC))
                        .doesNotContain("E[");
            }
        }
    }

    private static String exchange(FrameClient client, boolean inTransaction, FrontendMessage... messages)
            throws IOException {
        return inTransaction
                ? client.exchange(new Query("BEGIN")) + client.exchange(messages) + client.exchange(new Query("COMMIT"))
                : client.exchange(messages);
    }

    @ParameterizedTest
    @ValueSource(strings = {"BEGIN", "SET TRANSACTION READ WRITE", "SET transaction_read_only = off"})
    void statementOfAnEarlierTransactionDoesNotMakeALocalOneWritable(String sql) throws IOException {
        for (int node : cluster.ids()) {
            try (FrameClient client = frames(node)) {
                exchange(client, true, parse("s", sql), SYNC);
                client.exchange(new Query("SET omnisql.read_level = 'local'"));
                client.exchange(new Query("BEGIN READ ONLY"));
                client.exchange(bind("s"), EXECUTE, SYNC);

                assertThat(client.exchange(new Query("SHOW transaction_read_only")))
                        .doesNotContain("D[off]");
            }
        }
    }

    @Test
    void rulesForStringsOfARoleDoNotApplyToOtherNodes() throws SQLException {
        try (Connection client = cluster.connect(follower(), "leader")) {
            TestCluster.execute(client, "ALTER ROLE app SET standard_conforming_strings = off");
            try {
                TestCluster.execute(client, "CREATE VIEW public.path AS SELECT 'C:\\new' AS name");
            } finally {
                TestCluster.execute(client, "ALTER ROLE app RESET standard_conforming_strings");
            }
            cluster.assertEqualDatabases("TABLE public.path");

            TestCluster.execute(client, "SET standard_conforming_strings = off");
            assertThat(Outcome.of(client, "CREATE VIEW public.other_path AS SELECT 'C:\\new'")
                            .state())
                    .isEqualTo("0A000");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE VIEW public.bound AS SELECT public.first_of(NULL)",
                "CREATE TABLE public.bound (id int DEFAULT public.first_of(NULL))",
                "CREATE FUNCTION public.bound() RETURNS int RETURN public.first_of(NULL)"
            })
    void permanentObjectCannotUseAFunctionOfATemporaryType(String sql) throws SQLException {
        try (Connection client = cluster.connect(follower(), "leader")) {
            TestCluster.execute(
                    client,
                    "CREATE TEMP TABLE pair (a int, b int)",
                    "CREATE FUNCTION public.first_of(pair) RETURNS int RETURN $1.a");

            assertThat(Outcome.of(client, sql).state()).isEqualTo("0A000");
            TestCluster.execute(client, "DROP TABLE pair CASCADE");
        }
    }

    @Test
    void transactionThatWritesBehindAViewSucceedsWhenItIsRepeated() throws SQLException {
        try (Connection client = cluster.connect(follower(), "leader")) {
            TestCluster.execute(
                    client,
                    "CREATE TABLE public.visit (id int)",
                    "CREATE FUNCTION public.visit() RETURNS int BEGIN ATOMIC INSERT INTO public.visit VALUES (1) RETURNING id; END",
                    "CREATE VIEW public.visited AS SELECT public.visit()");

            if (Outcome.of(client, "BEGIN; TABLE public.visited; COMMIT").state() != null) {
                TestCluster.execute(client, "BEGIN; TABLE public.visited; COMMIT");
            }

            assertThat(TestCluster.query(client, "TABLE public.visit")).containsExactly("1");
        }
    }

    @Test
    void unnamedStatementOutlivesTheCommitOfItsWrite() throws IOException {
        for (int node : cluster.ids()) {
            try (FrameClient client = frames(node)) {
                client.exchange(parse("", "DO 'BEGIN PERFORM txid_current(); END'"), bind(""), EXECUTE, SYNC);

                assertThat(client.exchange(bind(""), EXECUTE, SYNC)).contains("C[DO]");
            }
        }
    }

    @Test
    void errorEndsTheWholePipeline() throws IOException {
        try (FrameClient client = frames(follower())) {
            client.exchange(new Query("CREATE TABLE public.piped (id int PRIMARY KEY)"));

            client.exchange(parse("", "SELECT missing"), parse("", "DROP TABLE public.piped"), bind(""), EXECUTE, SYNC);
            client.exchange(
                    parse("", "INSERT INTO public.piped VALUES (1)"),
                    bind(""),
                    EXECUTE,
                    new Flush(),
                    bind(""),
                    EXECUTE,
                    SYNC);

            assertThat(client.exchange(new Query("SELECT count(*) FROM public.piped")))
                    .contains("D[0]");
        }
    }

    @Test
    void functionThatOnlyReadsRunsOnTheFollower() throws SQLException {
        try (Connection client = cluster.connect(follower(), "local")) {
            TestCluster.execute(
                    client,
                    "CREATE FUNCTION public.started() RETURNS timestamptz LANGUAGE plpgsql"
                            + " AS 'BEGIN RETURN pg_postmaster_start_time(); EXCEPTION WHEN OTHERS THEN RETURN NULL; END'");

            assertThat(TestCluster.query(client, "SELECT public.started()"))
                    .isEqualTo(TestCluster.query(client, "SELECT pg_postmaster_start_time()"));
        }
    }
}
