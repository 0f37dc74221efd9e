package io.omnisql.node.api.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rules of pg_hba.conf hold for SQL over HTTP and for the console. */
@Tag("long")
class HttpRulesIT {
    private static final String REFUSED = "403 refused";

    @TempDir
    Path folder;

    private Path write(String rules) throws IOException {
        return Files.move(
                Files.writeString(folder.resolve("new"), rules),
                folder.resolve("pg_hba.conf"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    private static String select(TestNode node, String database) {
        var answer = node.sql("{\"sql\": \"SELECT 1\", \"database\": \"" + database + "\"}");
        return answer.statusCode() + " " + answer.body();
    }

    private static void awaitLog(TestNode node, String text) {
        Awaitility.await()
                .atMost(TestCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(node.logFile()).content().contains(text));
    }

    @Test
    void everyCallObeysTheCurrentRules() throws Exception {
        Path file = write("local all all trust");
        try (var cluster = TestCluster.configure(folder, 1, Map.of("OMNISQL_SQL_HBA_FILE", file.toString()))) {
            TestNode node = cluster.node(1);
            node.start();
            assertThat(node.awaitExit()).isNotZero();
            awaitLog(node, "line 1: connection type \"local\" is not supported");

            write("host all +locked all reject\nhost omnisql all 127.0.0.0/8 scram-sha-256");
            node.start();
            cluster.awaitReady();
            Browser browser = Browser.login(node, TestCluster.ROLE);
            assertOnlyTheDefaultDatabaseIsOpen(node, browser);

            write("host all all all trust");
            awaitLog(node, "The previous rules stay in force");
            assertOnlyTheDefaultDatabaseIsOpen(node, browser);

            node.executeInPostgres("CREATE ROLE locked ROLE app");
            assertAllIsRefused(node, browser);

            write("hostssl all all all scram-sha-256\nhost all all 10.0.0.0/8 scram-sha-256");
            awaitLog(node, "Login rules reloaded");
            assertAllIsRefused(node, browser);
        }
    }

    private static void assertOnlyTheDefaultDatabaseIsOpen(TestNode node, Browser browser) {
        assertThat(select(node, "omnisql")).startsWith("200");
        assertThat(browser.outcome("api/sql", Map.of("sql", "SELECT 1"))).isEqualTo("200");
        assertThat(select(node, "template1")).startsWith("401").contains("28000", "no pg_hba.conf entry for");
        assertThat(List.of(
                        browser.call("api/sql", Map.of("sql", "SELECT 1", "database", "template1")),
                        browser.call("api/activity?database=template1", null),
                        browser.call(
                                "api/activity/cancel", Map.of("place", "primary", "pid", 0, "database", "template1"))))
                .allSatisfy(answer -> assertThat(answer.body()).contains("no pg_hba.conf entry for"));
    }

    private static void assertAllIsRefused(TestNode node, Browser browser) {
        assertThat(select(node, "omnisql")).startsWith("401").contains("28000");
        assertThat(browser.outcome("api/shards", null, "X-Forwarded-For", "10.0.0.1"))
                .isEqualTo(REFUSED);
        assertThat(browser.outcome("api/cluster", null)).isEqualTo(REFUSED);
        for (String password : List.of(TestCluster.PASSWORD, "wrong")) {
            assertThat(Browser.visitor(node).outcome("api/login", Map.of("role", "app", "password", password)))
                    .isEqualTo(REFUSED);
        }
    }
}
