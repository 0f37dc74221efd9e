package io.omnisql.operator.dependent.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.omnisql.operator.GoldenFile;
import io.omnisql.operator.api.GroupStage;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.api.SampleCluster;
import io.omnisql.operator.dependent.desired.AcceptedParameters;
import io.omnisql.operator.dependent.desired.DesiredRouters;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.DesiredState.ReleaseImages;
import io.omnisql.operator.dependent.desired.PodVersions;
import io.omnisql.operator.dependent.desired.ShardedNames;
import io.omnisql.operator.dependent.desired.TlsMaterial;
import io.omnisql.operator.dependent.network.ClientNetworkPolicy;
import io.omnisql.operator.dependent.node.NodePod;
import io.omnisql.operator.dependent.node.RouterSecretMount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RouterObjectsTest {
    private static final ReleaseImages IMAGES = new ReleaseImages("omnisql/node:test", "omnisql/postgres:test");
    private static final DesiredRouters.Groups GROUPS =
            new DesiredRouters.Groups(List.of(1, 2, 3), List.of(3), "authorities of the groups", false);

    private static DesiredRouters desired(String moreSpec, String secret, DesiredRouters.Groups groups)
            throws IOException {
        var keyed = new TlsMaterial.Keyed("certificate", "key");
        return new DesiredRouters(
                SampleCluster.shardedOf(Files.readString(Path.of("../manifests/samples/sharded.yaml")) + moreSpec),
                IMAGES,
                new DesiredRouters.Credentials("password", secret),
                new TlsMaterial(keyed, keyed, "authorities", Instant.EPOCH, Instant.EPOCH),
                groups,
                true);
    }

    private static PodTemplateSpec routerPod(DesiredRouters desired) {
        return RouterDeployment.desired(desired).getSpec().getTemplate();
    }

    private static PodTemplateSpec nodePod(DesiredRouters desired, GroupStage stage) {
        var cluster = SampleCluster.ofYaml(Serialization.asYaml(GroupCluster.desired(desired, 2, stage, null)));
        return NodePod.template(stateOf(cluster));
    }

    private static DesiredState stateOf(OmniSqlCluster cluster) {
        var credentials = new DesiredState.Credentials("a", "b", "c");
        return new DesiredState(
                cluster,
                AcceptedParameters.of(cluster),
                PodVersions.of(cluster),
                IMAGES,
                3,
                "2Gi",
                3,
                true,
                credentials,
                null,
                null,
                null,
                null);
    }

    @Test
    void objectsOfTheSample() throws IOException {
        var desired = desired("", "secret", GROUPS);

        String yaml = Stream.<HasMetadata>concat(
                        RouterObjects.of(desired).stream(),
                        Stream.of(GroupCluster.desired(desired, 2, GroupStage.Member, null)))
                .map(Serialization::asYaml)
                .collect(Collectors.joining());

        GoldenFile.check(Path.of("src/test/resources/golden/sharded.yaml"), yaml);
    }

    @Test
    void routersGetTheLoginRulesOfTheTemplate() throws IOException {
        var desired = desired("", "secret", GROUPS);
        String yaml = Files.readString(Path.of("../manifests/samples/sharded.yaml"))
                .replace("  template:\n", "  template:\n    postgresql: {pgHba: [host all app all md5]}\n");
        desired.database().setSpec(SampleCluster.shardedOf(yaml).getSpec());

        var files = RouterConfigMap.desired(desired).getData();

        assertThat(files).containsEntry("pg_hba.conf", "host all app all md5\n");
        assertThat(files.get(RouterConfigMap.FILE)).contains("omnisql.router.sql.hba-file=/etc/omnisql/pg_hba.conf\n");
    }

    @Test
    void anotherNumberOfClientsReplacesTheRouters() throws IOException {
        var desired = desired("    maxConnections: 2000\n", "secret", GROUPS);

        assertThat(RouterConfigMap.desired(desired).getData().get(RouterConfigMap.FILE))
                .contains("omnisql.router.sql.max-connections=2000\n");
        assertThat(routerPod(desired)).isNotEqualTo(routerPod(desired("", "secret", GROUPS)));
    }

    @Test
    void nodesOfAGroupAdmitTheRouters() throws IOException {
        var pod = nodePod(desired("", "secret", GROUPS), GroupStage.Member);

        assertThat(pod.getMetadata().getLabels()).containsEntry(ShardedNames.DATABASE, "orders");
        assertThat(pod.getSpec().getVolumes()).contains(RouterSecretMount.volume(new ShardedNames("demo", "orders")));
        assertThat(pod.getSpec().getContainers().getFirst().getEnv())
                .contains(new EnvVar("OMNISQL_SQL_ROUTER_SECRET_FILE", RouterSecretMount.FILE, null));
    }

    @Test
    void networkPolicyOfAnAdoptedClusterAlsoAdmitsTheRouters() throws IOException {
        var desired = desired("", "secret", GROUPS);
        var cluster = SampleCluster.ofYaml("""
                apiVersion: omnisql.io/v1alpha1
                kind: OmniSqlCluster
                metadata: {name: shop, namespace: demo}
                spec: {storage: {size: 1Gi}, networkPolicy: {clients: [{podLabels: {app: web}}]}}""");
        cluster.setMetadata(AdoptedCluster.metadata(cluster, desired, GroupStage.Starting));

        var policy = ClientNetworkPolicy.desired(stateOf(cluster)).orElseThrow();

        assertThat(policy.getSpec().getIngress().getFirst().getFrom())
                .extracting("podSelector.matchLabels")
                .containsExactly(Map.of("app", "web"), desired.names().selector());
    }

    @Test
    void changeOfTheGroupsRestartsNoPod() throws IOException {
        var before = desired("", "secret", GROUPS);
        var after = desired(
                "  rebalance: {automatic: false}\n",
                "secret",
                new DesiredRouters.Groups(List.of(1), List.of(), "other", false));

        assertThat(routerPod(after)).isEqualTo(routerPod(before));
        assertThat(nodePod(after, GroupStage.Removed)).isEqualTo(nodePod(before, GroupStage.Starting));
    }

    @Test
    void whatIsReadOnlyAtTheStartRestartsPods() throws IOException {
        var before = desired("", "secret", GROUPS);
        var otherSecret = desired("", "another secret", GROUPS);

        assertThat(routerPod(desired("  rebalance: {rangeSize: 1Gi}\n", "secret", GROUPS)))
                .isNotEqualTo(routerPod(before));
        assertThat(routerPod(otherSecret)).isNotEqualTo(routerPod(before));
        assertThat(nodePod(otherSecret, GroupStage.Member)).isNotEqualTo(nodePod(before, GroupStage.Member));
    }
}
