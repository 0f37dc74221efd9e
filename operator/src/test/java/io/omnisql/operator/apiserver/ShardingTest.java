package io.omnisql.operator.apiserver;

import static io.omnisql.operator.apiserver.RunningSharding.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.GroupStage;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.api.StorageSpec.Retention.Policy;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.desired.ShardedNames;
import io.omnisql.operator.dependent.secret.ConnectionSecret;
import io.omnisql.operator.dependent.sharding.GroupCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The reconciler of sharded databases. */
@WithApiServer
class ShardingTest {
    private final KubernetesClient client;
    private final ShardedNames names;
    private final FakeRouter router;

    @AutoClose
    private final RunningSharding sharding;

    ShardingTest(KubernetesClient client) throws IOException {
        this.client = client;
        sharding = new RunningSharding(client);
        names = sharding.names();
        router = sharding.router();
    }

    @Test
    void groupsGetTheTemplateAndOnePassword() {
        sharding.createDatabase("backup: {store: {location: 's3://bucket/db/', workloadIdentity: true}}", "");
        eventually(() -> assertThat(sharding.group(2).require().getSpec().backup())
                .extracting("store.location")
                .isEqualTo("s3://bucket/db/group-2"));
        assertThat(password("db-g1-app")).isEqualTo(password("db-g2-app")).isEqualTo(password("db-app"));

        MergePatch.apply(sharding.group(2), "{\"spec\": {\"fencedOrdinal\": 0}}");
        MergePatch.apply(sharding.secret("db-app"), "{\"data\": {\"password\": \"bmV3\"}}");
        MergePatch.apply(sharding.database(), "{\"spec\": {\"template\": {\"replicas\": 5, \"backup\": null}}}");

        eventually(() -> {
            assertThat(password("db-g1-app")).isEqualTo(password("db-g2-app")).isEqualTo("bmV3");
            assertThat(sharding.group(2).require().getSpec())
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
        sharding.create("""
                {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data-db-g2-0, labels: %s},
                 spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}""".formatted(Serialization.asJson(names.group(2).labels())));

        sharding.database().scale(1);
        eventually(() -> assertThat(sharding.settings()).contains("retired-groups=2\n", "groups.2="));
        for (String[] states : new String[][] {{"ACTIVE", "DRAINING"}, {"ACTIVE", "UNKNOWN"}, {}}) {
            router.report(states);
            sharding.awaitRuns();
            assertThat(GroupCluster.stageOf(sharding.group(2).require())).isEqualTo(GroupStage.Leaving);
        }

        router.report("ACTIVE", "REMOVED");
        eventually(() -> assertThat(sharding.group(2)
                        .require()
                        .getSpec()
                        .storage()
                        .retention()
                        .whenDeleted())
                .isEqualTo(Policy.Delete));
        reportReady(2);
        sharding.awaitRuns();
        var removed = sharding.group(2).require();
        claim.accept(found -> found.addOwnerReference(removed));
        eventually(() -> assertThat(sharding.group(2).get()).isNull());
        assertThat(sharding.settings()).contains("retired-groups=\n").doesNotContain("groups.2=");

        sharding.database().scale(2);
        sharding.awaitRuns();
        assertThat(sharding.group(2).get())
                .as("it waits until the old volume is gone")
                .isNull();
        MergePatch.apply(claim, "{\"metadata\": {\"finalizers\": null}}");
        claim.delete();
        eventually(() -> assertThat(sharding.group(2)
                        .require()
                        .getSpec()
                        .storage()
                        .retention()
                        .whenDeleted())
                .isEqualTo(Policy.Retain));
    }

    @Test
    void foreignOrReplayedReportDeletesNoGroup() {
        start();
        sharding.database().scale(1);
        eventually(() -> assertThat(sharding.settings()).contains("retired-groups=2\n"));

        router.signWith("the secret of another database");
        router.report("ACTIVE", "REMOVED");
        sharding.awaitRuns();
        assertThat(GroupCluster.stageOf(sharding.group(2).require())).isEqualTo(GroupStage.Leaving);

        router.replay();
        sharding.awaitRuns();
        router.signWith(sharding.routerSecret());
        sharding.awaitRuns();
        assertThat(GroupCluster.stageOf(sharding.group(2).require())).isEqualTo(GroupStage.Leaving);
    }

    @Test
    void newMajorVersionReachesAllGroupsAndOnlyNewRouters() {
        start();
        String oldSettings = sharding.settings();
        for (int number : List.of(1, 2)) {
            MergePatch.apply(
                    sharding.group(number).subresource("status"),
                    "{\"status\": {\"postgresql\": {\"version\": 17, \"oldestVersion\": 17}}}");
        }

        MergePatch.apply(sharding.database(), "{\"spec\": {\"template\": {\"postgresql\": {\"version\": \"18\"}}}}");

        eventually(() -> {
            assertThat(List.of(sharding.group(1).require(), sharding.group(2).require()))
                    .extracting("spec.postgresql.version")
                    .containsOnly("18");
            assertThat(sharding.database().require().getStatus().holds(Condition.READY))
                    .isFalse();
        });
        var routers = sharding.routers().require().getSpec();
        var pod = routers.getTemplate().getSpec();
        assertThat(pod.getInitContainers().getFirst().getImage()).isEqualTo("omnisql/postgres:test-pg18");
        assertThat(pod.getContainers().getFirst().getEnv())
                .contains(new EnvVar("OMNISQL_ROUTER_POSTGRES_VERSION", "18", null));
        assertThat(routers.getStrategy().getRollingUpdate().getMaxUnavailable().getIntVal())
                .as("the old routers stay while the new one waits for the groups")
                .isZero();
        assertThat(sharding.settings()).isEqualTo(oldSettings);
    }

    @Test
    void readyDatabaseIsNotWritten() {
        start();
        var before = versions();

        sharding.awaitRuns();

        assertThat(versions()).isEqualTo(before);
        assertThat(sharding.database().require().getStatus())
                .extracting("phase", "readyGroups", "readyRouters", "connection.secretName")
                .containsExactly("Running", "2/2", "1/1", "db-app");
    }

    @Test
    void foreignClusterIsNotTaken() {
        sharding.create(
                "{apiVersion: omnisql.io/v1alpha1, kind: OmniSqlCluster, metadata: {name: db-g2}, spec: {storage: {size: 1Gi}}}");
        var foreign = sharding.group(2).require();

        sharding.createDatabase("", "");

        eventually(() -> assertThat(sharding.database()
                        .require()
                        .getStatus()
                        .condition(Condition.RECONCILED)
                        .orElseThrow()
                        .message())
                .contains("OmniSqlCluster db-g2"));
        assertThat(sharding.group(2).require().getMetadata()).isEqualTo(foreign.getMetadata());
        assertThat(sharding.secret("db-g2-app").get()).isNull();
    }

    @Test
    void refusedServiceDoesNotStopTheGroups() {
        sharding.createDatabase("", "");

        MergePatch.apply(
                sharding.database(),
                "{\"spec\": {\"groups\": 3, \"service\": {\"annotations\": {\"no key\": \"x\"}}}}");

        eventually(() -> {
            var status = sharding.database().require().getStatus();
            assertThat(status.groupCount()).isEqualTo(3);
            assertThat(status.condition(Condition.RECONCILED).orElseThrow().message())
                    .contains("no key");
        });
    }

    @Test
    void existingClusterBecomesGroupOneWithItsConsentAndKeepsItsSpec() {
        sharding.create("""
                {apiVersion: omnisql.io/v1alpha1, kind: OmniSqlCluster, metadata: {name: shop},
                 spec: {storage: {size: 9Gi}, postgresql: {parameters: {max_wal_size: 2GB}}}}""");
        client.resource(ConnectionSecret.initial(new Names(names.namespace(), "shop"), "known"))
                .create();
        var shop = client.resources(OmniSqlCluster.class)
                .inNamespace(names.namespace())
                .withName("shop");
        sharding.create("""
                {apiVersion: omnisql.io/v1alpha1, kind: OmniSqlShardedDatabase, metadata: {name: db},
                 spec: {firstGroup: shop, template: {storage: {size: 1Gi}}}}""");
        awaitRefusal("needs the annotation");
        MergePatch.apply(shop, "{\"metadata\": {\"annotations\": {\"omnisql.io/first-group-of\": \"db\"}}}");
        awaitRefusal("postgresql.parameters");
        assertThat(shop.require().getMetadata().getLabels()).isEmpty();
        assertThat(sharding.secret("db-app").get()).isNull();

        MergePatch.apply(
                sharding.database(),
                "{\"spec\": {\"template\": {\"postgresql\": {\"parameters\": {\"max_wal_size\": \"2GB\"}}}}}");
        awaitRefusal("is not Ready");
        reportReady(shop);
        reportReady(2);
        eventually(sharding.routers()::require);
        assertThat(sharding.settings()).contains("groups.1=shop-rw.");
        assertThat(password("db-app")).isEqualTo(password("db-g2-app")).isEqualTo("a25vd24=");
        assertThat(shop.require().getMetadata())
                .extracting("labels", "generation", "ownerReferences")
                .containsExactly(Map.of(ShardedNames.DATABASE, "db"), 1L, List.of());
        assertThat(sharding.secret("db-routers").require().getMetadata().getOwnerReferences())
                .isEmpty();
        assertThat(sharding.group(1).get()).isNull();
        assertThatThrownBy(() -> MergePatch.apply(sharding.database(), "{\"spec\": {\"firstGroup\": null}}"))
                .hasMessageContaining("cannot be changed");
    }

    private void awaitRefusal(String text) {
        eventually(() -> assertThat(sharding.database()
                        .require()
                        .getStatus()
                        .condition(Condition.RECONCILED)
                        .orElseThrow()
                        .message())
                .contains(text));
    }

    private void start() {
        sharding.createDatabase("", "");
        var routers = sharding.routers();
        reportReady(1);
        eventually(() ->
                assertThat(GroupCluster.stageOf(sharding.group(1).require())).isEqualTo(GroupStage.Joining));
        assertThat(routers.get()).as("routers wait for all groups").isNull();
        reportReady(2);
        sharding.runRouter("ACTIVE", "ACTIVE");
        assertThat(sharding.settings()).contains("groups.1=", "groups.2=");
        eventually(() -> assertThat(sharding.database().require().getStatus().holds(Condition.READY))
                .isTrue());
    }

    private void reportReady(int number) {
        reportReady(sharding.group(number));
    }

    private void reportReady(Resource<OmniSqlCluster> cluster) {
        sharding.report(cluster, "Ready/True/Ready/");
    }

    private Map<String, String> versions() {
        var deployment = sharding.routers();
        return Map.of(
                "database",
                version(sharding.database()),
                "group",
                version(sharding.group(1)),
                "routers",
                version(deployment),
                "app",
                version(sharding.secret("db-app")));
    }

    private static String version(Resource<? extends HasMetadata> object) {
        return object.require().getMetadata().getResourceVersion();
    }

    private String password(String secret) {
        return sharding.secret(secret).require().getData().getOrDefault("password", secret);
    }
}
