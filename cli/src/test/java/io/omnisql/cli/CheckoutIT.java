package io.omnisql.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.cli.system.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The scripts in a checkout that has no sources. */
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

    /** The command line takes the place of the node, because it ends by itself. */
    @Test
    void cacheOfClassesComesAfterThreeStartsAndServesOnlyItsBuildPlaceAndOwner() {
        bash("""
                cp -r ../{scripts,config} "$0"
                mkdir -p "$0/node/target/quarkus-app"
                cp -r target/lib "$0/node/target/quarkus-app"
                cp target/omnisql-cli.jar "$0/node/target/quarkus-app/quarkus-run.jar"
                """);
        String caches = "find \"$0/node/target/start-cache\" -name 'node.jsa*' -printf '%f\\n'";

        assertThat(startTogether(3)).containsExactly(false, false, false);
        assertThat(bash(caches)).isEmpty();
        assertThat(startTogether(3)).hasSize(3);
        await().atMost(Duration.ofMinutes(10)).until(() -> bash(caches).strip().equals("node.jsa"));
        assertThat(startTogether(1)).containsExactly(true);

        bash("chmod go+rwx \"$0/node/target/start-cache\"");
        assertThat(startTogether(1)).containsExactly(false);

        bash("cd \"$0/node/target\" && chmod go= start-cache && cp -a start-cache saved");
        for (String change : List.of(
                "mv quarkus-app moved && ln -s moved quarkus-app",
                "rm quarkus-app && mv moved quarkus-app && touch quarkus-app/quarkus-run.jar")) {
            bash("cd \"$0/node/target\" && cp -a saved/* start-cache && " + change);
            assertThat(startTogether(1)).as(change).containsExactly(false);
            assertThat(bash(caches)).as(change).isEmpty();
        }
    }

    /** For each process, whether its main class came from a cache. */
    private List<Boolean> startTogether(int count) {
        return bash("""
                        cd "$0"
                        for n in $(seq %d); do
                          OMNISQL_JAVA_OPTS=-Xlog:class+load scripts/launch.sh --background node 2>&1 | grep 'cli.CliMain source' &
                        done
                        wait
                        """.formatted(count))
                .lines()
                .map(line -> line.contains("source: shared objects file"))
                .toList();
    }

    private String bash(String script) {
        return Program.of("bash", "-ec", script, checkout.toString()).output();
    }
}
