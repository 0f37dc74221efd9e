package io.omnisql.session.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.sql.Footprint;
import io.omnisql.postgres.sql.StoredCode;
import io.omnisql.session.plan.ClusterView.Role;
import io.omnisql.session.plan.SessionView.Mode;
import io.omnisql.session.request.Request;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlannerTest {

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
            leader key checked          | TABLE adding                                    | LEADER ANY KEYED
            leader                      | SELECT add_job()                                | LEADER ANY WATCHED
            leader                      | TABLE adding                                    | LEADER ANY WATCHED
            leader read-only            | SELECT add_job()                                | LEADER ANY PLAIN
            leader                      | SELECT reads()                                  | LEADER ANY PLAIN
            leader                      | SELECT add_job(), dynamic()                     | LEADER ANY PLAIN
            leader                      | DECLARE c CURSOR FOR SELECT add_job()           | LEADER ANY PLAIN
            local checked               | SELECT add_job()                                | LEADER ANY WATCHED
            local checked no-leader     | SELECT add_job()                                | STANDBY OWN_NODE PLAIN
            local primary               | SELECT add_job()                                | LEADER ANY WATCHED
            local                       | SELECT dynamic()                                | STANDBY OWN_NODE PLAIN
            local checked               | SELECT dynamic()                                | LEADER ANY PLAIN
            local block-at-standby      | SELECT dynamic()                                | 40001 moves
            local gateway               | BEGIN READ ONLY                                 | LEADER ANY PLAIN
            leader block-at-leader      | COMMIT                                          | LEADER ANY WATCHED_COMMIT
            leader block-at-leader      | COMMIT AND CHAIN                                | LEADER ANY PLAIN
            """)
    void plansARequest(String situation, String sql, String expected) {
        String plan = switch (plan(situation, sql)) {
            case Plan.Refuse refuse -> refuse.error().sqlState();
            case Plan.MoveBlocks move -> move.error().sqlState() + " moves";
            case Plan.Wait _ -> "wait";
            case Plan.Run run -> run.site() + " " + run.freshness() + " " + run.delivery();
        };

        assertThat(plan).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            leader                      | TABLE t                                          | false
            leader                      | SELECT nextval('s')                              | true
            leader                      | INSERT INTO t VALUES (nextval('s'))              | false
            leader block-at-leader      | INSERT INTO t VALUES (nextval('s'))              | true
            leader                      | SELECT dynamic()                                 | true
            leader                      | SELECT nextval('s'), add_job()                   | true
            leader                      | SET LOCAL synchronous_commit = off; DELETE FROM t | true
            leader asynchronous         | DELETE FROM t                                    | true
            leader asynchronous         | TABLE t                                          | false
            """)
    void answerWaitsForABarrierOnlyIfItMayShowUndecidedWal(String situation, String sql, boolean needsBarrier) {
        assertThat(plan(situation, sql))
                .isInstanceOfSatisfying(
                        Plan.Run.class,
                        run -> assertThat(run.guards().needsBarrier()).isEqualTo(needsBarrier));
    }

    @Test
    void queryAfterMessagesWithoutASyncRunsAtTheLeader() {
        Request mixed = Examples.part("SELECT f()", FrontendMessage.query("SELECT 2"));

        assertThat(plan("local", mixed))
                .isInstanceOfSatisfying(
                        Plan.Run.class, run -> assertThat(run.site()).isEqualTo(Site.LEADER));
    }

    private static Plan plan(String situation, String sql) {
        return plan(situation, Examples.request(sql));
    }

    private static Plan plan(String situation, Request request) {
        List<String> facts = List.of(situation.split(" ", -1));
        Site block = facts.contains("block-at-leader")
                ? Site.LEADER
                : facts.contains("block-at-standby") ? Site.STANDBY : null;
        Findings.Code code = facts.contains("checked") ? Findings.Code.CURRENT : Findings.Code.UNCHECKED;
        return Planner.plan(
                request,
                block == null ? TransactionState.NONE : new TransactionState('T', block),
                new Findings(Set.of(), false, code, code),
                new Described(facts));
    }

    private record Described(List<String> facts) implements Situation {
        @Override
        public SessionView session() {
            var settings = new ClientSettings(
                    ReadLevel.parse(facts.getFirst()).orElseThrow(),
                    facts.contains("token") ? 5 : 0,
                    Duration.ofSeconds(facts.contains("bounded") ? 1 : 0),
                    facts.contains("key") ? "key" : null,
                    Examples.DEFAULTS.timeout(),
                    true,
                    true);
            Set<Mode> modes = EnumSet.of(Mode.PINNING);
            Map.of(
                            "read-only",
                            Mode.READ_ONLY,
                            "tied",
                            Mode.BOUND,
                            "serializable",
                            Mode.SERIALIZABLE,
                            "asynchronous",
                            Mode.ASYNCHRONOUS_COMMIT)
                    .forEach((fact, mode) -> {
                        if (facts.contains(fact)) {
                            modes.add(mode);
                        }
                    });
            return new SessionView(
                    settings,
                    Examples.DEFAULTS,
                    null,
                    facts.contains("tied") ? Site.LEADER : null,
                    modes,
                    Footprint.NONE);
        }

        @Override
        public ClusterView cluster(Set<Site> unreachable) {
            Role role = facts.contains("replica")
                    ? Role.READ_REPLICA
                    : facts.contains("gateway") ? Role.GATEWAY : Role.MEMBER;
            Site own = facts.contains("no-standby") ? null : facts.contains("primary") ? Site.LEADER : Site.STANDBY;
            return new ClusterView(role, role != Role.READ_REPLICA && !facts.contains("no-leader"), own);
        }

        @Override
        public StoredCode code(Site site) {
            return Examples.CODE;
        }
    }
}
