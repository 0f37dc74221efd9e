package io.omnisql.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.cli.system.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The scripts in a checkout that cannot be built. */
@Tag("long")
class CheckoutIT {
    @TempDir
    Path checkout;

    @Test
    void stopNeedsNeitherTheSourcesNorMavensFiles() throws Exception {
        bash("""
                cp -r ../{bin,scripts,run-local-cluster.sh} "$0"
                mkdir -p "$0"/{{cli,libs/base}/src/main,cli/target,data/node-1}
                touch "$0"/{.,cli,libs/base}/pom.xml
                cp -r target/{lib,omnisql-cli.jar} "$0/cli/target"
                "$0/bin/omnisql" --version
                rm -rf "$0/cli/target"
                """);
        // It waits for its input, and has the command line by which a node is recognised.
        Process server = new ProcessBuilder("bash", "-c", "read", "quarkus-run.jar").start();
        try {
            Files.writeString(checkout.resolve("data/node-1/node.pid"), server.pid() + "\n");

            bash("\"$0/run-local-cluster.sh\" --data \"$0/data\" stop");

            assertThat(server.waitFor(Duration.ofSeconds(30))).isTrue();
            assertThat(server.exitValue()).as("after SIGTERM").isEqualTo(143);
        } finally {
            server.destroyForcibly();
        }
    }

    private void bash(String script) {
        Program.of("bash", "-ec", script, checkout.toString()).output();
    }
}
