package io.omnisql.operator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.omnisql.operator.api.Condition;
import io.omnisql.operator.dependent.desired.Metadata;
import io.omnisql.operator.dependent.desired.Names;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

@WithApiServer
class PlacementTest {
    private final KubernetesClient client;
    private final RunningOperator operator;

    PlacementTest(KubernetesClient client) throws IOException {
        this.client = client;
        operator = new RunningOperator(client);
    }

    @AfterEach
    void stop() {
        operator.close();
    }

    @Test
    void conditionNamesTheMachineOrZoneWithAMajorityOfTheMembers() {
        place(); // Kubernetes writes null for a Service without pods.
        operator.applyUntilReady("{storage: {size: 1Gi}}");

        place(at("db-0", "m1", null), at("db-1", "m2", null), at("db-2", "m2", null));
        assertThat(operator.awaitReason(Condition.MEMBERS_SPREAD, "MajorityOnOneMachine")
                        .message())
                .contains("machine m2");

        place(at("db-0", "m1", "a"), at("db-1", "m2", "b"), at("db-2", "m3", "a"));
        assertThat(operator.awaitReason(Condition.MEMBERS_SPREAD, "MajorityInOneZone")
                        .message())
                .contains("zone a");
        operator.awaitReady(3);

        place(at("db-0", "m1", "a"), at("db-1", "m2", "b"), at("db-2", "m3", "c"), at("db-readers-0", "m1", "a"));
        operator.awaitStatus(
                status -> status.condition(Condition.MEMBERS_SPREAD).isEmpty());
    }

    private static Endpoint at(String pod, String machine, @Nullable String zone) {
        return new EndpointBuilder()
                .withAddresses("192.0.2.1")
                .withNodeName(machine)
                .withZone(zone)
                .withNewTargetRef()
                .withName(pod)
                .endTargetRef()
                .build();
    }

    private void place(Endpoint... endpoints) {
        var names = new Names(operator.namespace(), "db");
        client.resource(new EndpointSliceBuilder()
                        .withNewMetadataLike(Metadata.ownerless(names.namespace(), "db-peers-1", names.labels()))
                        .addToLabels("kubernetes.io/service-name", names.peers())
                        .addToOwnerReferences(new OwnerReference("v1", true, true, "Service", names.peers(), "uid"))
                        .endMetadata()
                        .withAddressType("IPv4")
                        .withEndpoints(endpoints)
                        .build())
                .serverSideApply();
    }
}
