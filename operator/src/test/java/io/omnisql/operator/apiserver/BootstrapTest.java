package io.omnisql.operator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatusBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.omnisql.operator.api.Condition;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.node.NodeConfigMap;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Clusters that begin with a restore or an import. An API server alone runs no Job, so the tests write its status. */
@WithApiServer
class BootstrapTest {
    private static final String RESTORE =
            "bootstrap: {fromBackup: {store: {location: 's3://b/p', credentialsSecretName: store}, %s}}";

    private final KubernetesClient client;
    private final RunningOperator operator;

    BootstrapTest(KubernetesClient client) throws IOException {
        this.client = client;
        operator = new RunningOperator(client);
    }

    @AfterEach
    void stop() {
        operator.close();
    }

    private void apply(String fields) {
        operator.apply("{replicas: 1, storage: {size: 1Gi}, %s}".formatted(fields));
    }

    private Resource<Pod> firstPod() {
        return client.pods().inNamespace(operator.namespace()).withName("db-0");
    }

    @Test
    void failedRestoreIsNamedAndCanBeCorrectedUntilTheClusterExists() {
        // given
        operator.nodes().reportRestore("Restore failed: set omnisql.restore.archive to one of the archives");
        apply(RESTORE.formatted("targetIndex: 7"));
        assertThat(operator.awaitReason(Condition.RESTORED, "RestoreFailed").message())
                .contains("set spec.bootstrap.fromBackup.archive to");
        operator.awaitReason(Condition.READY, "RestoreFailed");

        // when
        operator.nodes().reportRestore("Restore: replaying WAL, 10 % of 64 MiB");
        apply(RESTORE.formatted("targetIndex: 7, archive: 6f1c"));
        await().atMost(RunningOperator.TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(Serialization.asYaml(firstPod().require()))
                        .contains("OMNISQL_RESTORE_ARCHIVE", "podIP"));
        assertThat(operator.awaitReason(Condition.READY, "Restoring").message()).contains("10 %");
        String pod = firstPod().require().getMetadata().getUid();
        operator.nodes()
                .finishRestore(NodeConfigMap.bootstrappedUid(operator.cluster().require(), 1));

        // then
        assertThat(operator.awaitReady(1).holds(Condition.RESTORED)).isTrue();
        assertThat(firstPod().require().getMetadata().getUid()).isEqualTo(pod);
        assertThat(client.configMaps()
                        .inNamespace(operator.namespace())
                        .withName("db-settings")
                        .require()
                        .getData()
                        .get(NodeConfigMap.FILE))
                .as("a node with an empty volume neither bootstraps nor restores")
                .doesNotContain("omnisql.bootstrap.members");
        assertThat(operator.events()).contains("RestoreFailed", "Restored");
        assertThatThrownBy(() -> apply(RESTORE.formatted("targetIndex: 8")))
                .hasMessageContaining("can only be removed");
        apply("");
        operator.awaitStatus(status -> status.condition(Condition.RESTORED).isEmpty());
        assertThatThrownBy(() -> apply("bootstrap: {fromImport: {sourceSecretName: source}}"))
                .hasMessageContaining("can only be removed");
    }

    @Test
    void clusterThatWasOnTheVolumesDoesNotCountAsRestored() {
        apply(RESTORE.formatted("archive: latest"));

        assertThat(operator.awaitReason(Condition.RESTORED, "VolumesHadData").status())
                .isEqualTo(Condition.FALSE);
        assertThat(operator.events()).contains("VolumesHadData");
    }

    @Test
    void restoreWithATargetStartsNothingOnRetainedVolumes() {
        // given
        Instant claimed = retainClaim();
        await().until(() -> Instant.now().isAfter(claimed.plusSeconds(1))); // Kubernetes records whole seconds.

        // when
        apply(RESTORE.formatted("targetName: before-delete"));

        // then
        assertThat(operator.awaitReason(Condition.RESTORED, "VolumesExist").message())
                .endsWith("data-db-0");
        assertThat(client.apps()
                        .statefulSets()
                        .inNamespace(operator.namespace())
                        .list()
                        .getItems())
                .isEmpty();
        apply("");
        assertThat(operator.awaitReady(1).condition(Condition.RESTORED)).isEmpty();
    }

    /** Creates the claim that a deleted cluster leaves, and returns when. */
    private Instant retainClaim() {
        var claim = Serialization.unmarshal("""
                apiVersion: v1
                kind: PersistentVolumeClaim
                metadata: {name: data-db-0}
                spec: {volumeName: retained, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
                """, PersistentVolumeClaim.class);
        claim.getMetadata().setLabels(new Names(operator.namespace(), "db").claimLabels());
        var created = client.resource(claim).inNamespace(operator.namespace()).create();
        return Instant.parse(created.getMetadata().getCreationTimestamp());
    }

    private void applyThreeNodes(String restore) {
        operator.apply("{replicas: 3, storage: {size: 1Gi}, %s}".formatted(RESTORE.formatted(restore)));
    }

    private void awaitPromotions(int count) {
        await().atMost(RunningOperator.TIMEOUT)
                .until(() -> Collections.frequency(operator.nodes().calls(), "promote 0") >= count);
    }

