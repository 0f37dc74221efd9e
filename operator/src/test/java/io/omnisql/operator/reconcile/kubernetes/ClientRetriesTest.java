package io.omnisql.operator.reconcile.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.omnisql.operator.apiserver.WithApiServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.Test;

@WithApiServer
class ClientRetriesTest {
    private static final String OBJECT = """
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: delayed, namespace: default, labels: {webhook: hanging}}
            """;

    private final KubernetesClient client;

    ClientRetriesTest(KubernetesClient client) {
        this.client = client;
    }

    @Test
    void webhookThatHangsBeyondTheUsualTimeoutIsARefusalAndNoOutage() throws IOException {
        var shortTimeout = new ConfigBuilder(client.getConfiguration())
                .withRequestTimeout(500)
                .build();
        var refusals = new Refusals();

        try (var silent = new ServerSocket(0, 8, InetAddress.ofLiteral("127.0.0.1"));
                var usual =
                        new KubernetesClientBuilder().withConfig(shortTimeout).build()) {
            var limited = ClientRetries.limited(usual);
            var webhook = client.resource(webhookAt(silent.getLocalPort())).create();
            try {
                await().atMost(Duration.ofMinutes(2))
                        .until(() -> !refusals.attempt(
                                () -> limited.resource(OBJECT).dryRun().create()));
            } finally {
                client.resource(webhook).delete();
            }
        }

        var report = refusals.summary().orElseThrow();
        assertThat(report.reason()).isEqualTo("WebhookFailed");
        assertThat(report.message()).contains("hanging.example.org");
    }

    private static String webhookAt(int port) {
        return """
                apiVersion: admissionregistration.k8s.io/v1
                kind: ValidatingWebhookConfiguration
                metadata: {name: hanging}
                webhooks:
                - name: hanging.example.org
                  admissionReviewVersions: [v1]
                  sideEffects: None
                  timeoutSeconds: 2
                  clientConfig: {url: 'https://127.0.0.1:%d'}
                  objectSelector: {matchLabels: {webhook: hanging}}
                  rules: [{apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}]
                """.formatted(port);
    }
}
