package io.omnisql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.postgres.protocol.Messages;
import io.omnisql.session.cluster.Replication;
import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.TestCluster;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A trigger pins the statements that can fire it, and no others. The trigger tells by a notice whether it has fired. */
@Timeout(60)
class TriggerPinsTest {
    private static final String PINNED = "SHOW omnisql.pinned";

    @AutoClose
    static PlainPostgres postgres;

    @AutoClose
    static ScriptedCluster cluster;

    @BeforeAll
    static void start() throws IOException, SQLException {
        postgres = ScriptedCluster.startPostgres();
        cluster = new ScriptedCluster(postgres, null);
        try (Connection owner = postgres.connect()) {
            TestCluster.execute(
                    owner, """
                    CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN EXECUTE 'SELECT'; RAISE NOTICE 'fired'; RETURN NULL; END$$;
                    CREATE TABLE users (id int); CREATE TRIGGER a AFTER INSERT ON users EXECUTE FUNCTION audit();
                    CREATE TABLE mailing (users int);
                    CREATE SCHEMA other; CREATE TABLE other.users (id int);
                    CREATE SCHEMA "Ä.b"; CREATE TABLE "Ä.b"."T ü" (id int); CREATE TRIGGER a AFTER DELETE ON "Ä.b"."T ü" EXECUTE FUNCTION audit();
                    CREATE TABLE updated (id int PRIMARY KEY); CREATE TRIGGER a AFTER UPDATE ON updated EXECUTE FUNCTION audit();
                    CREATE TABLE root (id int PRIMARY KEY); INSERT INTO root VALUES (1);
                    CREATE TABLE middle (id int PRIMARY KEY REFERENCES root ON DELETE CASCADE); INSERT INTO middle VALUES (1);
                    CREATE TABLE nulled (id int REFERENCES middle ON DELETE SET NULL);
                    CREATE TRIGGER a AFTER UPDATE OR TRUNCATE ON nulled EXECUTE FUNCTION audit();
                    CREATE TABLE renumbered (id int PRIMARY KEY); INSERT INTO renumbered VALUES (1);
                    CREATE TABLE following (id int REFERENCES renumbered ON UPDATE CASCADE);
                    CREATE TRIGGER a AFTER UPDATE ON following EXECUTE FUNCTION audit();
                    CREATE TABLE parted (id int) PARTITION BY LIST (id);
                    CREATE TABLE one PARTITION OF parted FOR VALUES IN (1); INSERT INTO one VALUES (1);
                    CREATE TABLE rest PARTITION OF parted DEFAULT PARTITION BY LIST (id); CREATE TABLE two PARTITION OF rest DEFAULT;
                    CREATE TRIGGER a AFTER INSERT ON rest FOR EACH ROW EXECUTE FUNCTION audit();
                    CREATE TABLE base (id int); CREATE TABLE heir () INHERITS (base); INSERT INTO heir VALUES (1);
                    CREATE TRIGGER a AFTER INSERT OR DELETE ON heir FOR EACH ROW EXECUTE FUNCTION audit();
                    CREATE TRIGGER b AFTER TRUNCATE ON heir EXECUTE FUNCTION audit();
                    CREATE VIEW people AS TABLE users; CREATE VIEW other.persons AS TABLE people;
                    CREATE VIEW computed AS SELECT 1 AS id; CREATE TRIGGER a INSTEAD OF DELETE ON computed FOR EACH ROW EXECUTE FUNCTION audit();
                    CREATE TABLE ruled (id int); CREATE RULE r AS ON DELETE TO ruled DO ALSO INSERT INTO users VALUES (1);
                    CREATE FUNCTION enrol() RETURNS int LANGUAGE sql AS 'INSERT INTO users VALUES (1) RETURNING 1';
                    CREATE FUNCTION purge() RETURNS void LANGUAGE sql AS 'DELETE FROM users';
                    CREATE FUNCTION counted() RETURNS bigint RETURN (SELECT count(*) FROM users);
                    CREATE TABLE defaulted (id int DEFAULT enrol());
                    CREATE FUNCTION relay() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO users VALUES (1); RETURN NULL; END';
                    CREATE TABLE relayed (id int); CREATE TRIGGER a AFTER DELETE ON relayed EXECUTE FUNCTION relay()""", "CREATE FUNCTION parsed() RETURNS void BEGIN ATOMIC INSERT INTO users VALUES (1); END");
        }
    }

