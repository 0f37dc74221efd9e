package io.omnisql.operator.apiserver;

import static io.omnisql.operator.apiserver.RunningSharding.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.omnisql.operator.api.BootstrapSpec;
import io.omnisql.operator.api.Condition;
import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A sharded database that begins with a backup. */
@WithApiServer
class ShardedRestoreTest {
    private static final String STORE = "store: {location: 's3://bucket/source/', workloadIdentity: true}";
    private static final String BOOTSTRAP = "bootstrap: {fromBackup: {%s, targetName: noon}}".formatted(STORE);
    private static final String READY = "Ready/True/Ready/";
    private static final String INITIALIZED = "Initialized/True/Initialized/";

    private final KubernetesClient client;

    @AutoClose
    private final RunningSharding sharding;

    ShardedRestoreTest(KubernetesClient client) throws IOException {
        this.client = client;
        this.sharding = new RunningSharding(client);
    }

    @Test
    void routersStartWhenAllGroupsAreRestoredAndLaterGroupsBeginEmpty() {
        sharding.createDatabase("", BOOTSTRAP);
        reportRestored(1);
        sharding.report(sharding.group(2), "Restored/False/RestoreFailed/set spec.bootstrap.fromBackup.archive");

        awaitCondition(Condition.READY, "RestoreFailed", "group 2: set spec.bootstrap.fromBackup.groups[].archive");
        assertThat(sharding.routers().get()).isNull();
        assertThat(restoreOf(2))
                .extracting("store.location", "targetName")
                .containsExactly("s3://bucket/source/group-2", "noon");

        change("{\"bootstrap\": {\"fromBackup\": {\"identitySecretName\": \"key\", \"groups\": "
                + "[{\"number\": 2, \"archive\": \"ab12\", \"location\": \"s3://other/shop\"}]}}}");
        eventually(() -> assertThat(restoreOf(2))
                .extracting("store.location", "archive", "identitySecretName")
                .containsExactly("s3://other/shop", "ab12", "key"));
        reportRestored(2);
        sharding.runRouter("ACTIVE", "ACTIVE");

        awaitCondition(Condition.READY, "Running", "");
        awaitCondition(Condition.RESTORED, "Restored", "noon");
        assertThat(restoreOf(1).identitySecretName()).as("it had its data").isNull();

        sharding.database().scale(3);
        sharding.group(2).delete();
        sharding.awaitRuns();
        assertThat(sharding.group(2).require().getSpec().bootstrap()).isNull();
        assertThat(sharding.group(3).require().getSpec().bootstrap()).isNull();

        change("{\"bootstrap\": null}");
        eventually(() ->
                assertThat(sharding.group(1).require().getSpec().bootstrap()).isNull());
    }

    @Test
    void groupThatOnlyTheRestoredMapNamesIsRestoredBeforeRoutersGetIt() {
        sharding.createDatabase("", "groups: 1, " + BOOTSTRAP);
        reportRestored(1);

        sharding.runRouter("ACTIVE", "ACTIVE");

        eventually(() -> assertThat(restoreOf(2).targetName()).isEqualTo("noon"));
        sharding.report(sharding.group(2), READY, INITIALIZED, "Restored/False/VolumesHadData/nothing was restored");
        awaitCondition(Condition.RESTORED, "RestoreFailed", "group 2: nothing was restored");
        assertThat(sharding.settings()).doesNotContain("groups.2=");

        reportRestored(2);
        eventually(() -> assertThat(sharding.settings()).contains("groups.2=", "retired-groups=2\n"));
    }

    @Test
    void volumesOfAnEarlierDatabaseStopTheRestoreOfAllGroups() {
        sharding.create(
                """
                {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data-db-g3-0, labels: %s},
                 spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}""".formatted(Serialization.asJson(sharding.names().group(3).labels())));

        sharding.createDatabase("", BOOTSTRAP);

        awaitCondition(Condition.READY, "VolumesExist", "data-db-g3-0");
        assertThat(sharding.group(1).get()).isNull();

        client.persistentVolumeClaims()
                .inNamespace(sharding.names().namespace())
                .delete();
        eventually(() -> assertThat(restoreOf(1).targetName()).isEqualTo("noon"));
    }

    @Test
    void apiServerRefusesWhatCouldRestoreGroupsToDifferentMoments() {
        assertThatThrownBy(() -> sharding.createDatabase("", "bootstrap: {fromBackup: {%s}}".formatted(STORE)))
                .hasMessageContaining("targetName: Required value");
        assertThatThrownBy(() -> sharding.createDatabase("", "firstGroup: shop, " + BOOTSTRAP))
                .hasMessageContaining("either bootstrap or firstGroup");
        sharding.createDatabase("", BOOTSTRAP);
        String bootstrap =
                Serialization.asJson(sharding.database().require().getSpec().bootstrap());

        assertThatThrownBy(() -> change("{\"bootstrap\": {\"fromBackup\": {\"targetName\": \"dawn\"}}}"))
                .hasMessageContaining("targetName cannot be changed");
        change("{\"bootstrap\": null}");
        assertThatThrownBy(() -> change("{\"bootstrap\": " + bootstrap + "}")).hasMessageContaining("cannot be added");
    }

    private void change(String spec) {
        MergePatch.apply(sharding.database(), "{\"spec\": " + spec + "}");
    }

    private BootstrapSpec.FromBackup restoreOf(int group) {
        return sharding.group(group).require().getSpec().fromBackup().orElseThrow();
    }

    private void reportRestored(int group) {
        sharding.report(sharding.group(group), READY, INITIALIZED, "Restored/True/Restored/");
    }

    private void awaitCondition(String type, String reason, String message) {
        eventually(() -> {
            assertThat(sharding.condition(type).reason()).isEqualTo(reason);
            assertThat(sharding.condition(type).message()).contains(message);
        });
    }
}
