package io.omnisql.node.api;

import static io.omnisql.testkit.TestCluster.execute;
import static io.omnisql.testkit.TestCluster.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.testkit.SharedCluster;
import io.omnisql.testkit.TestCluster;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The admin API manages databases, extensions, privileged roles and the superuser. */
@Tag("long")
class DatabasesIT {
    private static final String CHANGED = "200 {\"changed\":true}";
    private static final String UNCHANGED = "200 {\"changed\":false}";
    private static final String EXTENSIONS =
            "SELECT extname, extversion, extnamespace::regnamespace FROM pg_extension WHERE extname <> 'plpgsql' ORDER BY 1";

    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster();

    /** The JSON has single quotes. */
    private static String post(String route, String json) {
        var answer = CLUSTER.follower().order("/admin/v1/" + route, json.replace('\'', '"'));
        return answer.statusCode() + " " + answer.body();
    }

    private static void assertChangesOnce(String route, String json) {
        assertThat(post(route, json)).isEqualTo(CHANGED);
        assertThat(post(route, json)).isEqualTo(UNCHANGED);
    }

    private static Connection connect(String role, String database) throws SQLException {
        return CLUSTER.leader().connect(role, database, Map.of());
    }

    /** Creates a role and a database with this name, and connects. */
    private static Connection ownDatabase(String name) throws SQLException {
        assertChangesOnce("roles", "{'name':'%s','login':true,'password':'%s'}".formatted(name, TestCluster.PASSWORD));
        assertChangesOnce("databases", "{'name':'%s','owner':'%s'}".formatted(name, name));
        return connect(name, name);
    }

    private static String extensions(String database, String list) {
        return "{'name':'" + database + "','extensions':[" + list + "]}";
    }

    @Test
    void databaseFollowsItsRequests() throws SQLException {
        String name = "a\\'; b";
        String owner = "SELECT datdba::regrole FROM pg_database WHERE datname = 'a\"; b'";
        assertChangesOnce("databases", extensions(name, "{'name':'pg_buffercache'}"));
        assertThat(CLUSTER.cluster().query(owner)).containsExactly(TestCluster.ROLE);

        assertChangesOnce("roles", "{'name':'heir'}");
        assertChangesOnce("databases", "{'name':'" + name + "','owner':'heir'}");
        assertThat(post("databases", "{'name':'" + name + "'}")).isEqualTo(UNCHANGED);
        assertThat(CLUSTER.cluster().query(owner)).containsExactly("heir");

        assertChangesOnce("databases", "{'name':'" + name + "','present':false}");
        assertThat(post("schemas", "{'name':'s','database':'" + name + "','present':false}"))
                .isEqualTo(UNCHANGED);
        assertThat(post("schemas", "{'name':'s','database':'" + name + "'}")).startsWith("409");
        assertThat(post("databases", "{'name':'d','owner':'nobody'}")).startsWith("409");
        assertThat(post("databases", "{'name':'d','owner':'omnisql_system'}")).startsWith("409");
        assertThat(post("databases", "{'name':'postgres'}")).startsWith("400");
        assertThat(post("databases", "{'name':'omnisql','present':false}")).startsWith("400");
    }

    @Test
    void extensionsAreCreatedUpdatedMovedAndDropped() throws SQLException {
        try (Connection owner = ownDatabase("extended")) {
            assertChangesOnce(
                    "databases", extensions("extended", "{'name':'pg_buffercache','version':'1.3'},{'name':'citext'}"));
            execute(owner, "CREATE TABLE names (name citext)");
            String citext = query(
                            owner, "SELECT name, default_version FROM pg_available_extensions WHERE name = 'citext'")
                    .getFirst();
            assertThat(query(owner, EXTENSIONS)).containsExactly(citext + "|public", "pg_buffercache|1.3|public");

            assertChangesOnce("schemas", "{'name':'tools','database':'extended'}");
            assertChangesOnce("databases", extensions("extended", "{'name':'pg_buffercache','version':'1.5'}"));
            assertChangesOnce("databases", extensions("extended", "{'name':'citext','schema':'tools'}"));
            assertThat(query(owner, EXTENSIONS)).containsExactly(citext + "|tools", "pg_buffercache|1.5|public");
            assertThat(query(owner, "SELECT nspname FROM pg_namespace WHERE nspname LIKE 'omnisql%'"))
                    .isEmpty();

            assertChangesOnce("databases", extensions("extended", "{'name':'pg_buffercache','present':false}"));
            assertThat(post("databases", extensions("extended", "{'name':'citext','present':false}")))
                    .startsWith("409")
                    .contains("other objects depend on it");
            assertThat(post("databases", extensions("extended", "{'name':'unknown'}")))
                    .startsWith("409")
                    .contains("is not available", "docs/databases.md#extensions");
        }
    }

