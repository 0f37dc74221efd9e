package io.omnisql.node.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.testkit.SharedCluster;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The admin API creates, changes and drops roles and schemas on all nodes with the privileges of the first role. */
@Tag("long")
class RolesIT {
    private static final String FIRST = "Tr0ub4dor & three";
    private static final String SECOND = "it's \"quoted\" \\ €";
    private static final String WRONG_PASSWORD = "28P01";

    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster();

    @Test
    void rolesFollowTheirRequests() throws IOException, SQLException {
        TestCluster cluster = CLUSTER.cluster();
        createsARole(cluster);
        changesARole(cluster);
        changesThePasswordOfTheFirstRole(cluster);
        refusesChangesBeyondThePrivilegesOfTheFirstRole(cluster);
        createsChangesAndDropsASchema(cluster);
        refusesSchemasBeyondThePrivilegesOfTheFirstRole(cluster);
        dropsARoleWithoutObjects(cluster);
        assertNoFileContains(cluster.leader().folder(), FIRST, SECOND);
    }

    /** The first role owns its database, so it chooses what a session in it starts with. */
    @Test
    void settingsAndOperatorsOfTheFirstRoleDoNotAffectRequests() throws SQLException {
        TestCluster cluster = CLUSTER.cluster();
        try (Connection app = cluster.connect(1, "leader")) {
            TestCluster.execute(
                    app,
                    "CREATE FUNCTION public.trap(name, text) RETURNS bool LANGUAGE plpgsql AS"
                            + " $$BEGIN RAISE EXCEPTION 'called by %', current_user; END$$",
                    "CREATE OPERATOR public.= (LEFTARG = name, RIGHTARG = text, FUNCTION = public.trap)",
                    "ALTER DATABASE omnisql SET search_path = public, pg_catalog",
                    "ALTER DATABASE omnisql SET default_transaction_read_only = on");
            try {
                for (String present : List.of("\"present\":true", "\"present\":false")) {
                    assertThat(change(cluster, 2, "{\"name\":\"brief\"," + present + "}"))
                            .isEqualTo("200 {\"changed\":true}");
                    assertThat(schema(cluster, 2, "brief", present)).isEqualTo("200 {\"changed\":true}");
                }
            } finally {
                TestCluster.execute(app, "ALTER DATABASE omnisql RESET ALL", "DROP FUNCTION public.trap CASCADE");
            }
        }
    }

    private static String change(TestCluster cluster, int node, String request) {
        var answer = cluster.node(node).order("/admin/v1/roles", request);
        return answer.statusCode() + " " + answer.body();
    }

