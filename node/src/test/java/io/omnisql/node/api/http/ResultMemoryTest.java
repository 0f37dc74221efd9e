package io.omnisql.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.session.memory.MemoryBudget;
import org.junit.jupiter.api.Test;

class ResultMemoryTest {
    private static final int MIB = 1 << 20;

    private final ResultMemory memory = new ResultMemory(new MemoryBudget(180 * MIB), 100 * MIB);

    @Test
    void limitsOneRequest() {
        try (var claim = memory.claim()) {
            assertThat(claim.reserve(100 * MIB)).isTrue();
            assertThat(claim.reserve(1)).isFalse();
            assertThat(claim.error(false).sqlState()).isEqualTo("54000");
        }
    }

    @Test
    void limitsAllRequestsUntilTheyEnd() {
        try (var first = memory.claim();
                var second = memory.claim()) {
            assertThat(first.reserve(100 * MIB)).isTrue();
            assertThat(second.reserve(50 * MIB)).isFalse();
            assertThat(second.error(false).sqlState()).isEqualTo("53200");
            assertThat(second.error(true).sqlState())
                    .as("must not invite a retry")
                    .isEqualTo("54000");
        }
        try (var first = memory.claim();
                var second = memory.claim()) {
            assertThat(first.reserve(100 * MIB)).isTrue();
            assertThat(second.reserve(30 * MIB)).isTrue();
        }
    }
}
