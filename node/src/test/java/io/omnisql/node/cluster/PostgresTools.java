package io.omnisql.node.cluster;

import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.Program;
import io.omnisql.testkit.TestCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Runs scripts with the programs of a complete PostgreSQL 17. */
final class PostgresTools {
    private PostgresTools() {}

    /** Runs a script of bash, not as root, which PostgreSQL refuses. Skips the test without the programs. */
    static Program.Result run(Path folder, Map<String, String> variables, String script) {
        PostgresPrograms.assumeAvailable();
        String programs = Objects.requireNonNull(PostgresPrograms.settings().get("OMNISQL_POSTGRES_PROGRAMS_FOLDER"));
        var environment = new HashMap<>(variables);
        environment.put("PATH", programs + ":" + System.getenv("PATH"));
        List<String> command = new ArrayList<>();
        if (System.getProperty("user.name").equals("root")) {
            command.addAll(List.of("unshare", "--user"));
        }
        command.addAll(List.of("bash", "-euc", script));
        return Program.run(folder, TestCluster.TIMEOUT, environment, command.toArray(String[]::new));
    }
}