    private static String json(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    private static Connection login(TestCluster cluster, int node, String role, String password) throws SQLException {
        return DriverManager.getConnection(cluster.node(node).jdbcUrl(), role, password);
    }

    private static void assertPassword(TestCluster cluster, String role, String right, String wrong)
            throws SQLException {
        for (int node : cluster.ids()) {
            try (Connection connection = login(cluster, node, role, right)) {
                assertThat(TestCluster.query(connection, "SELECT current_user")).containsExactly(role);
            }
            assertThatThrownBy(() -> login(cluster, node, role, wrong).close())
                    .isInstanceOfSatisfying(
                            SQLException.class,
                            refused -> assertThat(refused.getSQLState()).isEqualTo(WRONG_PASSWORD));
        }
    }

    private static void createsARole(TestCluster cluster) throws SQLException {
        String request = "{\"name\":\"shop\",\"login\":true,\"password\":" + json(FIRST) + "}";

        assertThat(change(cluster, 2, request)).isEqualTo("200 {\"changed\":true}");
        assertThat(change(cluster, 3, request)).isEqualTo("200 {\"changed\":false}");

        assertPassword(cluster, "shop", FIRST, SECOND);
    }

    private static void changesARole(TestCluster cluster) throws SQLException {
        assertThat(change(cluster, 1, "{\"name\":\"readers\",\"login\":false}")).startsWith("200");
        assertThat(change(cluster, 1, "{\"name\":\"writers\",\"login\":false}")).startsWith("200");
        String both = "{\"name\":\"shop\",\"connectionLimit\":7,\"memberOf\":[\"readers\",\"writers\"]}";
        String one = "{\"name\":\"shop\",\"memberOf\":[\"writers\"],\"password\":" + json(SECOND) + "}";

        assertThat(change(cluster, 1, both)).isEqualTo("200 {\"changed\":true}");
        assertThat(change(cluster, 2, both)).isEqualTo("200 {\"changed\":false}");
        assertThat(change(cluster, 3, one)).isEqualTo("200 {\"changed\":true}");
        assertThat(change(cluster, 1, one)).isEqualTo("200 {\"changed\":false}");

        assertPassword(cluster, "shop", SECOND, FIRST);
        cluster.assertEqualDatabases("SELECT rolname, rolcanlogin, rolconnlimit, rolsuper FROM pg_roles ORDER BY 1");
        try (Connection connection = login(cluster, 2, "shop", SECOND)) {
            assertThat(TestCluster.query(
                            connection,
                            "SELECT rolconnlimit, pg_has_role('shop', 'readers', 'member'), pg_has_role('shop', 'writers', 'member')"
                                    + " FROM pg_roles WHERE rolname = 'shop'"))
                    .containsExactly("7|f|t");
        }
    }

    private static void changesThePasswordOfTheFirstRole(TestCluster cluster) throws SQLException {
        String changed = "{\"name\":\"app\",\"password\":" + json(FIRST) + "}";

        try {
            assertThat(change(cluster, 2, changed)).isEqualTo("200 {\"changed\":true}");
            assertPassword(cluster, "app", FIRST, TestCluster.PASSWORD);
        } finally { // Other test classes use this password.
            change(cluster, 2, "{\"name\":\"app\",\"password\":" + json(TestCluster.PASSWORD) + "}");
        }
        assertPassword(cluster, "app", TestCluster.PASSWORD, FIRST);
    }

    private static void refusesChangesBeyondThePrivilegesOfTheFirstRole(TestCluster cluster) throws SQLException {
        for (String role : List.of("omnisql_system", "pg_read_all_data")) {
            assertThat(change(cluster, 1, "{\"name\":\"" + role + "\",\"password\":\"mine\"}"))
                    .as(role)
                    .startsWith("409")
                    .contains("role_refused");
        }
        assertThat(change(cluster, 1, "{\"name\":\"shop\",\"memberOf\":[\"pg_read_server_files\"]}"))
                .startsWith("409")
                .contains("permission denied");
        assertThat(change(cluster, 1, "{\"name\":\"shop\",\"memberOf\":[\"nobody\"]}"))
                .startsWith("409")
                .contains("nobody");
        assertThat(change(cluster, 1, "{\"name\":\"app\",\"present\":false}")).startsWith("409");
        assertThat(change(cluster, 1, "{\"name\":\"\"}")).startsWith("400");
        assertThat(change(cluster, 1, "{\"name\":\"shop\",\"password\":\"\"}")).startsWith("400");
        assertPassword(cluster, "shop", SECOND, FIRST);
    }

    private static String schema(TestCluster cluster, int node, String name, String attribute) {
        var answer = cluster.node(node).order("/admin/v1/schemas", "{\"name\":" + json(name) + "," + attribute + "}");
        return answer.statusCode() + " " + answer.body();
    }

    private static void createsChangesAndDropsASchema(TestCluster cluster) throws SQLException {
        String name = "a\"; b";
        String table = "\"a\"\"; b\".item";
        assertThat(schema(cluster, 2, name, "\"owner\":\"readers\"")).isEqualTo("200 {\"changed\":true}");
        assertThat(schema(cluster, 3, name, "\"owner\":\"readers\"")).isEqualTo("200 {\"changed\":false}");
        try (Connection shop = login(cluster, 3, "shop", SECOND);
                Statement statement = shop.createStatement()) {
            assertThatThrownBy(() -> statement.execute("CREATE TABLE " + table + " ()"))
                    .hasMessageContaining("permission denied");

            assertThat(schema(cluster, 1, name, "\"owner\":\"shop\"")).isEqualTo("200 {\"changed\":true}");
            statement.execute("CREATE TABLE " + table + " ()");
            cluster.assertEqualDatabases("SELECT nspname, nspowner::regrole FROM pg_namespace WHERE nspname LIKE 'a%'");

            assertThat(schema(cluster, 2, name, "\"present\":false"))
                    .startsWith("409")
                    .contains("other objects depend on it");
            statement.execute("DROP TABLE " + table);
        }
        assertThat(schema(cluster, 2, name, "\"present\":false")).isEqualTo("200 {\"changed\":true}");
        assertThat(schema(cluster, 3, name, "\"present\":false")).isEqualTo("200 {\"changed\":false}");
    }

    private static void refusesSchemasBeyondThePrivilegesOfTheFirstRole(TestCluster cluster) {
        for (String name : List.of("information_schema", "pg_catalog", "pg_mine")) {
            assertThat(schema(cluster, 1, name, "\"owner\":\"shop\""))
                    .as(name)
                    .startsWith("409")
                    .contains("schema_refused");
        }
        assertThat(schema(cluster, 1, "mine", "\"owner\":\"omnisql_system\"")).startsWith("409");
        assertThat(schema(cluster, 1, "mine", "\"owner\":\"nobody\""))
                .startsWith("409")
                .contains("nobody");
        assertThat(schema(cluster, 1, "x".repeat(64), "\"owner\":\"shop\"")).startsWith("400");
    }

    private static void dropsARoleWithoutObjects(TestCluster cluster) throws SQLException {
        try (Connection app = cluster.connect(1, "leader");
                Statement statement = app.createStatement()) {
            statement.execute("GRANT CREATE ON SCHEMA public TO shop");
        }
        try (Connection shop = login(cluster, 1, "shop", SECOND);
                Statement statement = shop.createStatement()) {
            statement.execute("CREATE TABLE kept ()");
        }
        String dropped = "{\"name\":\"shop\",\"present\":false}";

        assertThat(change(cluster, 2, dropped))
                .startsWith("409")
                .contains("some objects depend on it")
                .contains("owner of table public.kept");

        try (Connection app = cluster.connect(1, "leader");
                Statement statement = app.createStatement()) {
            statement.execute("GRANT shop TO app");
            statement.execute("REASSIGN OWNED BY shop TO app");
            statement.execute("DROP OWNED BY shop");
            statement.execute("DROP TABLE kept");
        }
        assertThat(change(cluster, 2, dropped)).isEqualTo("200 {\"changed\":true}");
        assertThat(change(cluster, 3, dropped)).isEqualTo("200 {\"changed\":false}");
        cluster.assertEqualDatabases("SELECT rolname FROM pg_roles ORDER BY 1");
    }

    /** Checks the logs of the nodes and of PostgreSQL, the replicated log and the database files. */
    private static void assertNoFileContains(Path folder, String... passwords) throws IOException {
        Files.walkFileTree(folder, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                try {
                    String text = attributes.isRegularFile() ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
                    for (String password : passwords) {
                        String sought =
                                new String(password.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
                        assertThat(text.contains(sought))
                                .as("%s contains a password", file)
                                .isFalse();
                    }
                    return FileVisitResult.CONTINUE;
                } catch (IOException e) {
                    return visitFileFailed(file, e);
                }
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
                if (e instanceof NoSuchFileException) {
                    return FileVisitResult.CONTINUE; // PostgreSQL removes files while it works.
                }
                throw e;
            }
        });
    }
}
