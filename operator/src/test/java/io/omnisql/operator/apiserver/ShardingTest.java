package io.omnisql.operator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.javaoperatorsdk.operator.Operator;
import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.GroupStage;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.api.OmniSqlShardedDatabase;
import io.omnisql.operator.api.StorageSpec.Retention.Policy;
import io.omnisql.operator.dependent.desired.DesiredState.ReleaseImages;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.desired.ShardedNames;
import io.omnisql.operator.dependent.secret.ConnectionSecret;
import io.omnisql.operator.dependent.sharding.GroupCluster;
import io.omnisql.operator.reconcile.OmniSqlShardedDatabaseReconciler;
import io.omnisql.operator.reconcile.ReconcilerParts;
import io.omnisql.operator.reconcile.ShardingParts;
import io.omnisql.operator.reconcile.admin.NodeAdminClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The reconciler of sharded databases, with the installed rights. The test reports for the clusters and the router. */
@WithApiServer
class ShardingTest {
    private final KubernetesClient client;
    private final KubernetesClient rights;
    private final ShardedNames names = new ShardedNames("sharding-" + UUID.randomUUID(), "db");
    private final FakeRouter router = new FakeRouter();
    private final Operator operator;

    ShardingTest(KubernetesClient client) throws IOException {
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

    @AfterEach
    void stop() {
        operator.stop();
        router.close();
        rights.close();
    }

    @Test
    void groupsGetTheTemplateAndOnePassword() {
        createDatabase("backup: {store: {location: 's3://bucket/db/', workloadIdentity: true}}");
        eventually(() -> assertThat(group(2).require().getSpec().backup())
                .extracting("store.location")
                .isEqualTo("s3://bucket/db/group-2"));
        assertThat(password("db-g1-app")).isEqualTo(password("db-g2-app")).isEqualTo(password("db-app"));

        MergePatch.apply(group(2), "{\"spec\": {\"fencedOrdinal\": 0}}");
        MergePatch.apply(secret("db-app"), "{\"data\": {\"password\": \"bmV3\"}}");
        MergePatch.apply(database(), "{\"spec\": {\"template\": {\"replicas\": 5, \"backup\": null}}}");

        eventually(() -> {
            assertThat(password("db-g1-app")).isEqualTo(password("db-g2-app")).isEqualTo("bmV3");
            assertThat(group(2).require().getSpec())
                    .extracting("replicas", "backup", "fencedOrdinal")
                    .containsExactly(5, null, 0);
        });
    }

    @Test
    void groupIsDeletedOnlyAfterItIsEmptyAndOwnsItsVolumes() {
        start();
        var claim = client.resources(PersistentVolumeClaim.class)
                .inNamespace(names.namespace())
                .withName("data-db-g2-0");
        create("""
                {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data-db-g2-0, labels: %s},
                 spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}""".formatted(Serialization.asJson(names.group(2).labels())));

        database().scale(1);
        eventually(() -> assertThat(settings()).contains("retired-groups=2\n", "groups.2="));
        for (String[] states : new String[][] {{"ACTIVE", "DRAINING"}, {"ACTIVE", "UNKNOWN"}, {}}) {
            router.report(states);
            awaitRuns();
            assertThat(GroupCluster.stageOf(group(2).require())).isEqualTo(GroupStage.Leaving);
        }

        router.report("ACTIVE", "REMOVED");
        eventually(() -> assertThat(
                        group(2).require().getSpec().storage().retention().whenDeleted())
                .isEqualTo(Policy.Delete));
        reportReady(2);
        awaitRuns();
        var removed = group(2).require();
        claim.accept(found -> found.addOwnerReference(removed));
        eventually(() -> assertThat(group(2).get()).isNull());
        assertThat(settings()).contains("retired-groups=\n").doesNotContain("groups.2=");

        database().scale(2);
        awaitRuns();
        assertThat(group(2).get()).as("it waits until the old volume is gone").isNull();
        MergePatch.apply(claim, "{\"metadata\": {\"finalizers\": null}}");
        claim.delete();
        eventually(() -> assertThat(
                        group(2).require().getSpec().storage().retention().whenDeleted())
                .isEqualTo(Policy.Retain));
    }

    @Test
    void foreignOrReplayedReportDeletesNoGroup() {
        start();
        database().scale(1);
        eventually(() -> assertThat(settings()).contains("retired-groups=2\n"));

        router.signWith("the secret of another database");
        router.report("ACTIVE", "REMOVED");
        awaitRuns();
        assertThat(GroupCluster.stageOf(group(2).require())).isEqualTo(GroupStage.Leaving);

        router.replay();
        awaitRuns();
        router.signWith(routerSecret());
        awaitRuns();
        assertThat(GroupCluster.stageOf(group(2).require())).isEqualTo(GroupStage.Leaving);
    }

    @Test
    void newMajorVersionReachesAllGroupsAndOnlyNewRouters() {
        start();
        String oldSettings = settings();
        for (int number : List.of(1, 2)) {
            MergePatch.apply(
                    group(number).subresource("status"),
                    "{\"status\": {\"postgresql\": {\"version\": 17, \"oldestVersion\": 17}}}");
        }

        MergePatch.apply(database(), "{\"spec\": {\"template\": {\"postgresql\": {\"version\": \"18\"}}}}");

        eventually(() -> {
            assertThat(List.of(group(1).require(), group(2).require()))
                    .extracting("spec.postgresql.version")
                    .containsOnly("18");
            assertThat(database().require().getStatus().holds(Condition.READY)).isFalse();
        });
        var routers = client.apps()
                .deployments()
                .inNamespace(names.namespace())
                .withName(names.routers())
                .require()
                .getSpec();
        var pod = routers.getTemplate().getSpec();
        assertThat(pod.getInitContainers().getFirst().getImage()).isEqualTo("omnisql/postgres:test-pg18");
        assertThat(pod.getContainers().getFirst().getEnv())
                .contains(new EnvVar("OMNISQL_ROUTER_POSTGRES_VERSION", "18", null));
        assertThat(routers.getStrategy().getRollingUpdate().getMaxUnavailable().getIntVal())
                .as("the old routers stay while the new one waits for the groups")
                .isZero();
        assertThat(settings()).isEqualTo(oldSettings);
    }

    @Test
    void readyDatabaseIsNotWritten() {
        start();
        var before = versions();

        awaitRuns();

        assertThat(versions()).isEqualTo(before);
        assertThat(database().require().getStatus())
                .extracting("phase", "readyGroups", "readyRouters", "connection.secretName")
                .containsExactly("Running", "2/2", "1/1", "db-app");
    }

    @Test
    void foreignClusterIsNotTaken() {
        create(
                "{apiVersion: omnisql.io/v1alpha1, kind: OmniSqlCluster, metadata: {name: db-g2}, spec: {storage: {size: 1Gi}}}");
        var foreign = group(2).require();

        createDatabase("");

        eventually(() -> assertThat(database()
                        .require()
                        .getStatus()
                        .condition(Condition.RECONCILED)
                        .orElseThrow()
                        .message())
                .contains("OmniSqlCluster db-g2"));
        assertThat(group(2).require().getMetadata()).isEqualTo(foreign.getMetadata());
        assertThat(secret("db-g2-app").get()).isNull();
    }

    @Test
    void refusedServiceDoesNotStopTheGroups() {
        createDatabase("");

        MergePatch.apply(
                database(), "{\"spec\": {\"groups\": 3, \"service\": {\"annotations\": {\"no key\": \"x\"}}}}");

        eventually(() -> {
            var status = database().require().getStatus();
            assertThat(status.groupCount()).isEqualTo(3);
            assertThat(status.condition(Condition.RECONCILED).orElseThrow().message())
                    .contains("no key");
        });
    }

    @Test
    void existingClusterBecomesGroupOneWithItsConsentAndKeepsItsSpec() {
        create("""
                {apiVersion: omnisql.io/v1alpha1, kind: OmniSqlCluster, metadata: {name: shop},
                 spec: {storage: {size: 9Gi}, postgresql: {parameters: {max_wal_size: 2GB}}}}""");
        client.resource(ConnectionSecret.initial(new Names(names.namespace(), "shop"), "known"))
                .create();
        var shop = client.resources(OmniSqlCluster.class)
                .inNamespace(names.namespace())
                .withName("shop");
        create("""
                {apiVersion: omnisql.io/v1alpha1, kind: OmniSqlShardedDatabase, metadata: {name: db},
                 spec: {firstGroup: shop, template: {storage: {size: 1Gi}}}}""");
        awaitRefusal("needs the annotation");
        MergePatch.apply(shop, "{\"metadata\": {\"annotations\": {\"omnisql.io/first-group-of\": \"db\"}}}");
        awaitRefusal("postgresql.parameters");
        assertThat(shop.require().getMetadata().getLabels()).isEmpty();
        assertThat(secret("db-app").get()).isNull();

        MergePatch.apply(
                database(),
                "{\"spec\": {\"template\": {\"postgresql\": {\"parameters\": {\"max_wal_size\": \"2GB\"}}}}}");
        awaitRefusal("is not Ready");
        reportReady(shop);
        reportReady(2);
        eventually(client.apps().deployments().inNamespace(names.namespace()).withName(names.routers())::require);
        assertThat(settings()).contains("groups.1=shop-rw.");
        assertThat(password("db-app")).isEqualTo(password("db-g2-app")).isEqualTo("a25vd24=");
        assertThat(shop.require().getMetadata())
                .extracting("labels", "generation", "ownerReferences")
                .containsExactly(Map.of(ShardedNames.DATABASE, "db"), 1L, List.of());
        assertThat(secret("db-routers").require().getMetadata().getOwnerReferences())
                .isEmpty();
        assertThat(group(1).get()).isNull();
        assertThatThrownBy(() -> MergePatch.apply(database(), "{\"spec\": {\"firstGroup\": null}}"))
                .hasMessageContaining("cannot be changed");
    }

    private void awaitRefusal(String text) {
        eventually(() -> assertThat(database()
                        .require()
                        .getStatus()
                        .condition(Condition.RECONCILED)
                        .orElseThrow()
                        .message())
                .contains(text));
    }

    private void start() {
        createDatabase("");
        var routers = client.apps().deployments().inNamespace(names.namespace()).withName(names.routers());
        reportReady(1);
        eventually(() -> assertThat(GroupCluster.stageOf(group(1).require())).isEqualTo(GroupStage.Joining));
        assertThat(routers.get()).as("routers wait for all groups").isNull();
        reportReady(2);
        eventually(routers::require);
        assertThat(settings()).contains("groups.1=", "groups.2=");
        router.report("ACTIVE", "ACTIVE");
        router.signWith(routerSecret());
        router.run(client, names);
        eventually(() -> assertThat(database().require().getStatus().holds(Condition.READY))
                .isTrue());
    }

    private void createDatabase(String template) {
        create("""
                {apiVersion: omnisql.io/v1alpha1, kind: OmniSqlShardedDatabase, metadata: {name: db},
                 spec: {routers: {replicas: 1}, template: {storage: {size: 1Gi}, %s}}}""".formatted(template));
    }

    /** Without this prefix the client takes the text for JSON. */
    private static String yaml(String flow) {
        return "---\n" + flow;
    }

    private void create(String object) {
        client.resource(yaml(object)).inNamespace(names.namespace()).create();
    }

    private void reportReady(int number) {
        reportReady(group(number));
    }

    private void reportReady(Resource<OmniSqlCluster> cluster) {
        eventually(() -> MergePatch.apply(cluster.subresource("status"), """
                {"status": {"observedGeneration": %d, "conditions": [{"type": "Ready", "status": "True", "reason": "Ready",
                 "message": "", "lastTransitionTime": "2030-01-01T00:00:00Z"}]}}""".formatted(
                        cluster.require().getMetadata().getGeneration())));
    }

    /** Returns after a whole reconciliation that began after this call. */
    private void awaitRuns() {
        int before = router.questions();
        eventually(() -> {
            MergePatch.apply(
                    secret("db-routers"),
                    "{\"metadata\": {\"annotations\": {\"touched\": \"%s\"}}}".formatted(UUID.randomUUID()));
            assertThat(router.questions()).isGreaterThan(before + 2);
        });
    }

    private Map<String, String> versions() {
        var deployment =
                client.apps().deployments().inNamespace(names.namespace()).withName(names.routers());
        return Map.of(
                "database",
                version(database()),
                "group",
                version(group(1)),
                "routers",
                version(deployment),
                "app",
                version(secret("db-app")));
    }

    private static String version(Resource<? extends HasMetadata> object) {
        return object.require().getMetadata().getResourceVersion();
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(RunningOperator.TIMEOUT)
                .pollInterval(RunningOperator.POLL_INTERVAL)
                .ignoreExceptions()
                .untilAsserted(assertion);
    }

    private Resource<OmniSqlShardedDatabase> database() {
        return client.resources(OmniSqlShardedDatabase.class)
                .inNamespace(names.namespace())
                .withName("db");
    }

    private Resource<OmniSqlCluster> group(int number) {
        return client.resources(OmniSqlCluster.class)
                .inNamespace(names.namespace())
                .withName("db-g" + number);
    }

    private Resource<Secret> secret(String name) {
        return client.secrets().inNamespace(names.namespace()).withName(name);
    }

    private String routerSecret() {
        return new String(
                Base64.getDecoder()
                        .decode(secret("db-routers").require().getData().get("secret")),
                StandardCharsets.UTF_8);
    }

    private String password(String secret) {
        return secret(secret).require().getData().getOrDefault("password", secret);
    }

    private String settings() {
        return client.configMaps()
                .inNamespace(names.namespace())
                .withName(names.routers())
                .require()
                .getData()
                .getOrDefault("router.properties", "");
    }
}
