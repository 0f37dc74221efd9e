package io.omnisql.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.cli.system.Program;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class PodTest {
    /** Answers like kubectl, and forwards nothing. */
    private static final String KUBECTL = """
            case "$*" in
              "get pods"*) echo '{"items": [{"metadata": {"name": "db-0"}, "spec": {"containers": [{"scheme": "HTTPS"}]}}]}' ;;
              get*) echo '{"items": [{"metadata": {"name": "db"}}]}' ;;
              "port-forward --address=127.0.0.1 pod/db-0 :8080") echo 'Forwarding from 127.0.0.1:4321 -> 8080'; exec tail -f /dev/null ;;
            esac""";

    @Test
    void consoleIsForwardedUntilTheClusterIsClosed() throws InterruptedException {
        Process forwarder;
        try (var cluster = KubernetesCluster.find(Program.of("sh", "-c", KUBECTL, "kubectl"), null)) {
            var console = cluster.nodes().getFirst().console();
            forwarder = console.forwarder().orElseThrow();

            assertThat(console.url()).isEqualTo("https://localhost:4321/console/");
            assertThat(forwarder.isAlive()).isTrue();
        }
        assertThat(forwarder.waitFor(Duration.ofSeconds(30))).isTrue();
    }
}
