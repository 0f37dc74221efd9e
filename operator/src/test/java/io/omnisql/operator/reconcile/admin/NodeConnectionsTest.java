package io.omnisql.operator.reconcile.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.certificates.CertificateIssuer;
import io.omnisql.certificates.Lifetime;
import io.omnisql.certificates.Pem;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class NodeConnectionsTest {
    private Instant now = Instant.EPOCH;

    @Test
    void clientOfADeletedClusterIsClosedAndOthersAreKept() throws InterruptedException {
        // given
        String authority = Pem.text(new CertificateIssuer()
                .authority("test", Lifetime.of(Instant.now(), Duration.ofDays(1)))
                .chain());
        var connections = new NodeConnections(() -> now);
        var running = new NodeTrust(authority, "running");
        var used = connections.to(running);
        var unused = connections.to(new NodeTrust(authority, "deleted"));

        // when
        for (int reconciliation = 0; reconciliation < 3; reconciliation++) {
            now = now.plusSeconds(30);
            assertThat(connections.to(running)).isSameAs(used);
        }

        // then
        assertThat(unused.awaitTermination(Duration.ofMinutes(1))).isTrue();
        assertThat(used.isTerminated()).isFalse();
    }
}
