package io.omnisql.node.cluster.campaign.feature;

import static io.omnisql.testkit.TestCluster.query;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * PostgreSQL's regression scripts, in a database of their own, write every kind of WAL record. Faults make their output worthless, so only the
 * comparison of the nodes checks them.
 */
final class RegressionScripts implements Feature {
    private static final String SOURCES = System.getProperty("regression", "");
    private static final String DATABASE = "regression";

    private final Path folder;
    private @Nullable Process runner;
    private int runs;

    RegressionScripts(Path folder) {
        this.folder = folder;
    }

    @Override
    public void start(TestCluster cluster) throws SQLException {
        if (SOURCES.isEmpty()) {
            System.err.println("SKIPPED: the regression scripts need -Dregression=FOLDER with PostgreSQL's sources");
        }
        cluster.execute("CREATE DATABASE " + DATABASE);
    }

    /** Begins with some other scripts, if the last ones have ended. */
    @Override
    public void beforeFault(TestCluster cluster, Random random) throws IOException {
        var choice = new Random(random.nextLong());
        if (SOURCES.isEmpty() || (runner != null && runner.isAlive())) {
            return;
        }
        Path suite = Path.of(SOURCES, "src", "test", "regress");
        String results = folder.resolve("regression-" + ++runs).toString();
        String uri = cluster.node(Clients.MEMBERS.get(choice.nextInt(Clients.MEMBERS.size())))
                .uri(TestCluster.ROLE, DATABASE);
        var command = new ArrayList<>(
                List.of("python3", "-B", "../scripts/regression.py", "run", suite.toString(), results, uri));
        try (Stream<Path> scripts = Files.list(suite.resolve("sql"))) {
            scripts.sorted()
                    .map(script -> script.getFileName().toString().replace(".sql", ""))
                    // An interrupted prepared transaction of that script would stay open.
                    .filter(name -> !name.equals("prepared_xacts") && choice.nextInt(5) == 0)
                    .forEach(command::add);
        }
        var builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(Path.of(results + ".log").toFile());
        builder.environment()
                .put("PATH", Path.of(PostgresPrograms.path("psql")).getParent() + ":" + System.getenv("PATH"));
        runner = builder.start();
    }

    @Override
    public void settle(TestCluster cluster) throws SQLException {
        close();
        String sessions =
                "pg_stat_activity WHERE datname = '" + DATABASE + "' AND usename = '" + TestCluster.ROLE + "'";
        cluster.leader().awaitInPostgres("count(pg_terminate_backend(pid)) = 0 FROM " + sessions);
    }

    @Override
    public void check(TestCluster cluster) throws SQLException {
        if (!SOURCES.isEmpty()) {
            try (Connection session = cluster.leader().connectToPostgres(DATABASE)) {
                assertThat(query(session, "SELECT relname FROM pg_stat_user_tables"))
                        .as("tables of the regression scripts")
                        .isNotEmpty();
            }
        }
    }

    @Override
    public void close() {
        if (runner != null) {
            List<ProcessHandle> clients = runner.descendants().toList();
            runner.destroyForcibly().onExit().join();
            clients.forEach(ProcessHandle::destroyForcibly);
        }
    }
}
