package io.omnisql.operator.reconcile.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.omnisql.operator.apiserver.WithApiServer;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An object that was created or replaced since the observation is not overwritten. */
@WithApiServer
class GuardedApplyTest {
    private static final String MANAGER = "test";

    private final KubernetesClient client;

    GuardedApplyTest(KubernetesClient client) {
        this.client = client;
    }

    private static ConfigMap settings(String value) {
        return new ConfigMapBuilder()
                .withNewMetadata()
                .withName("guarded")
                .withNamespace("default")
                .endMetadata()
                .withData(Map.of("key", value))
                .build();
    }

    @AfterEach
    void delete() {
        client.resource(settings("")).delete();
    }

    @Test
    void createsAndUpdatesTheObservedObject() {
        GuardedApply.apply(client, settings("first"), null, MANAGER);
        var made = client.resource(settings("")).require();

        GuardedApply.apply(client, settings("second"), made, MANAGER);

        var changed = client.resource(settings("")).require();
        assertThat(changed.getData()).containsExactlyEntriesOf(Map.of("key", "second"));
        assertThat(changed.getMetadata().getUid()).isEqualTo(made.getMetadata().getUid());
    }

    private static Secret password(String value) {
        return new SecretBuilder()
                .withNewMetadata()
                .withName("guarded")
                .withNamespace("default")
                .endMetadata()
                .withData(Map.of("password", value))
                .build();
    }

    @Test
    void refusesToOverwriteAPasswordChangedSinceTheObservation() {
        var seen = client.resource(password("b2xk")).create();
        client.resource(password("bmV3")).update();

        try {
            assertThatThrownBy(() -> GuardedApply.apply(client, password("b2xk"), seen, MANAGER))
                    .hasMessageContaining("the object has been modified");
            assertThat(client.resource(seen).require().getData()).containsEntry("password", "bmV3");
        } finally {
            client.resource(seen).delete();
        }
    }

    @Test
    void refusesAnObjectCreatedSinceTheObservation() {
        var theirs = client.resource(settings("theirs")).create();

        assertThatThrownBy(() -> GuardedApply.apply(client, settings("ours"), null, MANAGER))
                .hasMessageContaining("the object has been modified");

        assertThat(client.resource(settings("")).require()).isEqualTo(theirs);
    }

    @Test
    void refusesAnObjectReplacedSinceTheObservation() {
        var seen = client.resource(settings("seen")).create();
        client.resource(seen).delete();
        var theirs = client.resource(settings("theirs")).create();

        assertThatThrownBy(() -> GuardedApply.apply(client, settings("ours"), seen, MANAGER))
                .hasMessageContaining("uid");

        assertThat(client.resource(settings("")).require()).isEqualTo(theirs);
    }
}
