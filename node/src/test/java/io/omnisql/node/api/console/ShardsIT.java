package io.omnisql.node.api.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.SharedCluster;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** The calls {@code shards} of the admin API and of the console, at a follower, with the router's own tables and views. */
@Tag("long")
class ShardsIT {
    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster();

    private static final Path CATALOG = Path.of("../router/src/main/resources/io/omnisql/router/catalog");

    private final TestNode node = CLUSTER.follower();
    private final Browser page = Browser.login(node, CLUSTER.role());

    private static String[] scripts() throws Exception {
        return new String[] {
            Files.readString(CATALOG.resolve("common/tables.sql")),
            Files.readString(CATALOG.resolve("group/map.sql")),
            Files.readString(Path.of("src/test/resources/shards.sql"))
        };
    }

    /** Returns when the follower has replayed the statements. */
    private void asSuperuser(String... statements) throws SQLException {
        try (Connection system = CLUSTER.leader().connectToPostgres(TestCluster.DATABASE)) {
            TestCluster.execute(system, statements);
            String end =
                    TestCluster.query(system, "SELECT pg_current_wal_lsn()").getFirst();
            Awaitility.await()
                    .atMost(TestCluster.TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(node.queryPostgres("SELECT pg_last_wal_replay_lsn() >= '" + end + "'"))
                                    .containsExactly("t"));
        }
    }

    private HttpResponse<String> ask(String token) throws Exception {
        try (var http = HttpClient.newHttpClient()) {
            var request = HttpRequest.newBuilder(CLUSTER.admin(node, "/admin/v1/shards"))
                    .header("Authorization", token)
                    .timeout(TestCluster.TIMEOUT);
            return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        }
    }

    private String refusal(String token) throws Exception {
        HttpResponse<String> answer = ask(token);
        return answer.statusCode() + " "
                + Browser.json(answer).at("/error/code").asString();
    }

    private void assertNotSharded() throws Exception {
        assertThat(refusal(node.adminToken())).isEqualTo("409 not_sharded");
        assertThat(page.done("api/shards", null).path("group")).hasToString("null");
    }

    @AfterEach
    void dropSchemas() throws SQLException {
        asSuperuser("DROP SCHEMA IF EXISTS omnisql, omnisql_ranges CASCADE");
    }

    @Test
    void strangersAreRefused() throws Exception {
        assertThat(refusal("Bearer wrong")).isEqualTo("401 unauthorized");
        assertThat(Browser.visitor(node).outcome("api/shards", null)).isEqualTo("401 no_session");
    }

    @Test
    void schemaOfAClientIsNotRead() throws Exception {
        assertNotSharded();
        CLUSTER.cluster().execute(scripts());
        asSuperuser();
        assertNotSharded();
    }

    @Test
    void firstGroupHasGroupsRangesAndMoves() throws Exception {
        asSuperuser(scripts());
        for (JsonNode shards : new JsonNode[] {Browser.json(ask(node.adminToken())), page.done("api/shards", null)}) {
            assertThat(shards.at("/groups/0")).hasToString("""
                    {"group":1,"state":"active","ranges":2,"bytes":1581056,"oldestPreparedSeconds":null}""");
            assertThat(shards.at("/groups/1/oldestPreparedSeconds").asLong()).isBetween(7_200L, 10_800L);
            assertThat(shards.at("/ranges/2")).hasToString("""
                    {"table":"omnisql_ranges.\\"<b>pet\\"","lower":"<b>Zoë's","upper":null,"group":2,"bytes":null}""");
            assertThat(shards.at("/moves/0")).hasToString("""
                    {"id":2,"tables":"pet","lower":"","upper":null,"fromGroup":1,"toGroups":[1,2],"state":"done",\
                    "startedAt":"2026-05-01T12:01:00Z","durationMillis":2500,"pauseMillis":40,"error":null}""");
        }
    }

    @Test
    void listsAreBounded() throws Exception {
        asSuperuser(scripts());
        asSuperuser(
                "INSERT INTO omnisql.range SELECT n, 1, n, n, n + 1, 2 FROM generate_series(4, 2001) AS n",
                "INSERT INTO omnisql.moves (tables, from_group, to_groups, range_id) SELECT 'pet', 1, '{2}', generate_series(1, 20)");
        JsonNode shards = Browser.json(ask(node.adminToken()));
        assertThat(shards.path("ranges").size()).isEqualTo(2_000);
        assertThat(shards.path("moves").findValuesAsString("state")).hasSize(20).containsOnly("running");
    }

    @Test
    void anotherGroupSaysItsNumber() throws Exception {
        asSuperuser(scripts());
        asSuperuser("UPDATE omnisql.identity SET number = 2");
        assertThat(refusal(node.adminToken())).isEqualTo("409 not_first_group");
        assertThat(page.done("api/shards", null).path("group").asInt()).isEqualTo(2);
    }
}
