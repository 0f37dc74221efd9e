package io.omnisql.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ResultMemoryTest {
    private final ResultMemory memory = new ResultMemory(150, 100);

    @Test
    void limitsOneRequest() {
        try (var claim = memory.claim()) {
            assertThat(claim.reserve(100)).isTrue();
            assertThat(claim.reserve(1)).isFalse();
            assertThat(claim.error(false).sqlState()).isEqualTo("54000");
        }
    }

    @Test
    void limitsAllRequestsUntilTheyEnd() {
        try (var first = memory.claim();
                var second = memory.claim()) {
            assertThat(first.reserve(100)).isTrue();
            assertThat(second.reserve(51)).isFalse();
            assertThat(second.error(false).sqlState()).isEqualTo("53200");
            assertThat(second.error(true).sqlState())
                    .as("must not invite a retry")
                    .isEqualTo("54000");
        }
        try (var first = memory.claim();
                var second = memory.claim()) {
            assertThat(first.reserve(100)).isTrue();
            assertThat(second.reserve(50)).isTrue();
        }
    }
}