    /** The rollback keeps the rows for the next case. */
    private static void assertPin(String sql, boolean fires) throws IOException {
        try (WireClient client = cluster.open(2)) {
            client.run("BEGIN");
            String answer = client.query(sql);
            client.run("ROLLBACK");

            assertThat(answer).doesNotContain("E[");
            assertThat(answer.contains("fired")).as(answer).isEqualTo(fires);
            assertThat(client.value(PINNED)).isEqualTo(fires ? "dynamic_sql in audit" : "no");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO users VALUES (1)",
                "insert /* a */ into omnisql . PUBLIC.\"users\" AS u VALUES (1)",
                "INSERT INTO U&\"us!0065rs\" UESCAPE '!' VALUES (1)",
                "DELETE FROM ONLY (\"Ä.b\".\"T ü\")",
                "SET LOCAL search_path = \"Ä.b\"; DELETE FROM \"T ü\"",
                "WITH added AS (INSERT INTO users VALUES (1) RETURNING id) TABLE added",
                "WITH RECURSIVE a (n) AS (SELECT 1 UNION SELECT n FROM a) CYCLE n SET m USING update UPDATE updated SET id = 1",
                "COPY (INSERT INTO users VALUES (1) RETURNING id) TO STDOUT",
                "CREATE TABLE copied AS WITH added AS (INSERT INTO users VALUES (1) RETURNING id) TABLE added; SELECT",
                "EXPLAIN ANALYZE INSERT INTO users VALUES (1)",
                "PREPARE p AS INSERT INTO users VALUES (1); EXECUTE p",
                "INSERT INTO updated VALUES (1) ON CONFLICT (id) DO UPDATE SET id = 2",
                "MERGE INTO ONLY users USING root ON false WHEN NOT MATCHED THEN INSERT VALUES (1)",
                "MERGE INTO updated USING root ON true WHEN NOT MATCHED THEN INSERT VALUES (1) WHEN MATCHED THEN UPDATE SET id = 2",
                "DELETE FROM root",
                "UPDATE renumbered SET id = 2",
                "TRUNCATE TABLE mailing, ONLY public.nulled",
                "TRUNCATE mailing *, root RESTART IDENTITY CASCADE",
                "INSERT INTO parted VALUES (2)",
                "INSERT INTO two VALUES (2)",
                "UPDATE parted SET id = 2",
                "DELETE FROM base",
                "TRUNCATE base",
                "INSERT INTO other.persons VALUES (1)",
                "DELETE FROM computed",
                "DELETE FROM ruled",
                "SELECT enrol()",
                "SELECT parsed()",
                "INSERT INTO defaulted DEFAULT VALUES",
                "DELETE FROM relayed",
                "DO $$DECLARE c refcursor; n int; BEGIN OPEN c FOR UPDATE updated SET id = 1 RETURNING id; FETCH c INTO n; END$$",
                "DO $$DECLARE n int; BEGIN UPDATE INTO n updated SET id = 1 RETURNING id; END$$"
            })
    void statementThatFiresTheTriggerPins(String sql) throws IOException {
        assertPin(sql, true);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT FROM users FOR UPDATE",
                "SELECT FROM updated FOR NO KEY UPDATE OF updated SKIP LOCKED",
                "DELETE FROM users",
                "INSERT INTO mailing SELECT id FROM users",
                "INSERT INTO mailing (users) VALUES (1)",
                "INSERT INTO other.users VALUES (1)",
                "EXPLAIN INSERT INTO users VALUES (1)",
                "COPY users (id) TO STDOUT",
                "LOCK users; ANALYZE users",
                "INSERT INTO updated VALUES (1) ON CONFLICT DO NOTHING",
                "MERGE INTO users USING root ON true WHEN MATCHED THEN DELETE",
                "INSERT INTO root VALUES (2)",
                "UPDATE root SET id = 1",
                "DELETE FROM renumbered",
                "TRUNCATE mailing, users CASCADE",
                "DELETE FROM parted",
                "INSERT INTO one VALUES (1)",
                "INSERT INTO base VALUES (1)",
                "DELETE FROM other.persons",
                "INSERT INTO ruled VALUES (1)",
                "SELECT purge(), counted()",
                "INSERT INTO relayed VALUES (1)",
                "DO $$DECLARE n int; BEGIN SELECT id FROM users FOR UPDATE INTO n; END$$"
            })
    void statementThatCannotFireItDoesNotPin(String sql) throws IOException {
        assertPin(sql, false);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ALTER SCHEMA leaving RENAME TO gone",
                "ALTER TABLE leaving.t RENAME TO u",
                "DROP TRIGGER a ON leaving.t"
            })
    void triggerPinsAlthoughTheSameRequestChangesItsTable(String change) throws Exception {
        postgres.execute("""
                DROP SCHEMA IF EXISTS leaving, gone CASCADE; CREATE SCHEMA leaving;
                CREATE TABLE leaving.t (); CREATE TRIGGER a AFTER DELETE ON leaving.t EXECUTE FUNCTION audit()""");
        cluster.catalogVersion.incrementAndGet();
        assertPin("DELETE FROM leaving.t", true);
        int version = cluster.catalogVersion.getAndSet(Math.toIntExact(Replication.CATALOG_CHANGING));
        try (WireClient client = cluster.open(2)) {
            client.run("DELETE FROM leaving.t; " + change);

            assertThat(client.value(PINNED)).isEqualTo("dynamic_sql in audit");
        } finally {
            cluster.catalogVersion.set(version + 1);
        }
    }

    @Test
    void copyFiresTheTriggersOfAnInsert() throws IOException {
        try (WireClient client = cluster.open(2)) {
            client.start("COPY public.users (id) FROM STDIN");
            String _ = client.answerUpTo("G");
            client.send(Messages.message('c', Buffer.buffer()));

            assertThat(client.answer()).contains("fired");
            assertThat(client.value(PINNED)).isEqualTo("dynamic_sql in audit");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ALTER SCHEMA earlier RENAME TO later",
                "CREATE SCHEMA later; ALTER TABLE earlier.t SET SCHEMA later"
            })
    void triggerFollowsItsTableToAnotherSchema(String move) throws Exception {
        postgres.execute("""
                DROP SCHEMA IF EXISTS earlier, later CASCADE; CREATE SCHEMA earlier;
                CREATE TABLE earlier.t (); CREATE TRIGGER a AFTER DELETE ON earlier.t EXECUTE FUNCTION audit()""");
        cluster.catalogVersion.incrementAndGet();
        assertPin("DELETE FROM earlier.t", true);

        postgres.execute(move);
        cluster.catalogVersion.incrementAndGet();

        assertPin("DELETE FROM later.t", true);
    }
}