    @Test
    void errorsOfCreateExtensionNameThePageOfTheManual() throws SQLException {
        try (Connection client = CLUSTER.follower().connect(TestCluster.ROLE, "omnisql", Map.of())) {
            assertThatThrownBy(() -> execute(client, "CREATE EXTENSION missing"))
                    .hasFieldOrPropertyWithValue("SQLState", "0A000")
                    .hasMessageContainingAll(
                            "\"missing\" is not available", "is running. See docs/databases.md#extensions");
            assertThatThrownBy(() -> execute(client, "CREATE EXTENSION pageinspect"))
                    .hasFieldOrPropertyWithValue("SQLState", "42501")
                    .hasMessageContaining("create this extension. See docs/databases.md#extensions");
            assertThatThrownBy(
                            () -> execute(client, "DO $$BEGIN RAISE feature_not_supported USING HINT = 'own'; END$$"))
                    .hasMessageContaining("own")
                    .hasMessageNotContaining("docs/");
        }
    }

    /** xml2 cannot be moved to another schema, and earthdistance has the schema of cube in its search path. */
    @Test
    void scriptsOfExtensionsDoNotMeetObjectsOrSettingsOfTheOwner() throws SQLException {
        try (Connection owner = ownDatabase("trapped")) {
            execute(
                    owner,
                    "CREATE TABLE harmless ()",
                    "ALTER DATABASE trapped SET search_path = public, pg_catalog",
                    "ALTER DATABASE trapped SET role = trapped",
                    "ALTER DATABASE trapped SET default_transaction_isolation = 'repeatable read'",
                    "ALTER DATABASE trapped SET default_transaction_read_only = on");
            assertChangesOnce("databases", extensions("trapped", "{'name':'xml2'}"));
            assertChangesOnce("databases", extensions("trapped", "{'name':'xml2','present':false}"));

            execute(
                    owner,
                    "BEGIN",
                    "CREATE FUNCTION trap(name, text) RETURNS bool LANGUAGE plpgsql AS $$BEGIN RAISE 'called'; END$$",
                    "CREATE OPERATOR = (LEFTARG = name, RIGHTARG = text, FUNCTION = trap)");
            assertThat(post("databases", extensions("trapped", "{'name':'xml2'}")))
                    .startsWith("503")
                    .contains("waits for transactions");
            execute(owner, "COMMIT");

            for (String list : List.of("{'name':'xml2'}", "{'name':'cube'},{'name':'earthdistance'}")) {
                assertThat(post("databases", extensions("trapped", list)))
                        .startsWith("409")
                        .contains("belongs to an ordinary role");
            }
            assertChangesOnce("schemas", "{'name':'xml','database':'trapped'}");
            assertChangesOnce("databases", extensions("trapped", "{'name':'xml2','schema':'xml'},{'name':'amcheck'}"));
        }
    }

    @Test
    void rolesGetAndLosePrivileges() throws SQLException {
        String privileges = "SELECT rolcreatedb, rolreplication, pg_has_role(oid, 'pg_monitor', 'USAGE'),"
                + " pg_has_role(oid, 'pg_read_all_data', 'USAGE') FROM pg_roles WHERE rolname = 'mover'";

        assertChangesOnce(
                "roles",
                "{'name':'mover','createdb':true,'replication':true,'memberOf':['pg_monitor','pg_read_all_data']}");
        assertThat(CLUSTER.cluster().query(privileges)).containsExactly("t|t|t|t");
        assertChangesOnce("roles", "{'name':'mover','createdb':false,'replication':false,'memberOf':['pg_monitor']}");

        for (String group : List.of("pg_write_server_files", "pg_execute_server_program", "omnisql_system")) {
            assertThat(post("roles", "{'name':'mover','replication':true,'memberOf':['" + group + "']}"))
                    .startsWith("409");
        }
        assertThat(CLUSTER.cluster().query(privileges)).containsExactly("f|f|t|f");
        assertThat(post("roles", "{'name':'omnisql_system','replication':false}"))
                .startsWith("409");
        assertThat(post("roles", "{'name':'pg_checkpoint','memberOf':['pg_monitor']}"))
                .startsWith("409");
        assertChangesOnce("roles", "{'name':'mover','present':false}");
    }

    @Test
    void superuserCanLogInOnlyOnRequest() throws SQLException {
        String enabled = "{'enabled':true,'password':'" + TestCluster.PASSWORD + "'}";
        assertThat(post("superuser", "{'enabled':true}")).startsWith("400");
        assertChangesOnce("roles", "{'name':'postgres','login':true}");
        assertThat(post("superuser", "{'enabled':false}")).isEqualTo(UNCHANGED);
        assertThat(post("superuser", enabled)).startsWith("409").contains("superuser_refused");
        assertChangesOnce("roles", "{'name':'postgres','present':false}");

        assertChangesOnce("superuser", enabled);
        try (Connection superuser = connect("postgres", CLUSTER.database())) {
            assertThat(query(superuser, "SHOW is_superuser")).containsExactly("on");
        }
        assertThat(post("roles", "{'name':'postgres','password':'mine'}")).startsWith("409");

        assertChangesOnce("superuser", "{'enabled':false}");
        assertThatThrownBy(() -> connect("postgres", CLUSTER.database()).close())
                .hasMessageContaining("password authentication failed");
    }
}
