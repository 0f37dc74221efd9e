package io.omnisql.node.session.routing;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.session.memory.MemoryBudget;
import io.omnisql.node.session.routing.RequestRouter.ClusterView;
import io.omnisql.node.session.routing.RequestRouter.SessionView;
import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.sql.Dialect;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RouterTest {
    private static final ClientSettings DEFAULTS = ClientSettings.defaults(ReadLevel.LEADER, Duration.ofSeconds(1));

    /** The first column describes session and cluster. Unless it says otherwise, an idle client is connected to a follower. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            leader                      | SELECT 1                                        | LEADER ANY PLAIN
            leader                      | INSERT INTO t VALUES (1); SELECT 1              | LEADER ANY WATCHED
            leader                      | SET LOCAL a.b = 1; DELETE FROM t                | LEADER ANY WATCHED
            leader                      | SET a.b = 1; DELETE FROM t                      | LEADER ANY PLAIN
            leader                      | DELETE FROM t; COMMIT                           | LEADER ANY PLAIN
            leader                      | DELETE FROM t; CALL p()                         | LEADER ANY PLAIN
            leader tied                 | DELETE FROM t                                   | LEADER ANY PLAIN
            leader block-at-leader      | DELETE FROM t                                   | LEADER ANY PLAIN
            leader token                | SELECT 1                                        | LEADER NOT_BEFORE PLAIN
            leader                      | /* omnisql: read_level=local */ SELECT 1        | STANDBY OWN_NODE PLAIN
            leader                      | SET omnisql.read_level = local; SELECT 1        | STANDBY OWN_NODE PLAIN
            leader                      | /* omnisql: read_level=local */ TABLE t; TABLE u | LEADER ANY PLAIN
            leader                      | SET omnisql.read_level = fresh                  | 22023
            leader                      | CREATE TABLESPACE s LOCATION ''                 | 0A000
            leader no-leader            | SELECT 1                                        | wait
            leader no-leader            | SET omnisql.read_level = local                  | STANDBY ANY PLAIN
            local                       | SELECT f(); FETCH c                             | STANDBY OWN_NODE PLAIN
            local no-leader             | BEGIN READ ONLY; SELECT 1                       | STANDBY OWN_NODE PLAIN
            local no-leader             | DELETE FROM t                                   | wait
            leader primary no-leader    | SELECT 1                                        | wait
            local primary no-leader     | DELETE FROM t                                   | wait
            local primary no-leader tied serializable | SELECT 1                          | LEADER OWN_NODE PLAIN
            local                       | BEGIN; SELECT 1                                 | LEADER ANY PLAIN
            local read-only             | BEGIN; SELECT 1                                 | STANDBY OWN_NODE PLAIN
            local read-only             | BEGIN READ WRITE                                | LEADER ANY PLAIN
            local serializable          | SELECT 1                                        | LEADER ANY PLAIN
            local                       | SELECT pg_advisory_xact_lock(1)                 | LEADER ANY PLAIN
            local                       | SELECT nextval('s')                             | LEADER ANY PLAIN
            local                       | PREPARE p AS DELETE FROM t                      | LEADER ANY PLAIN
            local tied                  | SELECT 1                                        | LEADER ANY PLAIN
            local tied                  | DISCARD ALL                                     | LEADER ANY PLAIN
            local no-standby            | SELECT 1                                        | LEADER ANY PLAIN
            local no-standby bounded    | SELECT 1                                        | LEADER CONFIRMED_LEADER PLAIN
            local block-at-standby      | DELETE FROM t                                   | STANDBY OWN_NODE PLAIN
            local block-at-standby      | COMMIT                                          | STANDBY ANY PLAIN
            local block-at-standby      | SELECT pg_advisory_lock(1)                      | 0A000
            linearizable                | SELECT 1                                        | STANDBY OWN_NODE PLAIN
            linearizable primary        | SELECT 1                                        | LEADER OWN_NODE PLAIN
            linearizable block-at-leader | SELECT 1                                       | LEADER CONFIRMED_LEADER PLAIN
            leader replica              | SELECT 1                                        | STANDBY OWN_NODE PLAIN
            leader replica key          | DELETE FROM t                                   | STANDBY OWN_NODE PLAIN
            leader replica              | SELECT pg_advisory_lock(1)                      | 25006
            leader replica no-standby   | SELECT 1                                        | wait
            leader key                  | DELETE FROM t                                   | LEADER ANY KEYED
            local key                   | SELECT f()                                      | LEADER ANY KEYED
            local key                   | SELECT count(*) FROM t                          | STANDBY OWN_NODE PLAIN
            leader key                  | BEGIN; DELETE FROM t; COMMIT                    | LEADER ANY PLAIN
            leader key                  | COPY t FROM STDIN                               | 0A000
            """)
    void routesARequest(String situation, String sql, String expected) {
        List<String> facts = List.of(situation.split(" ", -1));

        String route = switch (RequestRouter.route(request(sql), session(facts), cluster(facts))) {
            case Route.Refuse refuse -> refuse.error().sqlState();
            case Route.Wait _ -> "wait";
            case Route.Run run -> run.site() + " " + run.freshness() + " " + run.delivery();
        };

        assertThat(route).isEqualTo(expected);
    }

    private static Request request(String sql) {
        var memory = new MemoryBudget(4 << 20).open();
        var reader = new RequestReader(new PreparedStatements(memory), new RequestMemory(memory, false), DEFAULTS);
        reader.add(FrontendMessage.query(sql));
        return requireNonNull(reader.next(Dialect.STANDARD));
    }

    private static SessionView session(List<String> facts) {
        var settings = new ClientSettings(
                ReadLevel.parse(facts.getFirst()).orElseThrow(),
                facts.contains("token") ? 5 : 0,
                Duration.ofSeconds(facts.contains("bounded") ? 1 : 0),
                facts.contains("key") ? "key" : null,
                DEFAULTS.timeout(),
                true,
                true);
        @Nullable
        Site block = facts.contains("block-at-leader")
                ? Site.LEADER
                : facts.contains("block-at-standby") ? Site.STANDBY : null;
        return new SessionView(
                settings,
                DEFAULTS,
                block,
                null,
                facts.contains("tied") ? Site.LEADER : null,
                facts.contains("read-only"),
                facts.contains("serializable"));
    }

    private static ClusterView cluster(List<String> facts) {
        boolean isReplica = facts.contains("replica");
        Site own = facts.contains("no-standby") ? null : facts.contains("primary") ? Site.LEADER : Site.STANDBY;
        return new ClusterView(isReplica, !isReplica && !facts.contains("no-leader"), own);
    }
}
