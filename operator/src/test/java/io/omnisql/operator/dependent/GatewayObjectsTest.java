package io.omnisql.operator.dependent;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.omnisql.operator.GoldenFile;
import io.omnisql.operator.api.SampleCluster;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.monitoring.MonitoringObjects;
import io.omnisql.operator.dependent.network.LastResortServices;
import io.omnisql.operator.dependent.network.SqlService;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GatewayObjectsTest {
    private static DesiredState desired(String fields) {
        return ClusterObjectsTest.desired(
                SampleCluster.ofYaml("metadata: {name: orders}\nspec: {storage: {size: 10Gi}, %s}".formatted(fields)),
                true);
    }

    private static List<HasMetadata> objects(String fields) {
        var desired = desired(fields);
        return Stream.concat(ClusterObjects.of(desired).stream(), MonitoringObjects.of(desired).stream())
                .toList();
    }

    private static String deployment(String fields) {
        return objects("gateway: {}, " + fields).stream()
                .filter(Deployment.class::isInstance)
                .map(Serialization::asYaml)
                .findFirst()
                .orElseThrow();
    }

    private static String gatewayObjects(String fields) {
        return objects("gateway: {}, " + fields).stream()
                .filter(ClusterObjects::isForGateways)
                .map(Serialization::asYaml)
                .collect(Collectors.joining());
    }

    private static ConfigMap settings(String fields) {
        return (ConfigMap) objects("gateway: {}, " + fields).stream()
                .filter(object -> object instanceof ConfigMap && ClusterObjects.isForGateways(object))
                .findFirst()
                .orElseThrow();
    }

    /** The file has only the objects that differ from those without gateways. So it also shows that no member restarts. */
    @Test
    void gatewaysAddAndChangeTheExpectedObjects() {
        String monitored = "monitoring: {podMonitor: {enabled: true}}";
        var without = objects(monitored);

        GoldenFile.check(
                Path.of("src/test/resources/golden/gateways.yaml"),
                objects("gateway: {}, " + monitored).stream()
                        .filter(object -> !without.contains(object))
                        .map(Serialization::asYaml)
                        .collect(Collectors.joining()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "replicas: 5",
                "images: {node: next, postgres: next}",
                "postgresql: {version: '18', parameters: {max_connections: '200'}}",
                "resources: {node: {memory: 2Gi}, postgres: {memory: 8Gi}}",
                "consensus: {electionTimeoutMs: 1000}",
                "readers: {replicas: 2}",
                "backup: {store: {location: 's3://b', workloadIdentity: true}}",
                "podAdditions: {env: [{name: A, value: b}], sidecars: [], volumes: [], volumeMounts: []}"
            })
    void changeOfTheMembersRestartsNoGateway(String change) {
        assertThat(deployment(change)).isEqualTo(deployment("replicas: 3"));
    }

    @Test
    void gatewaysDialOnlyMembersThatExist() {
        assertThat(gatewayObjects("replicas: 3")).contains("orders-2.").doesNotContain("orders-3.");
        assertThat(gatewayObjects("replicas: 7")).contains("orders-6.");
        assertThat(StartSettings.differ(settings("replicas: 7"), settings("replicas: 3")))
                .isFalse();
    }

    @Test
    void changedLoginRulesReachRunningGateways() {
        String before = "postgresql: {pgHba: [host all app all md5]}";
        String after = "postgresql: {pgHba: [host all reports all md5]}";

        assertThat(deployment(after)).isEqualTo(deployment(before));
        assertThat(gatewayObjects(after))
                .contains("host all reports all md5", "omnisql.sql.hba-file=/etc/omnisql/pg_hba.conf");
    }

    @Test
    void settingThatIsReadAtTheStartReplacesTheGateways() {
        assertThat(deployment("consensus: {defaultReadLevel: linearizable}")).isNotEqualTo(deployment("replicas: 3"));
    }

    @Test
    void gatewaysAskForClientCertificatesAsTheMembersDo() {
        assertThat(gatewayObjects("tls: {clientAuth: Required, clientAuthoritySecretName: clients}"))
                .contains("client-certificate-required=true", "secretName: \"clients\"", "127.0.0.1")
                .doesNotContain("- port: 8080");
    }

    @Test
    void gatewaysWithoutEncryptionGetThePeersSecret() {
        assertThat(deployment("tls: {mode: Insecure}"))
                .contains("OMNISQL_PEER_SECRET_FILE", "orders-peer-secret")
                .doesNotContain("orders-tls", "HTTPS");
    }

    @Test
    void importMayUseTheGatewaysAlthoughItIsNoClientOfTheSpec() {
        assertThat(gatewayObjects("networkPolicy: {clients: [{podLabels: {app: shop}}]},"
                        + " bootstrap: {fromImport: {sourceSecretName: source}}"))
                .contains("omnisql-import");
    }

    @Test
    void memberWithoutALeaderDoesNotReplaceReadyGateways() {
        var desired = desired("gateway: {}");
        var service = SqlService.desired(desired);

        assertThat(LastResortServices.leadTo("orders-0", desired, service)).isEqualTo(service);
    }
}
