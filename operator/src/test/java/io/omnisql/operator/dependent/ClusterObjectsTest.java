package io.omnisql.operator.dependent;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.omnisql.operator.GoldenFile;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.api.SampleCluster;
import io.omnisql.operator.dependent.desired.AcceptedParameters;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.DesiredState.Credentials;
import io.omnisql.operator.dependent.desired.DesiredState.Readers;
import io.omnisql.operator.dependent.desired.DesiredState.ReleaseImages;
import io.omnisql.operator.dependent.desired.PodVersions;
import io.omnisql.operator.dependent.desired.Ports;
import io.omnisql.operator.dependent.desired.Role;
import io.omnisql.operator.dependent.desired.TlsMaterial;
import io.omnisql.operator.dependent.desired.TlsMaterial.Keyed;
import io.omnisql.operator.dependent.network.EgressNetworkPolicy;
import io.omnisql.operator.dependent.network.ReadWriteFallback;
import io.omnisql.operator.dependent.node.NodeConfigMap;
import io.omnisql.operator.dependent.node.NodePod;
import io.omnisql.operator.dependent.node.NodeTls;
import io.omnisql.operator.dependent.node.ReaderConfigMap;
import io.omnisql.operator.dependent.secret.ConnectionSecret;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterObjectsTest {
    static DesiredState desired(OmniSqlCluster cluster, boolean initialized) {
        int replicas = cluster.getSpec().replicas();
        var gateway = cluster.getSpec().gateway();
        return new DesiredState(
                cluster,
                AcceptedParameters.of(cluster),
                PodVersions.of(cluster),
                new ReleaseImages("omnisql/node:dev", "omnisql/postgres:dev"),
                replicas,
                cluster.getSpec().storage().size(),
                replicas,
                initialized,
                new Credentials("owners-password", "admins-token", "peers-secret"),
                readers(cluster),
                tls(cluster),
                initialized ? cluster.getMetadata().getName() + "-0" : null,
                gateway == null ? null : new DesiredState.Gateways(gateway.replicas(), "omnisql/node:dev", true));
    }

    private static DesiredState withPassword(String password) {
        var desired = desired(SampleCluster.of("three-nodes.yaml"), true);
        return new DesiredState(
                desired.cluster(),
                AcceptedParameters.of(desired.cluster()),
                PodVersions.of(desired.cluster()),
                desired.images(),
                desired.pods(),
                desired.claimSize(),
                desired.initialMembers(),
                desired.initialized(),
                new Credentials(password, "admins-token", "peers-secret"),
                desired.readers(),
                desired.tls(),
                desired.leader(),
                null);
    }

    private static @Nullable Readers readers(OmniSqlCluster cluster) {
        int replicas = cluster.getSpec().readers().replicas();
        return replicas == 0
                ? null
                : new Readers(replicas, cluster.getSpec().storage().size(), true);
    }

    private static @Nullable TlsMaterial tls(OmniSqlCluster cluster) {
        var since = Instant.parse("2026-01-01T00:00:00Z");
        return cluster.getSpec().tls().encrypted()
                ? new TlsMaterial(
                        new Keyed("authority", "authoritys-key"),
                        new Keyed("certificate", "certificates-key"),
                        "authorities",
                        since,
                        since)
                : null;
    }

    private static <T extends HasMetadata> T only(DesiredState desired, Class<T> type) {
        return ClusterObjects.of(desired).stream()
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"one-node", "three-nodes", "five-nodes", "read-replicas", "client-certificates", "application"})
    void createsTheExpectedObjectsOfTheSamples(String sample) {
        var objects = ClusterObjects.of(desired(SampleCluster.of(sample + ".yaml"), false));

        String yaml = objects.stream().map(Serialization::asYaml).collect(Collectors.joining());
        GoldenFile.check(Path.of("src/test/resources/golden", sample + ".yaml"), yaml);
    }

    @Test
    void egressPolicyOpensOnlyTheNamedDestinations() {
        var cluster = SampleCluster.ofYaml("""
                apiVersion: omnisql.io/v1alpha1
                kind: OmniSqlCluster
                metadata: {name: orders}
                spec:
                  storage: {size: 10Gi}
                  networkPolicy: {egress: [{cidr: 10.1.2.3/32, port: 5433}, {podLabels: {app: legacy}, port: 5432}]}
                """);

        var policy = EgressNetworkPolicy.desired(desired(cluster, true)).orElseThrow();

        assertThat(Serialization.asJson(policy.getSpec().getEgress())).isEqualTo("""
                [{"ports":[{"port":5433,"protocol":"TCP"}],"to":[{"ipBlock":{"cidr":"10.1.2.3/32"}}]},\
                {"ports":[{"port":5432,"protocol":"TCP"}],"to":[{"podSelector":{"matchLabels":{"app":"legacy"}}}]}]""");
        assertThat(ClusterObjects.of(desired(cluster, true))).contains(policy);
    }

    @Test
    void nodesKeepClientDataOutOfTheLogOnRequest() {
        var cluster = SampleCluster.ofYaml("""
                apiVersion: omnisql.io/v1alpha1
                kind: OmniSqlCluster
                metadata: {name: orders}
                spec: {storage: {size: 10Gi}, logging: {clientData: false}}
                """);

        assertThat(Serialization.asJson(NodePod.template(desired(cluster, true))))
                .contains("{\"name\":\"OMNISQL_LOGGING_CLIENT_DATA\",\"value\":\"false\"}");
    }

    @Test
    void nodesAllowUnloggedTablesOnRequest() {
        var cluster = SampleCluster.ofYaml("""
                apiVersion: omnisql.io/v1alpha1
                kind: OmniSqlCluster
                metadata: {name: orders}
                spec: {storage: {size: 10Gi}, postgresql: {allowUnlogged: true}}
                """);

        assertThat(Serialization.asJson(NodePod.template(desired(cluster, true))))
                .contains("{\"name\":\"OMNISQL_POSTGRES_ALLOW_UNLOGGED\",\"value\":\"true\"}");
    }

    @Test
    void podsNameNoUserIfThePlatformAssignsIt() {
        var cluster = SampleCluster.ofYaml("""
                apiVersion: omnisql.io/v1alpha1
                kind: OmniSqlCluster
                metadata: {name: orders}
                spec: {storage: {size: 10Gi}, podUser: {assignedByPlatform: true}}
                """);

        assertThat(Serialization.asYaml(NodePod.template(desired(cluster, true))))
                .contains("runAsNonRoot: true")
                .doesNotContain("runAsUser", "runAsGroup", "fsGroup:");
    }

    @Test
    void followersAreTheFallbackOfTheServiceThatSelectsTheLeader() {
        var cluster = SampleCluster.of("application.yaml");
        var followers = List.of("fd00::2", "fd00::1");

        var slice = ReadWriteFallback.desired(desired(cluster, true), followers).orElseThrow();

        GoldenFile.check(Path.of("src/test/resources/golden/fallback.yaml"), Serialization.asYaml(slice));
        assertThat(ReadWriteFallback.desired(desired(cluster, false), followers))
                .as("without a leader")
                .isEmpty();
    }

    @Test
    void endOfBootstrapDoesNotChangePods() {
        var cluster = SampleCluster.of("three-nodes.yaml");

        var before = only(desired(cluster, false), StatefulSet.class);
        var after = only(desired(cluster, true), StatefulSet.class);

        assertThat(after).isEqualTo(before);
        assertThat(only(desired(cluster, true), ConfigMap.class).getData().get(NodeConfigMap.FILE))
                .doesNotContain("omnisql.bootstrap.members");
    }

    @Test
    void changedParameterUpdatesThePodTemplate() {
        var changed = SampleCluster.ofYaml("""
                apiVersion: omnisql.io/v1alpha1
                kind: OmniSqlCluster
                metadata: {name: orders}
                spec: {storage: {size: 10Gi}, postgresql: {parameters: {wal_buffers: 8MB}}}
                """);

        var before = only(desired(SampleCluster.of("three-nodes.yaml"), true), StatefulSet.class);
        var after = only(desired(changed, true), StatefulSet.class);

        assertThat(after.getSpec().getTemplate()).isNotEqualTo(before.getSpec().getTemplate());
    }

    private static DesiredState withReaders(int voters, int readers, boolean serving) {
        var cluster = SampleCluster.ofYaml("""
                apiVersion: omnisql.io/v1alpha1
                kind: OmniSqlCluster
                metadata: {name: orders}
                spec: {replicas: %d, storage: {size: 10Gi}, readers: {replicas: %d}}
                """.formatted(voters, readers));
        return new DesiredState(
                cluster,
                AcceptedParameters.of(cluster),
                PodVersions.of(cluster),
                new ReleaseImages("omnisql/node:dev", "omnisql/postgres:dev"),
                voters,
                "10Gi",
                3,
                true,
                new Credentials("owners-password", "admins-token", "peers-secret"),
                new Readers(readers, "10Gi", serving),
                tls(cluster),
                "orders-0",
                null);
    }

    private static Map<String, HasMetadata> byName(DesiredState desired) {
        return ClusterObjects.of(desired).stream()
                .collect(Collectors.toMap(
                        object -> object.getKind() + "/" + object.getMetadata().getName(), object -> object));
    }

    @Test
    void readReplicasChangeOnlyTheirOwnObjectsAndTheReadService() {
        // given
        var without = byName(desired(SampleCluster.of("three-nodes.yaml"), true));

        for (int readers : new int[] {1, 2, 20}) {
            // when
            var with = new TreeMap<>(byName(withReaders(3, readers, true)));
            var added = new TreeMap<>(with);
            added.keySet().removeAll(without.keySet());

            // then
            with.keySet().removeAll(added.keySet());
            with.entrySet().removeAll(without.entrySet());
            assertThat(with).containsOnlyKeys("Service/orders-ro");
            assertThat(added.values())
                    .isNotEmpty()
                    .allSatisfy(
                            object -> assertThat(object.getMetadata().getName()).startsWith("orders-readers"))
                    .allSatisfy(object -> assertThat(object.getMetadata().getLabels())
                            .containsEntry("app.kubernetes.io/component", "reader"));
        }
    }

    @Test
    void readServiceSelectsMembersUntilAReadReplicaIsReady() {
        assertThat(byName(withReaders(3, 2, false)).get("Service/orders-ro"))
                .isEqualTo(byName(desired(SampleCluster.of("three-nodes.yaml"), true))
                        .get("Service/orders-ro"));
    }

    @Test
    void singleReadReplicaHasNoDisruptionBudget() {
        assertThat(byName(withReaders(3, 1, true))).doesNotContainKey("PodDisruptionBudget/orders-readers");
        assertThat(byName(withReaders(3, 2, true))).containsKey("PodDisruptionBudget/orders-readers");
    }

    @Test
    void addingVotersDoesNotRestartReadReplicas() {
        var before = byName(withReaders(3, 2, true));
        var after = byName(withReaders(5, 2, true));

        assertThat(after.get("StatefulSet/orders-readers")).isEqualTo(before.get("StatefulSet/orders-readers"));
        assertThat(after.get("ConfigMap/orders-readers-settings"))
                .isNotEqualTo(before.get("ConfigMap/orders-readers-settings"));
    }

    @Test
    void renewedCertificateDoesNotRestartPods() {
        var cluster = SampleCluster.of("three-nodes.yaml");
        var since = Instant.parse("2027-01-01T00:00:00Z");
        var now = desired(cluster, true);
        var renewed = new DesiredState(
                cluster,
                AcceptedParameters.of(cluster),
                PodVersions.of(cluster),
                now.images(),
                now.pods(),
                now.claimSize(),
                now.initialMembers(),
                true,
                now.credentials(),
                null,
                new TlsMaterial(null, new Keyed("other", "other-key"), "others", since, since),
                now.leader(),
                null);

        assertThat(only(renewed, StatefulSet.class)).isEqualTo(only(now, StatefulSet.class));
    }

    @Test
    void nodeIsUnencryptedOnlyInInsecureMode() {
        var insecure = SampleCluster.ofYaml("""
                apiVersion: omnisql.io/v1alpha1
                kind: OmniSqlCluster
                metadata: {name: orders}
                spec: {storage: {size: 10Gi}, tls: {mode: Insecure}}
                """);

        var pod = only(desired(insecure, true), StatefulSet.class)
                .getSpec()
                .getTemplate()
                .getSpec();

        assertThat(pod.getContainers().getFirst().getEnv())
                .anyMatch(variable -> variable.getName().equals("OMNISQL_INSECURE")
                        && variable.getValue().equals("true"));
        assertThat(pod.getVolumes()).noneMatch(volume -> volume.getName().equals("certificate"));
        assertThat(pod.getContainers()
                        .getFirst()
                        .getReadinessProbe()
                        .getHttpGet()
                        .getScheme())
                .isNull();
        assertThat(only(desired(insecure, true), ConfigMap.class).getData().get(NodeConfigMap.FILE))
                .doesNotContain("tls");
        assertThat(ClusterObjects.of(desired(insecure, true)).stream()
                        .map(object -> object.getMetadata().getName()))
                .doesNotContain("orders-ca", "orders-tls");
    }

    @Test
    void peerSecretIsUsedOnlyWithoutCertificates() {
        // given
        var insecure = desired(SampleCluster.ofYaml("""
                        apiVersion: omnisql.io/v1alpha1
                        kind: OmniSqlCluster
                        metadata: {name: orders}
                        spec: {storage: {size: 10Gi}, tls: {mode: Insecure}}
                        """), true);
        var encrypted = desired(SampleCluster.of("three-nodes.yaml"), true);

        // when
        var pod = only(insecure, StatefulSet.class).getSpec().getTemplate().getSpec();
        var node = pod.getContainers().getFirst();

        // then
        assertThat(node.getEnv())
                .anyMatch(variable -> variable.getName().equals("OMNISQL_PEER_SECRET_FILE")
                        && variable.getValue().equals("/etc/omnisql-secrets/peers/secret"));
        assertThat(node.getVolumeMounts())
                .anyMatch(mount -> mount.getMountPath().equals("/etc/omnisql-secrets/peers"));
        assertThat(pod.getVolumes())
                .anyMatch(volume -> volume.getSecret() != null
                        && volume.getSecret().getSecretName().equals("orders-peer-secret"));
        assertThat(pod.getInitContainers())
                .as("PostgreSQL, which executes clients' statements, does not get it")
                .allSatisfy(container -> assertThat(container.getVolumeMounts())
                        .noneMatch(mount -> mount.getName().equals("peer-secret")));
        assertThat(byName(insecure)).containsKey("Secret/orders-peer-secret");
        assertThat(byName(encrypted)).doesNotContainKey("Secret/orders-peer-secret");
    }

    @Test
    void requiredClientCertificatesApplyToEveryClientPort() {
        // given
        var desired = desired(SampleCluster.of("client-certificates.yaml"), true);

        // when
        var settings = only(desired, ConfigMap.class).getData().get(NodeConfigMap.FILE);
        var services = ClusterObjects.of(desired).stream()
                .filter(Service.class::isInstance)
                .map(Service.class::cast);

        // then
        assertThat(settings)
                .contains("omnisql.sql.tls-configuration-name=clients\n")
                .contains("omnisql.sql.client-certificate-required=true\n")
                .contains("quarkus.tls.clients.trust-store.pem.certs=/etc/omnisql-secrets/clients/ca.crt\n")
                .contains("omnisql.peer.tls-configuration-name=cluster\n");
        assertThat(services.flatMap(service -> service.getSpec().getPorts().stream()))
                .noneMatch(port -> port.getPort() == Ports.HTTP);
    }

    @Test
    void loginRulesReachMembersAndReadReplicasAndChangeWithoutNewPods() {
        String yaml = """
                apiVersion: omnisql.io/v1alpha1
                kind: OmniSqlCluster
                metadata: {name: orders}
                spec:
                  storage: {size: 1Gi}
                  readers: {replicas: 1}
                  tls: {clientAuthoritySecretName: clients}
                  postgresql: {pgHba: [hostssl all billing all cert, host all app all md5]}
                """;
        var desired = desired(SampleCluster.ofYaml(yaml), true);
        var changed = desired(SampleCluster.ofYaml(yaml.replace("billing", "reports")), true);

        for (ConfigMap map : List.of(
                NodeConfigMap.desired(desired), ReaderConfigMap.desired(desired).orElseThrow())) {
            assertThat(map.getData())
                    .containsEntry("pg_hba-certificates.conf", "hostssl all billing all cert\nhost all app all md5\n");
            assertThat(map.getData().get(NodeConfigMap.FILE))
                    .contains("omnisql.sql.hba-file=/etc/omnisql/pg_hba-certificates.conf\n")
                    .contains("omnisql.sql.tls-configuration-name=clients\n")
                    .doesNotContain("client-certificate-required");
        }
        assertThat(NodePod.template(desired)
                        .getSpec()
                        .getContainers()
                        .getFirst()
                        .getVolumeMounts())
                .anyMatch(mount -> mount.getMountPath().equals(NodeTls.CLIENTS_FOLDER));
        assertThat(NodePod.template(changed)).isEqualTo(NodePod.template(desired));
    }

    @Test
    void passwordsAreEscapedInUris() {
        var data = ConnectionSecret.desired(withPassword("a b+c/d@e?f#g&h%€")).getData();

        String escaped = "a%20b%2Bc%2Fd%40e%3Ff%23g%26h%25%E2%82%AC";
        assertThat(decoded(data, "password")).isEqualTo("a b+c/d@e?f#g&h%€");
        assertThat(decoded(data, "uri")).startsWith("postgresql://app:" + escaped + "@orders.demo.svc:5432/omnisql");
        assertThat(decoded(data, "ro-uri")).contains(":" + escaped + "@");
        assertThat(decoded(data, "jdbc-uri")).contains("user=app&password=" + escaped + "&");
        assertThat(decoded(data, "ro-jdbc-uri")).contains("user=app&password=" + escaped + "&");
    }

    private static String decoded(Map<String, String> data, String key) {
        return new String(Base64.getDecoder().decode(data.get(key)), StandardCharsets.UTF_8);
    }

    @Test
    void credentialsAreNeverPrinted() {
        var desired = desired(SampleCluster.of("one-node.yaml"), true);

        assertThat(desired.credentials().toString()).doesNotContain("owners-password", "admins-token", "peers-secret");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            17.6, '',             17.6,
            17.6, :dev,           17.6,
            17.6, @sha256:0a,     17.6,
            17.6, :dev@sha256:0a, 17.6,
            17,   :dev@sha256:0a, dev@sha256:0a,
            18.6, :dev,           18.6,          18
            18,   :dev@sha256:0a, dev-pg18,      18
            19,   '',             latest-pg19,   19
            """)
    void versionOfPostgresChoosesImageAndSetting(String version, String ending, String tag, String setting) {
        var cluster = SampleCluster.ofYaml("""
                apiVersion: omnisql.io/v1alpha1
                kind: OmniSqlCluster
                metadata: {name: orders}
                spec: {storage: {size: 10Gi}, postgresql: {version: '%s'}}
                """.formatted(version));
        var images = new ReleaseImages("node", "localhost:5000/postgres" + ending);
        var desired = new DesiredState(
                cluster,
                AcceptedParameters.of(cluster),
                PodVersions.of(cluster),
                images,
                3,
                "10Gi",
                3,
                true,
                new Credentials("a", "b", "c"),
                null,
                null,
                null,
                null);

        assertThat(NodePod.template(desired).getSpec().getInitContainers())
                .extracting(container -> container.getImage())
                .containsOnly("localhost:5000/postgres:" + tag);
        assertThat(NodeConfigMap.settings(desired, Role.MEMBER).get("omnisql.postgres.version"))
                .isEqualTo(setting);
    }

    @Test
    void sidecarsWithAPortCannotReachSocketOrFilesOfPostgres() {
        var pod = NodePod.template(desired(SampleCluster.of("application.yaml"), true))
                .getSpec();

        assertThat(pod.getInitContainers().stream()
                        .filter(container -> !container.getPorts().isEmpty())
                        .flatMap(container -> container.getVolumeMounts().stream())
                        .map(mount -> mount.getName()))
                .containsOnly("pooler", "queries", "certificate");
    }

    @Test
    void metadataOfTheApplicationsSecretReachesNoOtherObject() {
        var cluster = SampleCluster.ofYaml("""
                metadata: {name: db}
                spec: {storage: {size: 1Gi}, appSecretMetadata: {annotations: {copy-to: shop}}}""");

        assertThat(ClusterObjects.of(desired(cluster, true)))
                .filteredOn(object -> Serialization.asJson(object).contains("copy-to"))
                .extracting(object -> object.getMetadata().getName())
                .containsExactly("db-app");
    }
}
