package io.omnisql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.testkit.SharedCluster;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Where the statements of a follower's client run, and how the settings {@code omnisql.*} choose that. */
@Tag("long")
class ReadLevelsIT {
    private static final String AT_STANDBY = "SELECT pg_is_in_recovery()";
    private static final String LOCAL = "omnisql.read_level=local";
    private static final Duration MOMENT = Duration.ofMillis(200);

    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster();

    @BeforeAll
    static void createObjects() throws IOException {
        try (WireClient owner = open()) {
            owner.run("""
                    CREATE TABLE t (id int);
                    CREATE UNLOGGED TABLE cache AS SELECT 7;
                    CREATE FUNCTION add() RETURNS boolean LANGUAGE plpgsql AS
                      'BEGIN INSERT INTO t VALUES (0); RETURN pg_is_in_recovery(); END';
                    CREATE FUNCTION try_add() RETURNS boolean LANGUAGE plpgsql AS
                      'BEGIN RETURN add(); EXCEPTION WHEN OTHERS THEN RETURN true; END';
                    CREATE FUNCTION try_lock() RETURNS boolean RETURN pg_try_advisory_xact_lock(1);
                    CREATE FUNCTION enter(text) RETURNS text LANGUAGE sql AS $$SELECT set_config('app.tenant', $1, false)$$""");
        }
        CLUSTER.cluster().awaitReady();
    }

    private static WireClient open(String... settings) throws IOException {
        return WireClient.open(CLUSTER, CLUSTER.follower(), settings);
    }

    @ParameterizedTest
    @CsvSource({"leader, f", "linearizable, t", "local, t"})
    void levelChoosesTheServerOfQueriesAndReadOnlyBlocks(String level, String isStandby) throws IOException {
        try (WireClient client = open("options=-c omnisql.read_level=" + level)) {
            assertThat(client.value(AT_STANDBY)).isEqualTo(isStandby);
            assertThat(client.prepared(AT_STANDBY)).contains("D[" + isStandby + "]");
            client.run("BEGIN READ ONLY");
            assertThat(client.value(AT_STANDBY)).isEqualTo(isStandby);
            client.run("COMMIT", "BEGIN");
            assertThat(client.value(AT_STANDBY)).isEqualTo("f");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT add()",
                "SELECT try_add()",
                "SELECT pg_is_in_recovery() FROM cache",
                "SELECT pg_is_in_recovery() WHERE txid_current() > 0",
                "SELECT pg_is_in_recovery() WHERE pg_try_advisory_xact_lock(1)",
                "SELECT pg_is_in_recovery() WHERE try_lock()",
                "BEGIN READ ONLY; SELECT pg_is_in_recovery() FROM cache",
                "BEGIN ISOLATION LEVEL SERIALIZABLE READ ONLY; SELECT pg_is_in_recovery()",
                "SET default_transaction_isolation = serializable; SELECT pg_is_in_recovery() FROM cache"
            })
    void leaderRunsWhatAStandbyCannot(String sql) throws IOException {
        try (WireClient client = open(LOCAL)) {
            assertThat(client.value(sql)).isEqualTo("f");
        }
    }

    @Test
    void advisoryLockIsRefusedInABlockAtTheStandby() throws IOException {
        try (WireClient client = open(LOCAL)) {
            client.run("BEGIN READ ONLY");

            assertThat(client.query("SELECT pg_advisory_xact_lock(1)"))
                    .startsWith("E[0A000")
                    .endsWith("Z[E]");
            assertThat(client.query("COMMIT")).isEqualTo("C[ROLLBACK] Z[I]");
        }
    }

    @Test
    void sessionStaysAtTheLeaderWhileItHasTemporaryTables() throws IOException {
        try (WireClient client = open(LOCAL)) {
            client.run("CREATE TEMP TABLE t AS SELECT 'temporary'");
            assertThat(client.value("TABLE t")).isEqualTo("temporary");

            client.run("DROP TABLE t");

            assertThat(client.value(AT_STANDBY)).isEqualTo("t");
        }
    }

