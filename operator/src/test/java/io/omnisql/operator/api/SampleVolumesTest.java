package io.omnisql.operator.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Quantity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The volumes of a local Kubernetes do not enforce their size, so no other test would notice a sample that is too small. */
class SampleVolumesTest {
    /** 2 GiB for the log and the WAL, and two copies of a database of 1.5 GiB: see docs/kubernetes-operations.md#size-the-volumes. */
    private static final Quantity SIZE_MIN = new Quantity("5Gi");

    static List<String> samples() throws IOException {
        try (var files = Files.list(Path.of("../manifests/samples"))) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }

    @ParameterizedTest
    @MethodSource("samples")
    void volumesHoldTheLogTheWalAndASnapshot(String sample) throws IOException {
        String yaml = SampleCluster.clusterIn(Path.of("../manifests/samples", sample));
        var storage = yaml.contains("kind: OmniSqlShardedDatabase")
                ? SampleCluster.shardedOf(yaml).getSpec().template().storage()
                : SampleCluster.ofYaml(yaml).getSpec().storage();
        var size = new Quantity(storage.size());

        assertThat(size.getNumericalAmount()).isGreaterThanOrEqualTo(SIZE_MIN.getNumericalAmount());
    }
}
