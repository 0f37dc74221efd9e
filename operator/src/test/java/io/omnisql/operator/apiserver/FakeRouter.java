package io.omnisql.operator.apiserver;

import com.sun.net.httpserver.HttpServer;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.omnisql.operator.dependent.desired.DesiredRouters.Credentials;
import io.omnisql.operator.dependent.desired.ShardedNames;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The management port of one router, and its pod. An API server alone runs no pods. */
final class FakeRouter implements AutoCloseable {
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final AtomicInteger questions = new AtomicInteger();
    private volatile String answer = "[]";
    private volatile Credentials credentials = new Credentials("", "unknown");
    private volatile UnaryOperator<String> challenges = UnaryOperator.identity();

    FakeRouter() throws IOException {
        server.createContext("/v1/groups", exchange -> {
            try (exchange) {
                String report = answer;
                String challenge = challenges.apply(exchange.getRequestHeaders().getFirst("OmniSql-Challenge"));
                exchange.getResponseHeaders().set("OmniSql-Signature", credentials.signature(challenge, report));
                byte[] body = report.getBytes(StandardCharsets.UTF_8);
                exchange.sendResponseHeaders(200, body.length);
                exchange.getResponseBody().write(body);
                questions.incrementAndGet();
            }
        });
        server.start();
    }

    int port() {
        return server.getAddress().getPort();
    }

    /** How often it was asked. */
    int questions() {
        return questions.get();
    }

    /** Reports these states, beginning with group 1. */
    void report(String... states) {
        answer = IntStream.range(0, states.length)
                .mapToObj(i -> "{\"number\":%d,\"state\":\"%s\",\"up\":true,\"ranges\":2,\"bytes\":0}"
                        .formatted(i + 1, states[i]))
                .collect(Collectors.joining(",", "[", "]"));
    }

    /** Signs its reports with this secret. */
    void signWith(String secret) {
        credentials = new Credentials("", secret);
    }

    /** Signs another challenge than the one that it gets. */
    void replay() {
        challenges = _ -> "an earlier challenge";
    }

    /** Gives the existing Deployment one ready pod. */
    void run(KubernetesClient client, ShardedNames names) {
        var deployment =
                client.apps().deployments().inNamespace(names.namespace()).withName(names.routers());
        var template = deployment.require().getSpec().getTemplate();
        var pod = client.resource(new PodBuilder()
                .withMetadata(template.getMetadata())
                .editMetadata()
                .withName("router")
                .withNamespace(names.namespace())
                .endMetadata()
                .withSpec(template.getSpec())
                .build());
        pod.create();
        MergePatch.apply(pod.subresource("status"), """
                {"status": {"podIP": "%s", "conditions": [{"type": "Ready", "status": "True"}]}}""".formatted(
                        server.getAddress().getAddress().getHostAddress()));
        MergePatch.apply(deployment.subresource("status"), """
                {"status": {"observedGeneration": %d, "replicas": 1, "updatedReplicas": 1, "readyReplicas": 1}}""".formatted(
                        deployment.require().getMetadata().getGeneration()));
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
