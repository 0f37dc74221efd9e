package io.omnisql.operator.dependent;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Service;
import io.omnisql.operator.api.SampleCluster;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.network.LastResortServices;
import io.omnisql.operator.dependent.network.ReadWriteService;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LastResortServicesTest {
    @ParameterizedTest
    @CsvSource({"three-nodes.yaml, true", "read-replicas.yaml, false"})
    void servicesOfTheMembersLeadToTheUnreadyPodAndNothingElseChanges(String sample, boolean readsAtMembers) {
        DesiredState desired = ClusterObjectsTest.desired(SampleCluster.of(sample), true);
        Names names = desired.names();
        List<String> expected = readsAtMembers
                ? List.of(names.cluster(), names.readWrite(), names.readOnly())
                : List.of(names.cluster(), names.readWrite());
        var usual = ClusterObjects.of(desired);

        List<Service> changed = usual.stream()
                .map(object -> LastResortServices.leadTo("survivor", desired, object))
                .filter(object -> !usual.contains(object))
                .map(Service.class::cast)
                .toList();

        assertThat(changed)
                .map(service -> service.getMetadata().getName())
                .containsExactlyInAnyOrderElementsOf(expected);
        assertThat(changed).map(Service::getSpec).allSatisfy(spec -> {
            assertThat(spec.getPublishNotReadyAddresses()).isTrue();
            assertThat(spec.getSelector())
                    .containsAllEntriesOf(names.selector())
                    .containsEntry(ReadWriteService.POD, "survivor");
        });
    }
}
