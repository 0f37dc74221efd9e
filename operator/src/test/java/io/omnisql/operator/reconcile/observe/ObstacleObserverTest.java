package io.omnisql.operator.reconcile.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.api.SampleCluster;
import io.omnisql.operator.apiserver.WithApiServer;
import io.omnisql.operator.reconcile.kubernetes.ClusterEvents;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Obstacles that only events report, because the affected objects do not exist yet. */
@WithApiServer
class ObstacleObserverTest {
    private static final String NAMESPACE = "obstacles";

    private final KubernetesClient client;

    ObstacleObserverTest(KubernetesClient client) {
        this.client = client;
        client.resource(new NamespaceBuilder()
                        .withNewMetadata()
                        .withName(NAMESPACE)
                        .endMetadata()
                        .build())
                .serverSideApply();
    }

    private <T extends HasMetadata> T create(Class<T> type, String yaml) {
        return client.resource(Serialization.unmarshal("---\n" + yaml, type))
                .inNamespace(NAMESPACE)
                .create();
    }

    private StatefulSet podSet(String name) {
        return create(StatefulSet.class, """
                {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: %s}, spec: {replicas: 1, serviceName: db,
                  selector: {matchLabels: {app: db}},
                  template: {metadata: {labels: {app: db}}, spec: {containers: [{name: node, image: node}]}}}}
                """.formatted(name));
    }

    private void warn(HasMetadata about, String reason, String note) {
        String now = ClusterEvents.MICROS.format(Instant.now());
        create(GenericKubernetesResource.class, """
                {apiVersion: events.k8s.io/v1, kind: Event, metadata: {generateName: test-}, type: Warning, reason: %s, action: Test,
                  eventTime: '%s', reportingController: test, reportingInstance: test, note: '%s',
                  regarding: {apiVersion: v1, kind: %s, namespace: %s, name: %s, uid: %s}}
                """.formatted(
                        reason,
                        now,
                        note,
                        about.getKind(),
                        NAMESPACE,
                        about.getMetadata().getName(),
                        about.getMetadata().getUid()));
    }

    private Condition ready(StatefulSet podSet, List<Pod> pods) {
        var notReady =
                new Condition(Condition.READY, Condition.FALSE, 1, "2026-01-01T00:00:00Z", "Bootstrapping", "waits");
        var later = Clock.offset(Clock.systemUTC(), Duration.ofSeconds(30));
        var status = OmniSqlClusterStatus.empty().withConditions(List.of(notReady));
        return new ObstacleObserver(client, later)
                .observe(SampleCluster.of("three-nodes.yaml"), Observations.of(1, podSet, pods))
                .in(status)
                .conditionsOrNone()
                .getFirst();
    }

    @Test
    void reportsWhyAPodIsNotCreated() {
        var podSet = podSet("quota");
        warn(
                podSet,
                "FailedCreate",
                "create Pod db-0 in StatefulSet db failed error: pods \"db-0\" is forbidden: exceeded quota: small");

        var ready = ready(podSet, List.of());

        assertThat(ready.reason()).isEqualTo("PodNotCreated");
        assertThat(ready.message())
                .startsWith(
                        "Kubernetes refuses to create a pod: pods \"db-0\" is forbidden: exceeded quota: small. Change the quota");
    }

    @Test
    void reportsWhyAPodHasNoVolume() {
        var claim = create(PersistentVolumeClaim.class, """
                {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data-db-0}, spec: {storageClassName: fats,
                  accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
                """);
        var pod = create(Pod.class, """
                {apiVersion: v1, kind: Pod, metadata: {name: db-0}, spec: {containers: [{name: node, image: node}],
                  volumes: [{name: data, persistentVolumeClaim: {claimName: data-db-0}}]}}
                """);
        warn(claim, "ProvisioningFailed", "storageclass.storage.k8s.io \"fats\" not found");

        var ready = ready(podSet("volume"), List.of(pod));

        assertThat(ready.reason()).isEqualTo("VolumeNotProvisioned");
        assertThat(ready.message())
                .contains("data-db-0 cannot be provided: storageclass.storage.k8s.io \"fats\" not found")
                .contains("spec.storage.storageClassName");
    }

    @Test
    void deletedClaimIsNotBlamedOnAQuota() {
        var podSet = podSet("deleted-claim");
        warn(podSet, "FailedCreate", "create Pod db-0 in StatefulSet db failed error: pvc data-db-0 is being deleted");

        assertThat(ready(podSet, List.of()).message())
                .startsWith("a volume claim was deleted")
                .doesNotContain("quota");
    }
}
