package io.omnisql.operator.reconcile.sharding;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.readiness.Readiness;
import io.omnisql.operator.api.OmniSqlShardedDatabase;
import io.omnisql.operator.dependent.desired.DesiredRouters.Credentials;
import io.omnisql.operator.dependent.desired.ShardedNames;
import io.omnisql.operator.plan.sharding.RouterReport;
import io.omnisql.operator.plan.sharding.ShardingView;
import io.omnisql.operator.reconcile.admin.NodeConnections;
import io.omnisql.operator.reconcile.kubernetes.Ownership;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.security.MessageDigest;
import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/** Observes the routers of a sharded database, and asks them about its groups. Every call has a time limit and a size limit. */
public final class RouterObserver {
    private static final Logger LOG = Logger.getLogger(RouterObserver.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final long ANSWER_BYTES_MAX = 64 << 10;

    /** As in the schema. The operator creates a cluster for each group that routers report. */
    private static final int NUMBER_MAX = 64;

    private final KubernetesClient client;
    private final int port;
    private final NodeConnections connections;
    private final ObjectMapper json = new ObjectMapper();

    public RouterObserver(KubernetesClient client, int port, Clock clock) {
        this.client = client;
        this.port = port;
        this.connections = new NodeConnections(clock);
    }

    /** The Deployment, if it exists. */
    public Optional<ShardingView.Routers> deployment(OmniSqlShardedDatabase database) {
        var names = ShardedNames.of(database);
        var deployment =
                client.apps().deployments().inNamespace(names.namespace()).withName(names.routers());
        return Ownership.own(deployment, database).map(RouterObserver::view);
    }

    private static ShardingView.Routers view(Deployment deployment) {
        var status = deployment.getStatus();
        Integer wanted = deployment.getSpec().getReplicas();
        return new ShardingView.Routers(
                Objects.requireNonNullElse(status.getReadyReplicas(), 0),
                deployment.getMetadata().getGeneration().equals(status.getObservedGeneration())
                        && wanted.equals(status.getUpdatedReplicas())
                        && wanted.equals(status.getReplicas()));
    }

    /** The reports of all ready routers; none if one of them gives no valid answer. */
    public List<RouterReport> reports(OmniSqlShardedDatabase database, Credentials credentials) {
        var names = ShardedNames.of(database);
        var asked = client.pods().inNamespace(names.namespace()).withLabels(names.labels()).list().getItems().stream()
                .filter(pod -> Readiness.isPodReady(pod) && !pod.isMarkedForDeletion())
                .sorted(Comparator.comparing(pod -> pod.getMetadata().getName()))
                .map(pod -> ask(pod, credentials))
                .toList();
        var reports = asked.stream()
                .map(CompletableFuture::join)
                .flatMap(Optional::stream)
                .toList();
        return reports.size() == asked.size() ? reports : List.of();
    }

    private CompletableFuture<Optional<RouterReport>> ask(Pod pod, Credentials credentials) {
        String challenge = UUID.randomUUID().toString();
        String address = pod.getStatus().getPodIP();
        String host = address.contains(":") ? "[" + address + "]" : address;
        var request = HttpRequest.newBuilder(URI.create("http://%s:%d/v1/groups".formatted(host, port)))
                .header("OmniSql-Challenge", challenge)
                .timeout(TIMEOUT)
                .build();
        return connections
                .to(null)
                .sendAsync(request, BodyHandlers.limiting(BodyHandlers.ofString(UTF_8), ANSWER_BYTES_MAX))
                .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(response -> {
                    checkSignature(response, credentials.signature(challenge, response.body()));
                    return Optional.of(read(response));
                })
                .exceptionally(failure -> {
                    LOG.debugf(
                            "A router gave no report: pod=%s cause=%s",
                            pod.getMetadata().getName(), failure);
                    return Optional.empty();
                });
    }

    /** Labels do not authenticate a pod, and its address may have passed to a router of another database. */
    private static void checkSignature(HttpResponse<String> response, String expected) {
        String given = response.headers().firstValue("OmniSql-Signature").orElse("");
        if (!MessageDigest.isEqual(given.getBytes(UTF_8), expected.getBytes(UTF_8))) {
            throw new IllegalArgumentException("the answer is not signed with the routers' secret");
        }
    }

    /** An answer that the operator does not fully understand is no report: volumes are deleted because of it. */
    private RouterReport read(HttpResponse<String> response) {
        var groups = new HashMap<Integer, RouterReport.Group>();
        try {
            for (JsonNode group : json.readTree(response.body())) {
                groups.put(
                        group.required("number").intValue(),
                        new RouterReport.Group(
                                RouterReport.State.valueOf(
                                        group.required("state").asText()),
                                group.required("up").booleanValue(),
                                group.required("ranges").longValue()));
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("the answer is not JSON", e);
        }
        if (response.statusCode() != HttpURLConnection.HTTP_OK
                || !groups.containsKey(1)
                || groups.keySet().stream().anyMatch(number -> number < 1 || number > NUMBER_MAX)) {
            throw new IllegalArgumentException("the answer is no list of groups");
        }
        return new RouterReport(groups);
    }
}
