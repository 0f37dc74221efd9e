package io.omnisql.operator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.javaoperatorsdk.operator.Operator;
import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.api.OmniSqlShardedDatabase;
import io.omnisql.operator.dependent.desired.DesiredState.ReleaseImages;
import io.omnisql.operator.dependent.desired.ShardedNames;
import io.omnisql.operator.reconcile.OmniSqlShardedDatabaseReconciler;
import io.omnisql.operator.reconcile.ReconcilerParts;
import io.omnisql.operator.reconcile.ShardingParts;
import io.omnisql.operator.reconcile.admin.NodeAdminClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.Base64;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;

/** The reconciler of sharded databases in a new namespace, with the installed rights. The test reports for the clusters and the router of db. */
final class RunningSharding implements AutoCloseable {
    private final KubernetesClient client;
    private final KubernetesClient rights;
    private final ShardedNames names = new ShardedNames("sharding-" + UUID.randomUUID(), "db");
    private final FakeRouter router = new FakeRouter();
    private final Operator operator;

    RunningSharding(KubernetesClient client) throws IOException {
        this.client = client;
        client.resource(yaml("{apiVersion: v1, kind: Namespace, metadata: {name: %s}}".formatted(names.namespace())))
                .create();
        create("{apiVersion: v1, kind: ServiceAccount, metadata: {name: default}}");
        rights = RunningOperator.withOperatorsRights(client);
        operator =
                new Operator(overrider -> overrider.withKubernetesClient(rights).withCloseClientOnStop(false));
        var images = new ReleaseImages("omnisql/node:test", "omnisql/postgres:test");
        var parts = ReconcilerParts.of(
                rights, new NodeAdminClient(router.port(), router.port()), images, Clock.systemUTC());
        operator.register(
                new OmniSqlShardedDatabaseReconciler(parts, ShardingParts.of(rights, router.port(), Clock.systemUTC())),
                controller -> controller.settingNamespace(names.namespace()).withItemStore(LaggingCache.create()));
        operator.start();
    }

    ShardedNames names() {
        return names;
    }

    FakeRouter router() {
        return router;
    }

    /** Without this prefix the client takes the text for JSON. */
    private static String yaml(String flow) {
        return "---\n" + flow;
    }

    void create(String object) {
        client.resource(yaml(object)).inNamespace(names.namespace()).create();
    }

    /** With one router, and these further fields of the template and of the spec. */
    void createDatabase(String template, String spec) {
        create("""
                {apiVersion: omnisql.io/v1alpha1, kind: OmniSqlShardedDatabase, metadata: {name: db},
                 spec: {routers: {replicas: 1}, template: {storage: {size: 1Gi}, %s}, %s}}""".formatted(template, spec));
    }

    /** Gives the cluster these conditions, each as {@code TYPE/STATUS/REASON/MESSAGE}. */
    void report(Resource<OmniSqlCluster> cluster, String... conditions) {
        String list = Stream.of(conditions)
                .map(condition -> """
                        {"type": "%s", "status": "%s", "reason": "%s", "message": "%s", "lastTransitionTime": "2030-01-01T00:00:00Z"}""".formatted((Object[]) condition.split("/", 4)))
                .collect(Collectors.joining(", "));
        eventually(() -> MergePatch.apply(
                cluster.subresource("status"),
                "{\"status\": {\"observedGeneration\": %d, \"conditions\": [%s]}}"
                        .formatted(cluster.require().getMetadata().getGeneration(), list)));
    }

    /** Waits for the routers' Deployment, and gives it a pod that reports these states of the groups. */
    void runRouter(String... states) {
        eventually(routers()::require);
        router.report(states);
        router.signWith(routerSecret());
        router.run(client, names);
    }

    /** Returns after a whole reconciliation that began after this call. The router must run. */
    void awaitRuns() {
        int before = router.questions();
        eventually(() -> {
            MergePatch.apply(
                    secret("db-routers"),
                    "{\"metadata\": {\"annotations\": {\"touched\": \"%s\"}}}".formatted(UUID.randomUUID()));
            assertThat(router.questions()).isGreaterThan(before + 2);
        });
    }

    static void eventually(ThrowingRunnable assertion) {
        await().atMost(RunningOperator.TIMEOUT)
                .pollInterval(RunningOperator.POLL_INTERVAL)
                .ignoreExceptions()
                .untilAsserted(assertion);
    }

    Resource<OmniSqlShardedDatabase> database() {
        return client.resources(OmniSqlShardedDatabase.class)
                .inNamespace(names.namespace())
                .withName("db");
    }

    /** Throws if the database lacks it. */
    Condition condition(String type) {
        return database().require().getStatus().condition(type).orElseThrow();
    }

    Resource<OmniSqlCluster> group(int number) {
        return client.resources(OmniSqlCluster.class)
                .inNamespace(names.namespace())
                .withName("db-g" + number);
    }

    Resource<Deployment> routers() {
        return client.apps().deployments().inNamespace(names.namespace()).withName(names.routers());
    }

    Resource<Secret> secret(String name) {
        return client.secrets().inNamespace(names.namespace()).withName(name);
    }

    String routerSecret() {
        return new String(
                Base64.getDecoder()
                        .decode(secret("db-routers").require().getData().get("secret")),
                StandardCharsets.UTF_8);
    }

    /** The routers' settings file. */
    String settings() {
        return client.configMaps()
                .inNamespace(names.namespace())
                .withName(names.routers())
                .require()
                .getData()
                .getOrDefault("router.properties", "");
    }

    @Override
    public void close() {
        operator.stop();
        router.close();
        rights.close();
    }
}