    @Test
    void settingsThatAFunctionHasChangedAtTheStandbyReachTheLeader() throws IOException {
        try (WireClient client = open(LOCAL)) {
            for (String tenant : new String[] {"1", "1", "2"}) {
                assertThat(client.value("SELECT enter('" + tenant + "'), pg_is_in_recovery()"))
                        .endsWith("t");

                assertThat(client.value("SELECT current_setting('app.tenant'), add()"))
                        .isEqualTo(tenant + "|f");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"INSERT INTO t VALUES (1)", "SELECT add()", "BEGIN; INSERT INTO t VALUES (1); COMMIT"})
    void localReadWaitsForTheSessionsOwnWrite(String write) throws Exception {
        try (WireClient client = open(LOCAL)) {
            client.run("DELETE FROM t");
            assertThat(client.value("SELECT count(*) FROM t")).isEqualTo("0");
            try (var _ = CLUSTER.follower().pauseReplay()) {
                client.run(write);
                client.start("SELECT count(*) FROM t");
                assertThat(client.isSilentFor(MOMENT)).isTrue();
            }
            assertThat(client.answer()).contains("D[1]");
        }
    }

    @Test
    void onlyLocalReadsWithoutATokenSeeAStaleStandby() throws Exception {
        try (WireClient writer = WireClient.open(CLUSTER, CLUSTER.leader());
                WireClient local = open(LOCAL);
                WireClient withToken = open(LOCAL);
                WireClient linearizable = open(LOCAL)) {
            String count = "SELECT count(*) FROM t WHERE id = 42";
            linearizable.run("BEGIN READ ONLY", "SET LOCAL omnisql.read_level = linearizable", count);
            try (var _ = CLUSTER.follower().pauseReplay()) {
                writer.run("INSERT INTO t VALUES (42)");
                withToken.start(
                        "SET omnisql.not_before = " + writer.value("SHOW omnisql.applied_index") + "; " + count);
                linearizable.start(count);

                assertThat(local.value(count)).isEqualTo("0");
                assertThat(local.value("/* omnisql: read_level=leader */ " + count))
                        .isEqualTo("1");
                assertThat(withToken.isSilentFor(MOMENT)).isTrue();
                assertThat(linearizable.isSilentFor(MOMENT)).isTrue();
            }
            assertThat(withToken.answer()).contains("D[1]");
            assertThat(linearizable.answer()).contains("D[1]");
        }
    }

    @ParameterizedTest
    @CsvSource({"SET, false", "SET, true", "SET LOCAL, false", "SET LOCAL, true"})
    void cursorInAReadOnlyBlockWaitsForEarlierWrites(String set, boolean isExtended) throws Exception {
        String declare = "DECLARE c CURSOR FOR SELECT pg_is_in_recovery() FROM t WHERE id = 43";
        try (WireClient writer = WireClient.open(CLUSTER, CLUSTER.leader());
                WireClient reader = open(LOCAL)) {
            writer.run("DELETE FROM t WHERE id = 43");
            reader.run("BEGIN READ ONLY", set + " omnisql.read_level = linearizable", "SELECT count(*) FROM t");
            try (var _ = CLUSTER.follower().pauseReplay()) {
                writer.run("INSERT INTO t VALUES (43)");
                if (isExtended) {
                    reader.send(WireClient.extended(declare).toArray(ClientMessage[]::new));
                    reader.send(WireClient.SYNC);
                } else {
                    reader.start(declare);
                }
                assertThat(reader.isSilentFor(MOMENT)).isTrue();
            }
            assertThat(reader.answer()).contains("C[DECLARE CURSOR]");
            assertThat(reader.value("FETCH ALL FROM c")).isEqualTo("t");
        }
    }

    @Test
    void settingsFollowTheRulesOfPostgres() throws IOException {
        try (WireClient client = open("omnisql.timeout=3s")) {
            assertThat(client.value("/* omnisql: read_level=local */ " + AT_STANDBY))
                    .isEqualTo("t");
            client.run(
                    "BEGIN",
                    "SET omnisql.read_level = local",
                    "ROLLBACK",
                    "BEGIN",
                    "SET LOCAL omnisql.read_level = local",
                    "COMMIT");
            assertThat(client.value(AT_STANDBY)).isEqualTo("f");
            client.prepared("SELECT set_config('omnisql.read_level', $1, false)", "LOCAL");
            assertThat(client.value(AT_STANDBY)).isEqualTo("t");
            assertThat(client.value("SHOW omnisql.read_level")).isEqualTo("local");

            client.run("SET omnisql.timeout = '1min'", "DISCARD ALL");

            assertThat(client.value(AT_STANDBY)).isEqualTo("f");
            assertThat(client.prepared("SHOW omnisql.timeout")).contains("D[3000ms]");
            assertThat(client.query("SHOW omnisql.*"))
                    .contains("D[omnisql.read_level|leader]", "D[omnisql.timeout|3s]");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "SET omnisql.read_level = 'fresh'            | 22023",
                "SET omnisql.not_before = -1                 | 22023",
                "SET LOCAL omnisql.timeout TO 0              | 22023",
                "/* omnisql: max_staleness=soon */ SELECT 1  | 22023",
                "SET omnisql.applied_index = 1               | 55P02",
                "SET omnisql.level = local                   | 42704",
                "SHOW omnisql.level                          | 42704"
            })
    void invalidSettingFailsLikeAnyStatement(String sql, String sqlState) throws IOException {
        try (WireClient client = open()) {
            assertThat(client.prepared(sql)).contains("E[" + sqlState).endsWith("Z[I]");
            client.run("BEGIN");
            assertThat(client.query(sql)).startsWith("E[" + sqlState).endsWith("Z[E]");
            assertThat(client.query("SELECT 1")).startsWith("E[25P02");
        }
    }

    @Test
    void invalidValueThatAFunctionSetsGivesAWarningAndIsNotUsed() throws IOException {
        try (WireClient client = open(LOCAL)) {
            assertThat(client.query("SELECT set_config('omnisql.read_level', 'fresh', false)"))
                    .contains("N[22023");
            assertThat(client.value(AT_STANDBY)).isEqualTo("t");
        }
    }

    @Test
    void roleMayHaveItsOwnReadLevel() throws IOException {
        try (WireClient owner = open()) {
            owner.run("ALTER ROLE CURRENT_USER SET omnisql.read_level = local");
            try (WireClient client = open()) {
                assertThat(client.value(AT_STANDBY)).isEqualTo("t");
                owner.run("ALTER ROLE CURRENT_USER SET omnisql.read_level = fresh");
                assertThatThrownBy(ReadLevelsIT::open).hasMessageStartingWith("22023");
            } finally {
                owner.run("ALTER ROLE CURRENT_USER RESET omnisql.read_level");
            }
        }
    }

    @Test
    void ordinaryRoleSetsItsReadLevelForEveryNodeAndDatabase() throws IOException {
        String role = CLUSTER.role() + "_plain";
        try (WireClient owner = open()) {
            owner.run("CREATE ROLE " + role + " LOGIN PASSWORD '" + CLUSTER.password() + "'");
        }
        try (WireClient plain = WireClient.open(CLUSTER.follower().sqlPort(), role, CLUSTER.database())) {
            plain.run("ALTER ROLE CURRENT_USER SET omnisql.read_level = linearizable");
            assertThat(plain.value("SHOW omnisql.read_level")).isEqualTo("leader");
            assertLevelAtEveryNode(role, CLUSTER.database(), "linearizable");
            assertLevelAtEveryNode(role, TestCluster.DATABASE, "linearizable");

            plain.run("ALTER ROLE CURRENT_USER IN DATABASE " + CLUSTER.database() + " SET omnisql.read_level = local");
            assertLevelAtEveryNode(role, CLUSTER.database(), "local");
            assertLevelAtEveryNode(role, TestCluster.DATABASE, "linearizable");

            plain.run("ALTER ROLE CURRENT_USER RESET omnisql.read_level");
            assertLevelAtEveryNode(role, TestCluster.DATABASE, "leader");
        }
    }

    @Test
    void ownerSetsTheReadLevelOfItsDatabase() throws IOException {
        String alter = "ALTER DATABASE " + CLUSTER.database();
        try (WireClient owner = open()) {
            owner.run(alter + " SET omnisql.read_level = linearizable");
            try {
                assertLevelAtEveryNode(CLUSTER.role(), CLUSTER.database(), "linearizable");
                assertLevelAtEveryNode(TestCluster.ROLE, CLUSTER.database(), "linearizable");
                assertLevelAtEveryNode(CLUSTER.role(), TestCluster.DATABASE, "leader");
            } finally {
                owner.run(alter + " RESET omnisql.read_level");
            }
        }
        CLUSTER.cluster().awaitReady();
    }

    @Test
    void readLevelOfARoleAppliesAtANodeThatHasNotReplayedIt() throws Exception {
        try (WireClient owner = WireClient.open(CLUSTER, CLUSTER.leader());
                var _ = CLUSTER.follower().pauseReplay()) {
            owner.run("ALTER ROLE CURRENT_USER SET omnisql.read_level = linearizable");
            try (WireClient client = open()) {
                client.start(AT_STANDBY);
                assertThat(client.isSilentFor(MOMENT)).isTrue();
            } finally {
                owner.run("ALTER ROLE CURRENT_USER RESET omnisql.read_level");
            }
        }
    }

    /** A new session shows the level, and reads where the level says. */
    private static void assertLevelAtEveryNode(String role, String database, String level) throws IOException {
        CLUSTER.cluster().awaitReady();
        for (TestNode node : CLUSTER.cluster().running()) {
            try (WireClient client = WireClient.open(node.sqlPort(), role, database)) {
                boolean isAtStandby = !level.equals("leader") && !node.equals(CLUSTER.leader());
                assertThat(client.value("SHOW omnisql.read_level")).isEqualTo(level);
                assertThat(client.value(AT_STANDBY)).isEqualTo(isAtStandby ? "t" : "f");
            }
        }
    }

    @Test
    void everyMemberTellsDriversThatItTakesWrites() throws IOException {
        for (TestNode node : CLUSTER.cluster().running()) {
            try (WireClient client = WireClient.open(CLUSTER, node, LOCAL)) {
                assertThat(client.reported("in_hot_standby")).isEqualTo("off");
                assertThat(client.reported("default_transaction_read_only")).isEqualTo("off");
                assertThat(client.value("SHOW in_hot_standby")).isEqualTo("off");
                assertThat(client.value("SHOW transaction_read_only")).isEqualTo("off");
            }
        }
    }
}
