package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.omnisql.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Restores an archive into a plain PostgreSQL, with the commands that the manual prints. */
final class ManualRestore {
    private static final Path MANUAL = Path.of("../docs/restore.md");

    private ManualRestore() {}

    /** Returns the only row of the query in the restored database. The variables are those of the manual. */
    static String query(Path folder, Map<String, String> variables, String sql) throws IOException {
        assumeTrue(Program.isInstalled("zstd"), "SKIPPED: install zstd");
        String commands = Files.readString(MANUAL).replaceFirst("(?s).*```shell\n(.*?)```.*", "$1");
        String script = "trap 'pg_ctl -s -D data -m immediate stop' EXIT\n" + commands
                + "psql -XAt -h \"$PWD\" -U omnisql_system -c '" + sql + "' omnisql";

        Program.Result result = PostgresTools.run(folder, variables, script);

        assertThat(result.exitCode()).as(result.output()).isZero();
        assertThat(result.output()).contains("backup successfully verified");
        return result.output().lines().toList().getLast();
    }
}
