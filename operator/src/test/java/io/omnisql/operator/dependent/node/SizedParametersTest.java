package io.omnisql.operator.dependent.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SizedParametersTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            256Mi | 1Gi  | {}
            640Mi | 10Gi | {}
            8Gi   | 40Gi | {effective_cache_size=6144MB, max_wal_size=2048MB, shared_buffers=1952MB}
            900Ti | 10T  | {effective_cache_size=196608MB, max_wal_size=4096MB, shared_buffers=65440MB}
            """)
    void defaultsGrowWithMemoryAndVolumeUpToALimit(String memory, String volume, String parameters) {
        assertThat(SizedParameters.of(memory, volume)).hasToString(parameters);
    }

    @ParameterizedTest
    @CsvSource({"256Mi, 128Mi", "640Mi, 128Mi", "1G, 142Mi", "4480Mi, 1Gi", "8Gi, 1952Mi"})
    void sharedMemoryFollowsTheMemoryLimit(String memory, String shared) {
        assertThat(SizedParameters.sharedMemory(memory)).isEqualTo(shared);
    }
}
