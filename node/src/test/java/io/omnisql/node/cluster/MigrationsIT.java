package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * DDL statements whose text alone would have another effect on other nodes. Each paragraph of migrations.sql is a case: its name, then one
 * query on each line. A comment after a query is its expected SQLSTATE.
 */
class MigrationsIT {
    private static final Path CASES = Path.of("src/test/resources/io/omnisql/node/cluster/migrations.sql");
    private static final Pattern RETRY = Pattern.compile("Apply stopped");

    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    private static NodeLogs logs;

    @BeforeAll
    static void start() throws IOException {
        cluster = TestCluster.start(folder, 2);
        logs = new NodeLogs(cluster);
    }

    static Stream<Named<List<String>>> migrations() throws IOException {
        return Arrays.stream(Files.readString(CASES).split("\n\n"))
                .map(paragraph -> paragraph.lines().toList())
                .map(lines -> Named.of(lines.getFirst(), lines.subList(1, lines.size())));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("migrations")
    void allNodesEndWithTheSameDatabase(List<String> queries) throws Exception {
        try (Connection client = cluster.connect(2, "leader")) {
            TestCluster.execute(client, "DROP SCHEMA public CASCADE", "CREATE SCHEMA public");
            for (String query : queries) {
                Outcome outcome = Outcome.of(client, query);
                assertThat(outcome.state())
                        .as("%s: %s", query, outcome)
                        .isEqualTo(query.contains("; -- ") ? query.substring(query.length() - 5) : null);
            }
        }
        cluster.awaitReady();

        var databases = new DatabaseComparison(cluster);
        assertThat(logs.newLines(RETRY)).isEmpty();
        assertThat(databases.dump(2)).containsExactlyElementsOf(databases.dump(1));
    }
}