    @Test
    void standbyClusterHasOnePodUntilItsPromotionWhichReplacesNone() {
        // given
        operator.nodes().followArchive();
        applyThreeNodes("standby: {delay: 1h}");
        var ready = operator.awaitReason(Condition.READY, "Standby");
        assertThat(ready.status()).isEqualTo(Condition.TRUE);
        assertThat(ready.message()).contains("the lag is 3 s");
        assertThat(client.pods().inNamespace(operator.namespace()).list().getItems())
                .hasSize(1);
        assertThat(operator.nodes().calls()).isEmpty();
        Pod pod = firstPod().require();
        assertThat(Serialization.asYaml(pod)).contains("OMNISQL_RESTORE_STANDBY", "OMNISQL_RESTORE_DELAY");
        assertThatThrownBy(() -> applyThreeNodes("")).hasMessageContaining("cannot be added or removed");

        // when
        operator.nodes().reportRestore("Restore failed: the archive lacks the WAL from 0/3000000 on");
        applyThreeNodes("standby: {delay: 1h, promote: true}");
        awaitPromotions(1);
        assertThat(operator.awaitReason(Condition.READY, "RestoreFailed").message())
                .contains("lacks the WAL");
        assertThatThrownBy(() -> applyThreeNodes("standby: {delay: 1h}")).hasMessageContaining("cannot be taken back");
        applyThreeNodes("standby: {delay: 1h, promote: true, force: true}");
        awaitPromotions(2);
        operator.nodes()
                .finishRestore(NodeConfigMap.bootstrappedUid(operator.cluster().require(), 1));

        // then
        assertThat(operator.awaitReady(3).holds(Condition.RESTORED)).isTrue();
        assertThat(firstPod().require().getMetadata().getUid())
                .isEqualTo(pod.getMetadata().getUid());
    }

    private Resource<Job> job() {
        return client.batch().v1().jobs().inNamespace(operator.namespace()).withName("db-import");
    }

    /** Ends the Job as its controller does, which first announces the result. */
    private void endJob(String announcement, String result) {
        String now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
        var status =
                new JobStatusBuilder().withStartTime(now).withCompletionTime(result.equals("Complete") ? now : null);
        Stream.of(announcement, result)
                .forEach(type -> status.addNewCondition()
                        .withType(type)
                        .withStatus("True")
                        .endCondition());
        job().editStatus(found ->
                new JobBuilder(found).withStatus(status.build()).build());
    }

    private void failAttempt(String output) {
        var template = job().require().getSpec().getTemplate();
        var pod = client.resource(new PodBuilder()
                        .withMetadata(template.getMetadata())
                        .editMetadata()
                        .withName("db-import-1")
                        .withNamespace(operator.namespace())
                        .endMetadata()
                        .withSpec(template.getSpec())
                        .build())
                .create();
        client.resource(pod)
                .editStatus(found -> new PodBuilder(found)
                        .editStatus()
                        .withPhase("Failed")
                        .addNewContainerStatus()
                        .withName("import")
                        .withNewState()
                        .withNewTerminated()
                        .withExitCode(2)
                        .withMessage(output)
                        .endTerminated()
                        .endState()
                        .endContainerStatus()
                        .endStatus()
                        .build());
    }

    @Test
    void clusterIsReadyOnlyAfterItsImportWhichRunsOnce() {
        // given
        apply("bootstrap: {fromImport: {sourceSecretName: source}}");
        assertThat(operator.awaitReason(Condition.READY, "AwaitingImport").message())
                .isEqualTo("the Secret source does not exist");
        operator.putSecret("source", "uri");
        operator.awaitReason(Condition.READY, "Importing");

        // when
        failAttempt("copying\nthe extension postgis is missing\n");
        endJob("FailureTarget", "Failed");

        // then
        assertThat(operator.awaitReason(Condition.READY, "ImportFailed").message())
                .isEqualTo("the extension postgis is missing. To try again: kubectl delete job db-import");

        // when
        apply("databases: [{name: shop}], bootstrap: {fromImport: {sourceSecretName: source, database: shop}}");
        operator.awaitReason(Condition.READY, "Importing");
        assertThat(job().require()
                        .getSpec()
                        .getTemplate()
                        .getSpec()
                        .getContainers()
                        .getFirst()
                        .getEnv())
                .contains(new EnvVar("PGDATABASE", "shop", null), new EnvVar("PGUSER", "app", null));
        endJob("SuccessCriteriaMet", "Complete");

        // then
        operator.awaitReason(Condition.IMPORTED, "Imported");
        assertThat(operator.events()).contains("ImportFailed", "Imported");
        job().delete();
        apply(
                "databases: [{name: shop}, {name: more}], bootstrap: {fromImport: {sourceSecretName: source, database: shop}}");
        operator.awaitStatus(
                status -> Long.valueOf(3).equals(status.observedGeneration()) && status.holds(Condition.READY));
        assertThat(job().get()).isNull();
        assertThatThrownBy(() -> apply("bootstrap: {fromImport: {sourceSecretName: source}}"))
                .hasMessageContaining("can only be removed");
    }

    @Test
    void removalOfAnImportEndsItsJob() {
        // given
        operator.putSecret("source", "uri");
        apply("bootstrap: {fromImport: {sourceSecretName: source}}");
        operator.awaitReason(Condition.READY, "Importing");

        // when
        apply("");

        // then
        assertThat(operator.awaitReady(1).condition(Condition.IMPORTED)).isEmpty();
        assertThat(job().get()).isNull();
    }
}
